// `node client-proxy.mjs SWARM URL [NKEY CA]` calls a swarm with the stock ClientProxy of NestJS, and prints the
// results as one JSON line. The files with the broker's credentials are passed as in docs/nestjs.md.
import 'reflect-metadata';
import { readFileSync } from 'node:fs';
import { nkeyAuthenticator, nkeys } from '@nats-io/transport-node';
import { ClientProxyFactory, Transport } from '@nestjs/microservices';
import { firstValueFrom, timeout } from 'rxjs';
import { until } from '../../../tools/testing/until.mjs';

const [swarm, servers, nkeyFile, caFile] = process.argv.slice(2);

function credentials() {
  const seed = Buffer.from(readFileSync(nkeyFile, 'utf8').trim());
  return {
    tls: { caFile },
    authenticator: nkeyAuthenticator(seed),
    inboxPrefix: `_INBOX.${nkeys.fromSeed(seed).getPublicKey()}`,
  };
}

const options = { servers, ...(nkeyFile && credentials()) };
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
