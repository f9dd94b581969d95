import { type EngineName } from '@concordat/protocol';
import { ROOT } from '../../../../e2e/src/testing/swarm';
import { enginesOf } from '../measured-swarm';
import { quantile } from '../quantile';
import { rounded } from '../timing';
import { BuildSwarm } from './build-swarm';
import { type Build, buildsOf } from './builds';
import { type Scenario, SCENARIOS } from './scenarios';
import { runTurn, type Turn } from './turn';

/** Two swarms run this checkout. The ratio between them shows how much of any other ratio can be noise. */
const OWN_BUILDS: readonly Build[] = [
  { name: 'main', root: ROOT, engineFlag: '--engine' },
  { name: 'main again', root: ROOT, engineFlag: '--engine' },
];
/** V8 needs seconds to optimize a scenario's code. The turns stay short, so that no suspended connection times out. */
const WARM_UP = { rounds: 3, turnMs: 2_000 };
/** Short turns keep the machine's changes of speed out of the ratios. Calls that queue need longer turns. */
const TURN_MS = { oneCaller: 500, manyCallers: 1_000 };
/** The share by which main may be worse than another build. */
const TOLERANCE = 0.1;
const FIGURES = { latency: 'p50 ms', throughput: 'requests/s', cpu: 'CPU µs/request' } as const;

/** Returns the turns of each swarm. Each round starts with another swarm, and every second round is reversed. */
async function runRounds(swarms: readonly BuildSwarm[], scenario: Scenario, rounds: number): Promise<Turn[][]> {
  const sides = [];
  for (const swarm of swarms)
    sides.push({ swarm, callers: await swarm.run(() => scenario(swarm)), turns: [] as Turn[] });
  for (let round = 0; round < WARM_UP.rounds; round++)
    for (const { swarm, callers } of sides) await runTurn(swarm, callers, WARM_UP.turnMs);
  for (let round = 0; round < rounds; round++) {
    const first = Math.floor(round / 2) % sides.length;
    const order = [...sides.slice(first), ...sides.slice(0, first)];
    for (const { swarm, callers, turns } of round % 2 === 0 ? order : order.reverse()) {
      const turnMs = callers.length === 1 ? TURN_MS.oneCaller : TURN_MS.manyCallers;
      turns.push(await runTurn(swarm, callers, turnMs));
    }
  }
  return sides.map(({ turns }) => turns);
}

const ratiosOf = (own: readonly number[], base: readonly number[]): number[] =>
  own.map((value, round) => value / (base[round] ?? NaN));

/** Formats the median of the ratios, and their quartiles. */
function describe(ratios: readonly number[]): string {
  const at = (share: number): string => quantile(ratios, share).toFixed(2);
  return `${at(0.5)} (${at(0.25)} to ${at(0.75)})`;
}

/** Compares the mean of main's two swarms with each other build, round by round. */
function rowOf(figure: keyof Turn, others: readonly Build[], turns: readonly Turn[][]): Record<string, unknown> {
  const [first = [], second = [], ...bases] = turns.map((ofSwarm) => ofSwarm.map((turn) => turn[figure]));
  const own = first.map((value, round) => (value + (second[round] ?? NaN)) / 2);
  const columns = others.map(({ name }, index): [string, string] => {
    const ratios = ratiosOf(own, bases[index] ?? []);
    const median = quantile(ratios, 0.5);
    const isMet = figure === 'throughput' ? median >= 1 - TOLERANCE : median <= 1 + TOLERANCE;
    if (!isMet) process.exitCode = 1;
    return [`main / ${name}`, `${describe(ratios)}${isMet ? '' : ' MISSED'}`];
  });
  return {
    main: rounded(quantile(own, 0.5)),
    ...Object.fromEntries(columns),
    'main / main': describe(ratiosOf(first, second)),
  };
}

async function compare(
  engine: EngineName,
  others: readonly Build[],
  scenarios: readonly [string, Scenario][],
  rounds: number,
): Promise<void> {
  const swarms: BuildSwarm[] = [];
  const rows: Record<string, object> = {};
  try {
    for (const build of [...OWN_BUILDS, ...others]) swarms.push(await BuildSwarm.start(build, engine));
    for (const [name, scenario] of scenarios) {
      console.log(`${engine}: measuring ${name}`);
      const turns = await runRounds(swarms, scenario, rounds);
      for (const [figure, unit] of Object.entries(FIGURES))
        rows[`${name}, ${unit}`] = rowOf(figure as keyof Turn, others, turns);
    }
  } finally {
    await Promise.all(swarms.map((swarm) => swarm.stop()));
  }
  console.table(rows);
  console.log(`Medians of ${rounds} rounds, with their quartiles, on Node.js ${process.versions.node}.`);
}

/**
 * Runs each scenario on all builds in turns. The exit code is 1 if main is worse than a build beyond the tolerance.
 * Each build runs its own `concordat up` without guards, and is suspended during the others' turns. This checkout,
 * main, runs two swarms, whose ratio shows the noise. CPU time includes members and clients, but not the broker. A run
 * takes about 3 minutes for each swarm. With seven rounds, equal builds can differ by 40%, so repeat a noisy scenario with more rounds.
 */
export async function main(names = 'all', rounds = '11', engines = 'pbft', builds?: string): Promise<void> {
  const known = Object.keys(SCENARIOS);
  const chosen = names === 'all' ? known : names.split(',');
  const unknown = chosen.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`there is no scenario "${unknown}". Pass all, or some of ${known.join(',')}.`);
  if (!/^[1-9]\d*$/.test(rounds))
    throw new Error(`the number of rounds is "${rounds}". Pass a whole number of at least 1.`);
  const scenarios = Object.entries(SCENARIOS).filter(([name]) => chosen.includes(name));
  for (const engine of enginesOf(engines)) await compare(engine, buildsOf(builds), scenarios, Number(rounds));
}
