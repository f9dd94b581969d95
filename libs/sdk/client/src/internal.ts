// Helpers that the CLI and the guards share with the client. `@concordat/client` does not export them, so they are not
// public API.
export { clientOnBus } from './swarm/links/bus-client';
export { errorIn, exchange as httpExchange, isSuccess } from './swarm/links/http-exchange';
export { isInDoubt, isWrite } from './swarm/write-outcome';
export { quickFetch } from './swarm/links/local-fetch';
export { createStateClient, type StateClient } from './swarm/state-client';
export { pendingMessage } from './changes/approvals';
