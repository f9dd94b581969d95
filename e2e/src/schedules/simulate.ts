import { execFile } from 'node:child_process';
import { MIXABLE_WORKLOADS, type WORKLOADS } from '@concordat/simulator';
import { CLI } from '../testing/command-line';

type Counts = Readonly<Record<string, number>>;
type EventField = (typeof WORKLOADS)[number]['field'] | 'mixed';

/** The output of `concordat lab simulate --json`. */
export interface Report extends Partial<Record<EventField, Counts>> {
  readonly schedules: number;
  readonly trace_hash: string;
  readonly mean: Counts;
  readonly real_signatures: number;
  readonly canary: { readonly unseen: readonly string[] } | null;
  readonly coverage: Readonly<Record<string, Counts>>;
  readonly uncovered: readonly string[];
  readonly surprising: readonly string[];
  readonly violations: readonly { readonly replay: string; readonly rule: string; readonly text: string }[];
}

/** The options that enable all mixable workloads in one schedule. */
export const MIX: readonly string[] = MIXABLE_WORKLOADS.map(({ flag }) => flag);
/** The timeout of a test that runs thousands of schedules. */
export const SEARCH_TIMEOUT_MS = 7_200_000;
const EXTRA_ROUNDS_MAX = 60;

/** Runs `concordat lab simulate` as a user would. Fails if it finds a violation or misses its planted defect. */
export async function simulate(args: readonly (string | number)[], nodeFlags: readonly string[] = []): Promise<Report> {
  const command = [...nodeFlags, CLI, 'simulate', '--json', ...args.map(String)];
  const { error, stdout } = await new Promise<{ error: Error | null; stdout: string }>((resolve) => {
    execFile(process.execPath, command, { maxBuffer: 2 ** 26 }, (error, stdout) => resolve({ error, stdout }));
  });
  if (stdout === '') throw new Error('the simulator printed no report', { cause: error });
  const report = JSON.parse(stdout) as Report;
  expect(report.violations.map(({ replay, rule, text }) => `${replay}: ${rule}: ${text}`)).toEqual([]);
  expect(report.canary?.unseen ?? []).toEqual([]);
  expect(error).toBeNull();
  return report;
}

/** Runs `count` schedules from the seed `first` on. */
export async function sweep(engine: string, flags: readonly string[], first: number, count: number): Promise<Report> {
  const report = await simulate(['--protocol', engine, ...flags, '--seed', first, '--count', count]);
  expect(report).toMatchObject({ schedules: count, canary: { unseen: [] } });
  return report;
}

/** Runs one process per engine, because each process runs at half speed until its JIT compiler has warmed up. */
export const sweepBothEngines = (flags: readonly string[], pbft: number, hotstuff: number): Promise<Report[]> =>
  Promise.all([
    sweep('pbft', [...flags, '--jobs', '1'], 1, pbft),
    sweep('hotstuff', [...flags, '--jobs', '1'], pbft + 1, hotstuff),
  ]);

/** Returns the events that no schedule of the reports has reached. */
export const unreached = (reports: readonly Report[], field: EventField): string[] =>
  Object.keys(reports[0]![field]!).filter((event) => reports.every((report) => report[field]![event] === 0));

/**
 * Runs the given number of schedules for each engine. Fresh seeds can miss a rare case by chance, so the search then
 * continues in rounds of a quarter of that size until `missingIn` returns nothing.
 *
 * @returns the cases that are still missing after the last round
 */
export async function search(
  counts: Counts,
  flags: readonly string[],
  seed: number,
  missingIn: (reports: readonly Report[]) => readonly string[],
): Promise<readonly string[]> {
  const reports: Report[] = [];
  let first = seed;
  for (let round = 0; round === 0 || (round <= EXTRA_ROUNDS_MAX && missingIn(reports).length > 0); round++)
    for (const [engine, whole] of Object.entries(counts)) {
      const count = round === 0 ? whole : Math.ceil(whole / 4);
      reports.push(await sweep(engine, flags, first, count));
      first += count;
    }
  return missingIn(reports);
}

/** Returns the faults that never occurred, and the protocol steps at which no fault occurred. */
export function unusedFaultsAndSteps(reports: readonly Report[]): string[] {
  const cells = reports.flatMap(({ coverage }) =>
    Object.entries(coverage).flatMap(([fault, steps]) =>
      Object.entries(steps).map(([step, hits]) => ({ names: [`fault ${fault}`, `step ${step}`], hits })),
    ),
  );
  const used = new Set(cells.flatMap(({ names, hits }) => (hits > 0 ? names : [])));
  return [...new Set(cells.flatMap(({ names }) => names))].filter((name) => !used.has(name));
}
