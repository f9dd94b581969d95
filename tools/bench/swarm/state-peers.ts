import { connect } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { Swarm } from '../../../e2e/src/testing/swarm';
import { bulkRound, writeListedKeys } from './bulk-calls';
import { VALUE } from './measured-swarm';
import { startEtcd } from './stores/etcd';
import { startNatsKv } from './stores/nats-kv';
import type { BulkClient, Store } from './stores/store';
import { type Figures, medianMs, mediansOf, ratioOf } from './timing';

const ROUNDS = 5;
const WARM_UP_ROUNDS = 2;
const CALLS = 200;
const WRITERS = 256;
const WRITE_MS = 2_000;
const KEYS = 10_000;

/** Starts four members, and a NATS client that signs its requests and verifies every response. */
async function startConcordat(): Promise<Store> {
  const swarm = await Swarm.start({ timeouts: 'production' });
  const client = await connect({ servers: swarm.nats.url, genesis: genesisToJson(swarm.genesis) });
  const { state } = client;
  return {
    put: (key, value) => state.put(key, value),
    get: (key) => state.get(key),
    lock: async (name) => (await state.lock(name)).release(),
    bulk: {
      put: (key, value) => state.put(key, value),
      async list(prefix) {
        let page = await state.list(prefix);
        const entries = [...page.entries];
        while (page.more) {
          page = await state.list(prefix, { after: entries.at(-1)?.key ?? prefix });
          entries.push(...page.entries);
        }
        return entries;
      },
    },
    stop: () => client.close().finally(() => swarm.stop()),
  };
}

let names = 0;

async function round(store: Store): Promise<Figures> {
  const startMs = performance.now();
  let writes = 0;
  const write = async (): Promise<void> => {
    while (performance.now() - startMs < WRITE_MS) await store.put(`key${writes++ % KEYS}`, VALUE);
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
  return {
    'writes/s': (1000 * writes) / (performance.now() - startMs),
    'put, ms': await medianMs(CALLS, (n) => store.put(`key${n}`, VALUE)),
    'get, ms': await medianMs(CALLS, (n) => store.get(`key${n}`)),
    'lock and release, ms': await medianMs(CALLS, () => store.lock(`lock${names++}`)),
  };
}

function ratiosOf(own: readonly Figures[], etcd?: readonly Figures[]): Readonly<Record<string, Figures>> {
  return {
    'get / put': ratioOf(own, 'get', own, 'put'),
    'lock and release / put': ratioOf(own, 'lock and release', own, 'put'),
    ...(etcd && { "get / etcd's get": ratioOf(own, 'get', etcd), "put / etcd's put": ratioOf(own, 'put', etcd) }),
  };
}

/** Measures the clients in alternating rounds, and prints their medians. Returns the rounds after the warm-up. */
async function alternate<Client>(
  clients: ReadonlyMap<string, Client>,
  measure: (client: Client) => Promise<Figures>,
): Promise<ReadonlyMap<string, readonly Figures[]>> {
  const rounds = new Map<string, Figures[]>();
  for (let count = 0; count < WARM_UP_ROUNDS + ROUNDS; count++)
    for (const [name, client] of clients)
      rounds.set(name, [...(rounds.get(name) ?? []), await measure(client)].slice(-ROUNDS));
  console.table(Object.fromEntries([...rounds].map(([name, all]) => [name, mediansOf(all)])));
  return rounds;
}

async function compareSmallCalls(stores: ReadonlyMap<string, Store>): Promise<void> {
  const rounds = await alternate(stores, round);
  console.table(ratiosOf(rounds.get('Concordat') ?? [], rounds.get('etcd')));
}

async function compareBulkCalls(stores: ReadonlyMap<string, Store>): Promise<void> {
  const clients = new Map<string, BulkClient>();
  for (const [name, { bulk }] of stores) if (bulk !== undefined) clients.set(name, bulk);
  for (const client of clients.values()) await writeListedKeys(client);
  const rounds = await alternate(clients, bulkRound);
  const own = rounds.get('Concordat') ?? [];
  const etcd = rounds.get('etcd');
  if (etcd === undefined) return;
  const calls = Object.keys(own[0] ?? {}).map((name) => name.replace(', ms', ''));
  console.table(Object.fromEntries(calls.map((call) => [`${call} / etcd's`, ratioOf(own, call, etcd)])));
}

/**
 * Benchmarks the shared state against NATS KV in alternating rounds, and against etcd if the path of its binary is
 * given. `part` selects the calls with small values, or the lists and large values.
 */
export async function main(etcd?: string, part = 'both'): Promise<void> {
  if (!['small', 'bulk', 'both'].includes(part))
    throw new Error(`there is no part "${part}". Pass small, bulk or both.`);
  const stores = new Map<string, Store>();
  try {
    stores.set('Concordat', await startConcordat());
    if (part !== 'bulk') stores.set('NATS KV', await startNatsKv());
    if (etcd !== undefined) stores.set('etcd', await startEtcd(etcd));
    if (part !== 'bulk') await compareSmallCalls(stores);
    if (part !== 'small') await compareBulkCalls(stores);
  } finally {
    for (const store of stores.values()) await store.stop();
  }
}
