import type { EngineName } from '@concordat/protocol';
import { enginesOf } from '../measured-swarm';
import { quantile } from '../quantile';
import { verdict } from '../verdict';
import { AttackedRun, type Outcome } from './attacked-run';
import type { Served } from './honest-clients';
import { STRATEGIES, type Strategy } from './strategies';

export { corruptBatches } from './faulty-batches';
export { endTerms } from './faulty-terms';
export { runHonestClients } from './honest-clients';

const RATIO_MIN = 0.7;
const CALL_MS_MAX = 2_000;
const STARTS_MAX = 3;

/** One attack, and the healthy swarms that ran just before and after it. */
interface Round extends Outcome {
  readonly healthy: readonly Served[];
}

async function outcomeOf(engine: EngineName, name: string, strategy: Strategy): Promise<Outcome> {
  for (let start = 0; start < STARTS_MAX; start++) {
    const outcome = await new AttackedRun(engine, strategy).run();
    if (outcome === undefined) {
      console.log('The leader was replaced before the attack began.');
      continue;
    }
    const { perSecond, failures } = outcome.served;
    const counts = Object.entries({ 'puts/s': Math.round(perSecond.put), ...outcome.evidence });
    const parts = [...counts.map(([what, count]) => `${count} ${what}`), ...failures.slice(0, 1)];
    console.log(`${engine}, ${name}: ${parts.join(', ')}`);
    return outcome;
  }
  throw new Error(`${STARTS_MAX} swarms replaced an honest leader. Run the benchmark on an idle machine.`);
}

function rowOf({ isFlood }: Strategy, rounds: readonly Round[]): object {
  const ratioOf = (kind: 'put' | 'get'): string => {
    const ratios = rounds.map(({ served, healthy }) => {
      const total = healthy.reduce((sum, { perSecond }) => sum + perSecond[kind], 0);
      return (served.perSecond[kind] * healthy.length) / total;
    });
    const median = quantile(ratios, 0.5);
    const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
    const isMet = ratios.every(Number.isFinite) && (isFlood === true || median >= RATIO_MIN);
    return verdict(`${median.toFixed(2)} (${range})`, isMet);
  };
  const longestMs = Math.max(...rounds.map(({ served }) => served.longestMs));
  const failed = rounds.flatMap(({ served, healthy }) => [served, ...healthy]).flatMap(({ failures }) => failures);
  const tookPlace = rounds.every(({ evidence }) => Object.values(evidence).every((count) => count > 0));
  const leaders = rounds.flatMap(({ leader }) => leader ?? []);
  return {
    puts: ratioOf('put'),
    gets: ratioOf('get'),
    'longest ms': verdict(Math.round(longestMs), longestMs <= CALL_MS_MAX),
    failed: verdict(failed.length, failed.length === 0),
    'took place': verdict(tookPlace ? 'yes' : 'no', tookPlace),
    ...(leaders.length > 0 && { leaders: leaders.join(' ') }),
  };
}

async function rowsOf(engine: EngineName, strategies: readonly [string, Strategy][], count: number): Promise<object> {
  const measureHealthy = async (): Promise<Served> => (await outcomeOf(engine, 'healthy', {})).served;
  const results = strategies.map(([name, strategy]) => ({ name, strategy, rounds: [] as Round[] }));
  let before = await measureHealthy();
  for (let round = 0; round < count; round++) {
    for (const { name, strategy, rounds } of results) {
      const outcome = await outcomeOf(engine, name, strategy);
      const after = await measureHealthy();
      rounds.push({ ...outcome, healthy: [before, after] });
      before = after;
    }
  }
  return Object.fromEntries(results.map(({ name, strategy, rounds }) => [name, rowOf(strategy, rounds)]));
}

/**
 * Attacks a new swarm with each strategy. The exit code is 1 if a criterion is missed. The faulty member is the first
 * PBFT leader, and no guards run. Each measurement lasts 20 s, from 5 s after the attack begins. The speed of a shared
 * machine drifts, so each attack is compared with the healthy swarms just before and after it, and the median of the
 * rounds counts. A member that is down is no baseline, because the others get its CPU time. An attack that has no
 * counted effect fails the run.
 */
export async function main(names = 'all', engines?: string, rounds = '3'): Promise<void> {
  if (!/^[1-9]\d*$/.test(rounds)) throw new Error(`the number of rounds must be 1 or more, but is "${rounds}".`);
  const strategies = (names === 'all' ? Object.keys(STRATEGIES) : names.split(',')).map((name): [string, Strategy] => {
    if (Object.hasOwn(STRATEGIES, name)) return [name, STRATEGIES[name] as Strategy];
    throw new Error(`there is no strategy "${name}". Pass all, or some of ${Object.keys(STRATEGIES).join(',')}.`);
  });
  for (const engine of enginesOf(engines)) console.table(await rowsOf(engine, strategies, Number(rounds)));
}
