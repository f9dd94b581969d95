import type { EngineName } from '@concordat/protocol';
import { enginesOf } from '../measured-swarm';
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
/** The speed of a shared machine drifts, so the baselines are measured again after this many strategies. */
const STRATEGIES_PER_BASELINE = 5;

/** The service without an attack. */
type Baseline = Readonly<Record<'down' | 'healthy', Served>>;

async function outcomeOf(engine: EngineName, strategy: Strategy, fault: 'attack' | 'crash'): Promise<Outcome> {
  for (let start = 0; start < STARTS_MAX; start++) {
    const outcome = await new AttackedRun(engine, strategy, fault).run();
    if (outcome !== undefined) return outcome;
    console.log('The leader was replaced before the attack began.');
  }
  throw new Error(`${STARTS_MAX} swarms replaced an honest leader. Run the benchmark on an idle machine.`);
}

function rowOf({ isFlood }: Strategy, outcome: Outcome, baselines: readonly Baseline[]): object {
  const { served: attacked, evidence, leader } = outcome;
  const ratioOf = (kind: 'put' | 'get'): string => {
    const ratios = (['down', 'healthy'] as const).map((swarm) => {
      const total = baselines.reduce((sum, baseline) => sum + baseline[swarm].perSecond[kind], 0);
      return (attacked.perSecond[kind] * baselines.length) / total;
    });
    // On shared cores, the others get the CPU time of a member that is down, so only the healthy swarm is a target.
    const [, ofHealthy = 0] = ratios;
    const isMet = ratios.every(Number.isFinite) && (isFlood === true || ofHealthy >= RATIO_MIN);
    return verdict(ratios.map((ratio) => ratio.toFixed(2)).join(' / '), isMet);
  };
  const failed = [attacked, ...baselines.flatMap(({ down, healthy }) => [down, healthy])].flatMap(
    ({ failures }) => failures,
  ).length;
  const tookPlace = Object.values(evidence).every((count) => count > 0);
  return {
    'puts, of down / of healthy': ratioOf('put'),
    'gets, of down / of healthy': ratioOf('get'),
    'longest ms': verdict(Math.round(attacked.longestMs), attacked.longestMs <= CALL_MS_MAX),
    failed: verdict(failed, failed === 0),
    'took place': verdict(tookPlace ? 'yes' : 'no', tookPlace),
    ...(leader !== undefined && { leader }),
  };
}

/** Compares each strategy with the mean of the baselines before and after it. */
async function rowsOf(engine: EngineName, strategies: readonly [string, Strategy][]): Promise<object> {
  const measure = async (name: string, strategy?: Strategy): Promise<Outcome> => {
    const outcome = await outcomeOf(engine, strategy ?? {}, strategy === undefined ? 'crash' : 'attack');
    const { perSecond, failures } = outcome.served;
    const counts = Object.entries({ 'puts/s': Math.round(perSecond.put), ...outcome.evidence });
    const parts = [...counts.map(([what, count]) => `${count} ${what}`), ...failures.slice(0, 1)];
    console.log(`${engine}, ${name}: ${parts.join(', ')}`);
    return outcome;
  };
  const measureBaseline = async (): Promise<Baseline> => ({
    down: (await measure('member down')).served,
    healthy: (await measure('healthy', {})).served,
  });
  const rows: Record<string, object> = {};
  let before = await measureBaseline();
  for (let first = 0; first < strategies.length; first += STRATEGIES_PER_BASELINE) {
    const outcomes: [string, Strategy, Outcome][] = [];
    for (const [name, strategy] of strategies.slice(first, first + STRATEGIES_PER_BASELINE))
      outcomes.push([name, strategy, await measure(name, strategy)]);
    const after = await measureBaseline();
    for (const [name, strategy, outcome] of outcomes) rows[name] = rowOf(strategy, outcome, [before, after]);
    before = after;
  }
  return rows;
}

/**
 * Attacks a new swarm with each strategy. The exit code is 1 if a criterion is missed. The faulty member is the first
 * PBFT leader, and no guards run. Each measurement lasts 20 s, from 5 s after the attack begins. Both baselines are
 * measured before and after every five strategies. An attack that has no counted effect fails the run.
 */
export async function main(names = 'all', engines?: string): Promise<void> {
  const strategies = (names === 'all' ? Object.keys(STRATEGIES) : names.split(',')).map((name): [string, Strategy] => {
    if (Object.hasOwn(STRATEGIES, name)) return [name, STRATEGIES[name] as Strategy];
    throw new Error(`there is no strategy "${name}". Pass all, or some of ${Object.keys(STRATEGIES).join(',')}.`);
  });
  for (const engine of enginesOf(engines)) console.table(await rowsOf(engine, strategies));
}
