import { join } from 'node:path';
import { StateError, type SwarmClient } from '@concordat/client';
import type { Swarm } from '../../../e2e/src/testing/swarm';
import { type ConnectClient, enginesOf, withSwarm } from './measured-swarm';
import { type Figures, medianMs, mediansOf, spreadOf, timeOf } from './timing';

const COUNTER = `export const calls = {
  add({ by }, { store }) {
    const n = (store.get('n') ?? 0) + by;
    store.put('n', n);
    return n;
  },
};
export const queries = { total: (_, { store }) => store.get('n') };`;

const AGENTS = 64;
const CALLS = 200;
const LOAD_MS = 3_000;
const WARM_UP_ROUNDS = 2;
const KEY = 'counter';

/** Makes one attempt to write, and resolves with false after a conflict. */
type Attempt = () => Promise<boolean>;

const putting = (client: SwarmClient) => async (): Promise<boolean> => {
  await client.state.put('plain', '1');
  return true;
};

const calling = (client: SwarmClient) => async (): Promise<boolean> => {
  await client.app('counter').call('add', { by: 1 });
  return true;
};

/** A conflict returns the current entry, so each attempt takes one request and no read. It does not back off. */
function swapping({ state }: SwarmClient): Attempt {
  let known = { value: '0', revision: 0 };
  return async () => {
    const value = String(Number(known.value) + 1);
    try {
      known = { value, revision: await state.update(KEY, value, known.revision) };
      return true;
    } catch (thrown) {
      if (!(thrown instanceof StateError) || !thrown.entry) throw thrown;
      known = thrown.entry;
      return false;
    }
  };
}

/** Returns the successful writes per second. Throws unless the counter, if any, has grown by their number. */
async function rateOf(agents: readonly Attempt[], readCount?: () => Promise<number>): Promise<number> {
  // An agent that was idle first confirms its epoch, which would count against the load that runs first.
  await Promise.all(agents.map((attempt) => attempt()));
  const before = (await readCount?.()) ?? 0;
  const untilMs = performance.now() + LOAD_MS;
  let writes = 0;
  const repeat = async (attempt: Attempt): Promise<void> => {
    while (performance.now() < untilMs) if (await attempt()) writes++;
  };
  const durationMs = await timeOf(() => Promise.all(agents.map(repeat)));
  const after = await readCount?.();
  if (after !== undefined && after !== before + writes)
    throw new Error(`the counter went from ${before} to ${after} in ${writes} increments`);
  return (1000 * writes) / durationMs;
}

async function round(agents: readonly SwarmClient[]): Promise<Figures> {
  const first = agents[0] as SwarmClient;
  const countOfApp = async (): Promise<number> => Number(await first.app('counter').query('total'));
  const countOfKey = async (): Promise<number> => Number((await first.state.get(KEY)).entry?.value ?? 0);
  return {
    'put, ms': await medianMs(CALLS, putting(first)),
    'call, ms': await medianMs(CALLS, calling(first)),
    'puts/s': await rateOf(agents.map(putting)),
    'calls/s': await rateOf(agents.map(calling), countOfApp),
    'swaps/s': await rateOf(agents.map(swapping), countOfKey),
  };
}

async function measure(swarm: Swarm, connectClient: ConnectClient, count: number): Promise<void> {
  const operator = await connectClient({ keyFile: join(swarm.folder, 'operator.json') });
  await operator.apps.deploy('counter', COUNTER, { callers: 'anybody' });
  const agents = await Promise.all(Array.from({ length: AGENTS }, () => connectClient()));
  const rounds: Figures[] = [];
  for (let index = -WARM_UP_ROUNDS; index < count; index++) {
    const figures = await round(agents);
    console.log(index < 0 ? 'warm-up:' : `round ${index + 1}:`, JSON.stringify(mediansOf([figures])));
    if (index >= 0) rounds.push(figures);
  }
  const ratio = (own: string, base: string): Figures =>
    spreadOf(rounds.map((each) => (each[own] ?? NaN) / (each[base] ?? NaN)));
  console.table({ median: mediansOf(rounds) });
  console.table({
    'latency: call / put': { ...ratio('call, ms', 'put, ms'), target: 'at most 2' },
    'rate: puts / calls': { ...ratio('puts/s', 'calls/s'), target: 'at most 2' },
    'rate: calls / swaps': { ...ratio('calls/s', 'swaps/s'), target: 'at least 5' },
  });
}

/**
 * Compares a counter's call with a put and with compare-and-swap, in turns on one swarm. Latencies are those of one
 * agent, and rates those of all agents. Each agent has its own key and connection, and retries a failed swap at once.
 */
export async function main(engines?: string, rounds = '7'): Promise<void> {
  if (!/^[1-9]\d*$/.test(rounds)) throw new Error(`"${rounds}" is not a number of rounds. Pass 1 or more.`);
  for (const engine of enginesOf(engines)) {
    console.log(engine);
    await withSwarm({ engine }, (swarm, connectClient) => measure(swarm, connectClient, Number(rounds)));
  }
}
