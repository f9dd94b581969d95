// What the command and the guards share with the client. The package `@concordat/client` does not export it, so no release promises it.
export { clientOnBus } from './swarm/bus-client';
export { exchange as httpExchange } from './swarm/http-exchange';
export { isInDoubt, isWrite } from './swarm/write-outcome';
