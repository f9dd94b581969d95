import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { RefusedRequest, type SwarmClient } from '@concordat/client';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { createLoadClients, SCENARIOS } from '@concordat/lab';
import { type Genesis, swarmId } from '@concordat/protocol';
import { signKeepAlive } from '@concordat/shared-state';
import { type NatsConnection } from 'nats';
import { WebSocket } from 'ws';
import { VALUE } from '../measured-swarm';

/** The keys that the reads find. */
export const JOBS = { prefix: 'jobs/', count: 1_000 };

/** Makes one call. `count` is different for each call. */
export type Call = (count: number) => Promise<unknown>;

/** One kind of load. */
export interface Kind {
  /** The number of calls in flight at which the search for saturation starts. */
  readonly from: number;
  readonly over: 'http' | 'nats';
  readonly keyless?: true;
  /** The number of clients among which the calls are divided. Default: 4. */
  readonly clients?: number;
  /** `url` is the address of the client's member, and `connection` is a further connection to the broker. */
  readonly prepare: (
    client: SwarmClient,
    url: string,
    genesis: Genesis,
    connection: NatsConnection,
  ) => Call | Promise<Call>;
}

const { prefix } = JOBS;
const LARGE_VALUE = 'x'.repeat(30_000);
const keyOf = (count: number): string => `${prefix}${count % JOBS.count}`;
const get: Kind['prepare'] =
  ({ state }) =>
  (count) =>
    state.get(keyOf(count));
const list: Kind['prepare'] =
  ({ state }) =>
  () =>
    state.list(prefix);
const put: Kind['prepare'] =
  ({ state }) =>
  (count) =>
    state.put(`written/${count % 1_000}`, VALUE);

async function listOverWebSocket(_: SwarmClient, url: string): Promise<Call> {
  const socket = new WebSocket(`${url.replace('http', 'ws')}/ws/bench?events=`);
  socket.on('message', (bytes: Buffer) => {
    const frame = JSON.parse(bytes.toString()) as { readonly request_id?: number };
    socket.emit(`response ${frame.request_id}`, frame);
  });
  await once(socket.setMaxListeners(0), 'open');
  return async (count) => {
    socket.send(JSON.stringify({ type: 'list_keys', prefix, request_id: count }));
    const signal = AbortSignal.timeout(30_000);
    const [frame] = (await once(socket, `response ${count}`, { signal })) as [{ type: string; message?: string }];
    if (frame.type === 'error') throw new Error(frame.message);
  };
}

async function snapshot(client: SwarmClient): Promise<Call> {
  const { base, sequence } = await client.call('get_snapshot');
  return () => client.call('list_snapshot_records', { base, sequence, from: 1 });
}

async function renew(client: SwarmClient): Promise<Call> {
  const leases = [await client.state.grant(60_000)];
  return () => client.call('renew_leases', { leases });
}

/** Misuses the priority of keep-alives. All members verify each of them, although its signer has no lease. */
function keepAlive(client: SwarmClient, _: string, genesis: Genesis): Call {
  const suite = signatureSuite(genesis.table.signatureScheme);
  const { publicKey, privateKey } = suite.generate();
  const signed = signKeepAlive(
    { hash: nativeHash, swarmId: swarmId(nativeHash, genesis) },
    { publicKey, sign: suite.prepareSigner(privateKey) },
    { leases: [1], counter: 1, expires_at: 0 },
  );
  return () =>
    client.call('keep_alive', signed).catch((error: unknown) => {
      if (!(error instanceof RefusedRequest && error.code === 'NO_RENEWAL_QUORUM')) throw error;
    });
}

const peerRound: Kind['prepare'] = (client) => () => {
  const reads = [{ op: 'list', prefix }];
  return client.call('attest_reads', { epoch: 0, questions: [{ nonce: randomBytes(32).toString('hex'), reads }] });
};

/** Runs a scenario of `concordat lab bench`. Each call in flight has its own key. */
const benchScenario =
  (name: string): Kind['prepare'] =>
  (_client, _url, genesis, connection) => {
    const scenario = SCENARIOS.find((each) => each.name === name);
    if (scenario === undefined) throw new Error(`\`concordat lab bench\` has no scenario "${name}".`);
    const idle: ReturnType<typeof createLoadClients> = [];
    return async () => {
      const [client] =
        idle.length > 0 ? idle.splice(-1) : createLoadClients({ ...scenario, clients: 1 }, genesis, connection);
      await client?.send().finally(() => idle.push(client));
    };
  };

export const KINDS: Readonly<Record<string, Kind>> = {
  get: { from: 256, over: 'nats', prepare: get },
  'get-keyless': { from: 32, over: 'http', keyless: true, prepare: get },
  'get-any': {
    from: 16,
    over: 'nats',
    prepare:
      ({ state }) =>
      (count) =>
        state.get(keyOf(count), { read: 'any' }),
  },
  proof: {
    from: 4,
    over: 'http',
    prepare:
      ({ state }) =>
      (count) =>
        state.get(keyOf(count), { read: 'proven' }),
  },
  list: { from: 4, over: 'nats', prepare: list },
  'list-keyless': { from: 4, over: 'http', keyless: true, prepare: list },
  'list-any': {
    from: 4,
    over: 'http',
    prepare:
      ({ state }) =>
      () =>
        state.list(prefix, { read: 'any' }),
  },
  'list-websocket': { from: 4, over: 'http', prepare: listOverWebSocket },
  watch: {
    from: 4,
    over: 'http',
    prepare:
      ({ state }) =>
      () =>
        state.changes(prefix, 0),
  },
  history: {
    from: 4,
    over: 'nats',
    prepare: (client) => () => client.call('get_history', { scope: 'all', limit: 100 }),
  },
  snapshot: { from: 4, over: 'http', prepare: snapshot },
  'peer-round': { from: 4, over: 'nats', prepare: peerRound },
  'signed-clients': { from: 64, over: 'nats', prepare: benchScenario('signed-clients') },
  envelopes: { from: 8, over: 'nats', prepare: benchScenario('envelopes') },
  put: { from: 400, over: 'nats', clients: 2, prepare: put },
  'put-http': { from: 400, over: 'http', clients: 2, prepare: put },
  'put-keyless': { from: 64, over: 'nats', keyless: true, prepare: put },
  'put-large': {
    from: 8,
    over: 'http',
    prepare:
      ({ state }) =>
      (count) =>
        state.put(`large/${count % 50}`, LARGE_VALUE),
  },
  renew: { from: 64, over: 'nats', keyless: true, prepare: renew },
  'keep-alive': { from: 32, over: 'nats', prepare: keepAlive },
};
