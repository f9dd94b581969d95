import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import type { Report } from '../schedules/report';
import { runSearch, SEARCHES, searchWith } from './searches';
import { SeedLog } from './seed-log';
import { findSeededSuites, JEST } from './seeded-suites';

/** The input of `npm run soak`. */
export interface SoakPlan {
  /** The root of the checkout, which must be built. */
  readonly root: string;
  readonly logFile: string;
  /** The time of all searches together. */
  readonly minutes: number;
  /** Options of `concordat lab simulate`. If there are any, one search with them is the whole run. */
  readonly options: readonly string[];
}

const SIMULATE = ['dist/apps/cli/main.cjs', 'lab', 'simulate', '--json'];
const SCHEDULE_SEED_MAX = 2 ** 40;
const SUITE_SEED_MAX = 2 ** 31 - 1;

/** The suites that `.ci/full` runs in a smaller size. */
const LARGER_SUITES = {
  'libs/testing/simulator/src/twins/twins.full.spec.ts': { TWINS_STRIDE: '1' },
  'e2e/src/attacks.spec.ts': { ATTACKED_NODES: '7' },
};

function failureOf({ violations, canary }: Report): string {
  const [first] = violations;
  if (first === undefined) return `the checkers did not detect the planted defect: ${canary?.unseen.join(', ') ?? ''}`;
  const replays = violations.map(({ replay, rule, text }) => `${rule}: ${text}\nTo replay it, run: ${replay}`);
  return [(first.shrunk ?? first).report, ...replays].join('\n\n');
}

function simulate(log: SeedLog, options: readonly string[], count: number): Report {
  const seeds = ['--seed', String(randomInt(SCHEDULE_SEED_MAX)), '--count', String(count)];
  const { hasPassed, output } = log.run({ args: [...SIMULATE, ...options, ...seeds] }, 'pipe');
  if (output === '') throw new Error('the simulator printed no report');
  const report = JSON.parse(output) as Report;
  if (!hasPassed) throw new Error(failureOf(report));
  return report;
}

function runSuite(log: SeedLog, spec: string, variables: Readonly<Record<string, string>>): void {
  const { hasPassed } = log.run({ args: [JEST, '--runInBand', '--runTestsByPath', spec], variables }, 'inherit');
  if (!hasPassed) throw new Error(`${spec} failed`);
}

/** Runs the searches, and then the suites. Throws at the first failure. */
export function soak({ root, logFile, minutes, options }: SoakPlan, say: (line: string) => void): void {
  const log = new SeedLog(root, logFile);
  for (const search of options.length > 0 ? [searchWith(options)] : SEARCHES) {
    say(`== ${search.name}`);
    const endMs = performance.now() + minutes * search.share * 60_000;
    const count = search.schedulesPerCore * availableParallelism();
    const schedules = runSearch(
      search,
      (each) => simulate(log, each, count),
      () => performance.now() >= endMs,
    );
    say(`${schedules} schedules passed`);
  }
  if (options.length > 0) return;
  const seed = String(randomInt(SUITE_SEED_MAX));
  const seeded = findSeededSuites(root).map((spec) => [spec, { CONCORDAT_SEED: seed }] as const);
  for (const [spec, variables] of [...seeded, ...Object.entries(LARGER_SUITES)]) {
    say(`== ${spec}`);
    runSuite(log, spec, variables);
  }
}
