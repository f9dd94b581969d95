// `node client-proxy.mjs SWARM URL [NKEY CA]` calls a swarm with the stock ClientProxy of NestJS, and prints the
// results as one JSON line.
import 'reflect-metadata';
import { ClientProxyFactory, Transport } from '@nestjs/microservices';
import { firstValueFrom, timeout } from 'rxjs';
import { until } from '../../../tools/testing/until.mjs';
import { brokerLogin } from './broker-login.mjs';

const [swarm, ...broker] = process.argv.slice(2);
const options = brokerLogin(...broker);
const proxy = ClientProxyFactory.create({ transport: Transport.NATS, options });
const send = (verb, data) => firstValueFrom(proxy.send(`bft.${swarm}.api.${verb}`, data).pipe(timeout(60_000)));

const { status } = await send('propose', { value: { from: 'NestJS' }, wait: true });
proxy.emit(`bft.${swarm}.api.state.put`, { key: 'nest', value: 'emitted' });
const emitted = await until('the emitted write', async () => (await send('state.get', { key: 'nest' })).entry?.value);
const conflict = await send('state.put', { key: 'nest', value: 'sent', if_revision: 0 }).then(
  () => 'resolved',
  ({ code }) => code,
);
await proxy.close();
process.stdout.write(`${JSON.stringify({ status, emitted, conflict })}\n`);
