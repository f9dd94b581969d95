import { uncoveredPairs, unreached, unusedFaultsAndSteps, type Report } from '../schedules/report';
import { MIX, SINGLE_WORKLOADS, type WorkloadCase } from '../schedules/workload-cases';

/** A search for violations among simulated schedules with fresh seeds. */
export interface Search {
  readonly name: string;
  /** The options of `concordat lab simulate` for each run of a round. */
  readonly runs: readonly (readonly string[])[];
  /** The number of schedules that one run gives to each core. */
  readonly schedulesPerCore: number;
  /** The search fails if its checklist is incomplete when its time is over and it has run this many schedules. */
  readonly schedulesMax: number;
  /** The search's part of the total time. */
  readonly share: number;
  /** Returns the cases of the coverage checklist that none of the reports has reached. */
  readonly missingIn: (reports: readonly Report[]) => readonly string[];
  /** Whether a fault must not occur at a protocol step that the simulator lists as impossible. */
  readonly checksImpossibleFaults?: true;
}

/** The mix gets half of the time. The single workloads and each engine's plain proposals divide the other half. */
const SMALL_SHARE = 0.5 / (SINGLE_WORKLOADS.length + 2);

const plainSearch = (engine: string, missingIn: Search['missingIn'], schedulesMax: number): Search => ({
  name: `plain proposals with ${engine}`,
  runs: [['--engine', engine]],
  schedulesPerCore: 500,
  schedulesMax,
  share: SMALL_SHARE,
  missingIn,
  checksImpossibleFaults: true,
});

const workloadSearch = ({ field, flags }: WorkloadCase, share: number, schedulesMax: number): Search => ({
  name: field,
  runs: ['pbft', 'hotstuff'].map((engine) => ['--engine', engine, ...flags]),
  schedulesPerCore: 50,
  schedulesMax,
  share,
  missingIn: (reports) => unreached(reports, field),
});

/** The searches of a whole soak run. */
export const SEARCHES: readonly Search[] = [
  plainSearch('pbft', uncoveredPairs, 64_000),
  plainSearch('hotstuff', unusedFaultsAndSteps, 24_000),
  ...SINGLE_WORKLOADS.map((workload) => workloadSearch(workload, SMALL_SHARE, 3_200)),
  workloadSearch(MIX, 0.5, 7_000),
];

/** Returns a search with the user's options, which takes all the time and has no checklist. */
export const searchWith = (options: readonly string[]): Search => ({
  name: options.join(' '),
  runs: [options],
  schedulesPerCore: 100,
  schedulesMax: 0,
  share: 1,
  missingIn: () => [],
});

/**
 * Runs rounds until the time is over. Fresh seeds can miss a rare case by chance, so the search then continues until
 * its checklist is complete.
 *
 * @param simulate runs fresh seeds with the given options, and throws if it finds a violation
 * @returns the number of schedules
 */
export function runSearch(
  search: Search,
  simulate: (options: readonly string[]) => Report,
  isTimeOver: () => boolean,
): number {
  const reports: Report[] = [];
  for (;;) {
    reports.push(...search.runs.map((options) => simulate(options)));
    const impossible = search.checksImpossibleFaults ? reports.flatMap(({ surprising }) => surprising) : [];
    if (impossible.length > 0)
      throw new Error(`${search.name}: these faults occurred, but are listed as impossible: ${impossible.join(', ')}`);
    if (!isTimeOver()) continue;
    const schedules = reports.reduce((sum, report) => sum + report.schedules, 0);
    const missing = search.missingIn(reports);
    if (missing.length === 0) return schedules;
    if (schedules >= search.schedulesMax)
      throw new Error(`${search.name}: ${schedules} schedules did not reach these cases: ${missing.join(', ')}`);
  }
}
