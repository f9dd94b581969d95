import type { EngineName } from '@concordat/protocol';
import { enginesOf } from '../measured-swarm';
import { verdict } from '../verdict';
import { AttackedRun, type Outcome } from './attacked-run';
import { STRATEGIES, type Strategy } from './strategies';

export { corruptBatches } from './faulty-batches';
export { runHonestClients } from './honest-clients';

const RATIO_MIN = 0.7;
const CALL_MS_MAX = 2_000;
const STARTS_MAX = 3;

async function outcomeOf(engine: EngineName, strategy: Strategy, fault: 'attack' | 'crash'): Promise<Outcome> {
  for (let start = 0; start < STARTS_MAX; start++) {
    const outcome = await new AttackedRun(engine, strategy, fault).run();
    if (outcome !== undefined) return outcome;
    console.log('The leader was replaced before the attack began.');
  }
  throw new Error(`${STARTS_MAX} swarms replaced an honest leader. Run the benchmark on an idle machine.`);
}

function rowOf({ served: attacked, evidence, leader }: Outcome, { served: down }: Outcome): object {
  const ratioOf = (kind: 'put' | 'get'): string => {
    const ratio = attacked.perSecond[kind] / down.perSecond[kind];
    const figure = `${attacked.perSecond[kind].toFixed(0)} / ${down.perSecond[kind].toFixed(0)} = ${ratio.toFixed(2)}`;
    return verdict(figure, Number.isFinite(ratio) && ratio >= RATIO_MIN);
  };
  const failed = attacked.failures.length + down.failures.length;
  const tookPlace = Object.values(evidence).every((count) => count > 0);
  return {
    'puts/s, attacked / down': ratioOf('put'),
    'gets/s, attacked / down': ratioOf('get'),
    'longest ms': verdict(Math.round(attacked.longestMs), attacked.longestMs <= CALL_MS_MAX),
    failed: verdict(failed, failed === 0),
    'took place': verdict(tookPlace ? 'yes' : 'no', tookPlace),
    ...(leader !== undefined && { leader }),
  };
}

/** Attacks a new swarm with each strategy. The exit code is 1 if a criterion is missed. */
export async function main(names = 'all', engines?: string): Promise<void> {
  const strategies = (names === 'all' ? Object.keys(STRATEGIES) : names.split(',')).map((name): [string, Strategy] => {
    if (Object.hasOwn(STRATEGIES, name)) return [name, STRATEGIES[name] as Strategy];
    throw new Error(`there is no strategy "${name}". Pass all, or some of ${Object.keys(STRATEGIES).join(',')}.`);
  });
  for (const engine of enginesOf(engines)) {
    const rows: Record<string, object> = {};
    for (const [name, strategy] of strategies) {
      const outcome = await outcomeOf(engine, strategy, 'attack');
      const down = await outcomeOf(engine, strategy, 'crash');
      const counts = Object.entries(outcome.evidence).map(([what, count]) => `${count} ${what}`);
      const failures = [...outcome.served.failures, ...down.served.failures];
      console.log(`${engine}, ${name}: ${[...counts, ...failures.slice(0, 1)].join(', ')}`);
      rows[name] = rowOf(outcome, down);
    }
    console.table(rows);
  }
}
