import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { errorMessage, genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { connect as connectNats } from 'nats';
import type { Swarm } from '../../../../e2e/src/testing/swarm';
import { type ConnectClient, enginesOf, totalOf, VALUE, withSwarm } from '../measured-swarm';
import { quantile } from '../quantile';
import { rounded } from '../timing';
import { verdict } from '../verdict';
import { type Call, JOBS, type Kind, KINDS } from './kinds';
import type { ModestReport } from './modest-client';

export { runModestClient } from './modest-client';

const WARM_UP_MS = 3_000;
const SETTLE_MS = 500;
const STEP_MS = 1_500;
const OVERLOAD_MS = 5_000;
const OVERLOAD_FACTOR = 10;
/** The swarm is saturated at the smallest load that gives this share of the best throughput. */
const SATURATED = 0.9;
const THROUGHPUT_MIN = 0.8;
const SLOWDOWN_MAX = 3;
/**
 * The numbers of rounds after which the median ratios are checked. Further rounds run only after a miss, because the
 * speed of a machine can change by a third between two steps.
 */
const ROUNDS = [1, 3, 5];

interface Step extends ModestReport {
  readonly inFlight: number;
  readonly perSecond: number;
  readonly failures: readonly string[];
}

/** The step with an overload, and its ratios to the steps before it. */
interface Round extends Step {
  /** The highest throughput of these steps. */
  readonly best: number;
  readonly share: number;
  readonly slowdown: number;
}

async function reportOf(modest: Worker): Promise<ModestReport> {
  modest.postMessage('report');
  return ((await once(modest, 'message')) as [ModestReport])[0];
}

async function runStep(calls: readonly Call[], modest: Worker, inFlight: number, durationMs: number): Promise<Step> {
  const failures: string[] = [];
  let started = 0;
  let succeeded = 0;
  let isOver = false;
  const callers = Array.from({ length: inFlight }, async (_, index) => {
    const call = calls[index % calls.length] as Call;
    while (!isOver)
      await call(started++).then(
        () => succeeded++,
        (error: unknown) => failures.push(errorMessage(error)),
      );
  });
  // This process can need a second to send thousands of first calls, and reads no response in that time.
  await until('a first call ends', () => succeeded + failures.length > 0);
  await pause(SETTLE_MS);
  await reportOf(modest);
  succeeded = 0;
  const startMs = performance.now();
  await pause(durationMs);
  const perSecond = (1_000 * succeeded) / (performance.now() - startMs);
  const report = await reportOf(modest);
  isOver = true;
  await Promise.all(callers);
  if (perSecond === 0) throw new Error(`no call succeeded with ${inFlight} in flight: ${failures[0] ?? 'no response'}`);
  return { ...report, inFlight, perSecond, failures };
}

/** Doubles the calls in flight until the throughput stops growing, and then overloads the swarm. */
async function runRound(kind: Kind, calls: readonly Call[], modest: Worker): Promise<Round> {
  let saturated = await runStep(calls, modest, kind.from, STEP_MS);
  let next = await runStep(calls, modest, 2 * kind.from, STEP_MS);
  while (saturated.perSecond < SATURATED * next.perSecond) {
    saturated = next;
    next = await runStep(calls, modest, 2 * next.inFlight, STEP_MS);
  }
  const overloaded = await runStep(calls, modest, OVERLOAD_FACTOR * saturated.inFlight, OVERLOAD_MS);
  const best = Math.max(saturated.perSecond, next.perSecond, overloaded.perSecond);
  return {
    ...overloaded,
    best,
    share: overloaded.perSecond / best,
    slowdown: Number.isFinite(saturated.medianMs) ? overloaded.medianMs / saturated.medianMs : Infinity,
  };
}

async function criteriaOf(swarm: Swarm, kind: Kind, calls: readonly Call[], modest: Worker): Promise<object> {
  const viewChanges = (): Promise<number> => totalOf(swarm.members, 'byzantine_view_changes');
  await runStep(calls, modest, 2 * kind.from, WARM_UP_MS);
  const changesBefore = await viewChanges();
  const rounds: Round[] = [];
  const median = (figure: Exclude<keyof Round, 'failures' | 'hasLock'>): number =>
    quantile(
      rounds.map((round) => round[figure]),
      0.5,
    );
  const keepsThroughput = (): boolean => median('share') >= THROUGHPUT_MIN;
  const isFair = (): boolean => median('slowdown') <= SLOWDOWN_MAX;
  for (const count of ROUNDS) {
    while (rounds.length < count) rounds.push(await runRound(kind, calls, modest));
    if (keepsThroughput() && isFair()) break;
  }
  const changes = (await viewChanges()) - changesBefore;
  const hasLock = rounds.every((round) => round.hasLock);
  return {
    rounds: rounds.length,
    'in flight': median('inFlight'),
    'best/s': rounded(median('best')),
    failed: rounds.flatMap(({ failures }) => failures).length,
    'reads ordered': await totalOf(swarm.members, 'state_unordered_reads_total{result="no_quorum"}'),
    'modest ms': rounded(median('medianMs')),
    'view changes': verdict(changes, changes === 0),
    'terms ended': await totalOf(swarm.members, 'consensus_views_left_total{reason="term"}'),
    lock: verdict(hasLock ? 'kept' : 'lost', hasLock),
    'of best': verdict(median('share').toFixed(2), keepsThroughput()),
    'modest slowdown': verdict(median('slowdown').toFixed(1), isFair()),
  };
}

async function measure(kind: Kind, swarm: Swarm, connectClient: ConnectClient): Promise<object> {
  const serversOf = (index: number): string => (kind.over === 'nats' ? swarm.nats.url : swarm.member(index).url);
  const { state } = await connectClient();
  await Promise.all(Array.from({ length: JOBS.count }, (_, index) => state.put(`${JOBS.prefix}${index}`, VALUE)));
  const connection = await connectNats({ servers: swarm.nats.url, noAsyncTraces: true });
  const calls = await Promise.all(
    Array.from({ length: kind.clients ?? 4 }, async (_, index) => {
      const keyless = kind.keyless && { genesis: undefined, unverified: true, swarm: swarm.genesis.swarm };
      return kind.prepare(
        await connectClient({ servers: serversOf(index), ...keyless }),
        swarm.member(index).url,
        swarm.genesis,
        connection,
      );
    }),
  );
  const options = { servers: serversOf(1), genesis: genesisToJson(swarm.genesis) };
  // `__filename` is the bundle of this benchmark.
  const modest = new Worker(`require(${JSON.stringify(__filename)}).runModestClient(${JSON.stringify(options)})`, {
    eval: true,
  });
  try {
    await once(modest, 'message');
    return await criteriaOf(swarm, kind, calls, modest);
  } finally {
    await modest.terminate();
    await connection.close();
  }
}

/**
 * Overloads a new swarm with each kind of call. The exit code is 1 if a criterion is missed. The calls in flight double
 * until the throughput stops growing, and then ten times that number run for 5 s. If a ratio misses, the medians of
 * three rounds count, and then of five. A view change or a lost lock counts in every round.
 */
export async function main(names = 'all', engines = 'pbft'): Promise<void> {
  const kinds = (names === 'all' ? Object.keys(KINDS) : names.split(',')).map((name): [string, Kind] => {
    if (Object.hasOwn(KINDS, name)) return [name, KINDS[name] as Kind];
    throw new Error(`there is no kind of call "${name}". Pass all, or some of ${Object.keys(KINDS).join(',')}.`);
  });
  for (const engine of enginesOf(engines)) {
    const rows: Record<string, object> = {};
    for (const [name, kind] of kinds) rows[name] = await withSwarm({ engine }, (...swarm) => measure(kind, ...swarm));
    console.log(engine);
    console.table(rows);
  }
}
