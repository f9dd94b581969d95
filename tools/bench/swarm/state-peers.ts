import { connect } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { Swarm } from '../../../e2e/src/testing/swarm';
import { VALUE } from './measured-swarm';
import { startEtcd } from './stores/etcd';
import { startNatsKv } from './stores/nats-kv';
import type { Store } from './stores/store';
import { type Figures, medianMs, mediansOf, spreadOf } from './timing';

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

/** Returns ratios of latencies. Both sides of a ratio are from the same round. */
function ratiosOf(own: readonly Figures[], etcd?: readonly Figures[]): Readonly<Record<string, Figures>> {
  const ratio = (call: string, base: readonly Figures[], baseCall: string): Figures =>
    spreadOf(own.map((each, index) => (each[`${call}, ms`] ?? NaN) / (base[index]?.[`${baseCall}, ms`] ?? NaN)));
  return {
    'get / put': ratio('get', own, 'put'),
    'lock and release / put': ratio('lock and release', own, 'put'),
    ...(etcd && { "get / etcd's get": ratio('get', etcd, 'get'), "put / etcd's put": ratio('put', etcd, 'put') }),
  };
}

/**
 * Benchmarks the shared state against NATS KV in alternating rounds, and against etcd if the path of its binary is
 * given.
 */
export async function main(etcd?: string): Promise<void> {
  const stores = new Map<string, Store>();
  const rounds = new Map<string, Figures[]>();
  try {
    stores.set('Concordat', await startConcordat()).set('NATS KV', await startNatsKv());
    if (etcd !== undefined) stores.set('etcd', await startEtcd(etcd));
    for (let count = 0; count < WARM_UP_ROUNDS + ROUNDS; count++)
      for (const [name, store] of stores)
        rounds.set(name, [...(rounds.get(name) ?? []), await round(store)].slice(-ROUNDS));
  } finally {
    for (const store of stores.values()) await store.stop();
  }
  console.table(Object.fromEntries([...rounds].map(([name, all]) => [name, mediansOf(all)])));
  console.table(ratiosOf(rounds.get('Concordat') ?? [], rounds.get('etcd')));
}
