import type { EngineName } from '@concordat/protocol';
import {
  COUNTED_FAULTS,
  FaultCoverage,
  isMixed,
  STEPS_OF,
  whyImpossible,
  WORKLOADS,
  workloadsOf,
  type CanaryResult,
  type Clients,
  type ProtocolStep,
  type ScheduleResult,
  type StateSwept,
  type SweepFailure,
  type SweepFigures,
  type SweepResult,
  type WorkloadCounts,
} from '@concordat/simulator';
import { renderFields, renderTable } from '@concordat/tooling';

/** A schedule that violated a rule, in the JSON report. */
interface ViolationEntry {
  readonly seed: number;
  readonly rule: string;
  readonly member: number;
  readonly at_ms: number;
  readonly text: string;
  readonly trace_hash: string;
  readonly report: string;
  /** The command that runs this schedule again. */
  readonly replay: string;
  /** The smallest schedule found that violates the same rule. Only set for the first violation. */
  readonly shrunk?: { readonly options: ScheduleResult['options']; readonly report: string };
}

/** What `concordat lab simulate --json` prints. The counts of a workload are only present with its flag. */
export interface SimulateReport extends Partial<WorkloadCounts<'field'>> {
  readonly protocol: EngineName;
  readonly first_seed: number;
  readonly schedules: number;
  readonly seconds: number;
  readonly per_second: number;
  readonly jobs: number;
  readonly trace_hash: string;
  /** Averages per schedule. */
  readonly mean: Readonly<Record<string, number>>;
  readonly profiles: SweepResult['profiles'];
  /** The number of schedules that used real hashes and signatures. */
  readonly real_signatures: number;
  /** Only present if several workloads write. For each interaction, the number of schedules that reached it. */
  readonly mixed?: SweepResult['mixed'];
  readonly canary: CanaryResult | null;
  /** How often each fault was injected at each protocol step. Impossible combinations are omitted. */
  readonly coverage: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** Combinations of fault and step that are possible but never occurred. */
  readonly uncovered: readonly string[];
  /** Combinations of fault and step that occurred although they are listed as impossible. */
  readonly surprising: readonly string[];
  readonly violations: readonly ViolationEntry[];
}

/** The inputs of a simulation report. */
export interface SimulateOutcome {
  readonly engine: EngineName;
  readonly clients?: Clients;
  readonly firstSeed: number;
  readonly swept: SweepResult;
  readonly elapsedMs: number;
  readonly jobs: number;
  readonly canary: CanaryResult | undefined;
  readonly shrunk: ScheduleResult | undefined;
}

const rounded = (value: number, digits: number): number => Number(value.toFixed(digits));

/** The figures that are averaged per schedule. */
const AVERAGED = [
  'events',
  'messages',
  'sequences',
  'decided',
  'views',
  'faults',
  'liars',
  'accused',
  'epochs',
  'takeovers',
  'rescued',
] as const;

const meansOf = (figures: SweepFigures): Record<string, number> =>
  Object.fromEntries(AVERAGED.map((name) => [name, rounded(figures[name] / Math.max(1, figures.schedules), 2)]));

function violationOf(
  failure: SweepFailure,
  flags: readonly string[],
  shrunk: ScheduleResult | undefined,
): ViolationEntry {
  const { seed, rule, member, atMs, text, traceHash, report } = failure;
  const replay = `concordat lab simulate ${flags.join(' ')} --seed ${seed}`;
  const entry = { seed, rule, member, at_ms: rounded(atMs, 2), text, trace_hash: traceHash, report, replay };
  if (shrunk?.seed !== seed) return entry;
  return { ...entry, shrunk: { options: shrunk.options, report: shrunk.report } };
}

/** Builds the report of a simulation run. */
export function reportOf({
  engine,
  clients = {},
  firstSeed,
  swept,
  elapsedMs,
  jobs,
  canary,
  shrunk,
}: SimulateOutcome): SimulateReport {
  const coverage = new FaultCoverage(swept.coverage);
  const workloads = workloadsOf(clients);
  const flags = ['--engine', engine, ...workloads.map(({ flag }) => flag)];
  const seconds = elapsedMs / 1000;
  const steps: readonly ProtocolStep[] = STEPS_OF[engine];
  const faults = COUNTED_FAULTS.filter((fault) =>
    steps.some((step) => whyImpossible(fault, step, engine) === undefined),
  );
  return {
    protocol: engine,
    first_seed: firstSeed,
    schedules: swept.figures.schedules,
    seconds: rounded(seconds, 2),
    per_second: rounded(swept.figures.schedules / Math.max(seconds, 1e-3), 1),
    jobs,
    trace_hash: swept.traceHash,
    mean: meansOf(swept.figures),
    profiles: swept.profiles,
    real_signatures: swept.figures.real,
    ...Object.fromEntries(workloads.map(({ field, name }) => [field, swept[name]])),
    ...(isMixed(clients) && { mixed: swept.mixed }),
    canary: canary ?? null,
    coverage: Object.fromEntries(
      faults.map((fault) => [
        fault,
        Object.fromEntries(
          steps
            .filter((step) => whyImpossible(fault, step, engine) === undefined)
            .map((step) => [step, coverage.hits(fault, step)]),
        ),
      ]),
    ),
    uncovered: coverage.missing(engine),
    surprising: coverage.surprising(engine),
    violations: swept.failures.map((failure) => violationOf(failure, flags, shrunk)),
  };
}

/** Returns true if no rule was violated and the checkers detected the deliberately planted defect (the canary). */
export const holds = ({ violations, canary }: SimulateReport): boolean =>
  violations.length === 0 && (canary === null || canary.unseen.length === 0);

/** Formats the report as text. */
export function describeSimulation(report: SimulateReport): string {
  const { mean, canary, violations } = report;
  const fields = renderFields([
    ['protocol', report.protocol],
    ['schedules', `${report.schedules} from seed ${report.first_seed}`],
    ['speed', `${report.per_second} schedules per second, with ${report.jobs} in parallel`],
    ['per schedule', `${mean['sequences']} sequences, ${mean['views']} view changes, ${mean['faults']} faults`],
    ['shared state', report.shared_state && stateText(report.shared_state)],
    ['schedules with real signatures', report.real_signatures],
    ['trace hash', report.trace_hash],
    ['canary', canary === null ? undefined : canaryText(canary)],
    ['violations', violations.length],
  ]);
  const matrix = report.schedules > 1 ? `${coverageTable(report)}\n` : '';
  const tables = WORKLOADS.map(({ field, unit }) => reachTable(field.replaceAll('_', ' '), report[field], unit));
  const reach = tables.join('') + reachTable('mixed', report.mixed, 'schedules');
  return `${matrix}${reach}${fields}${violations.map(violationText).join('')}`;
}

const reachTable = (title: string, counts: object | undefined, unit: string): string =>
  counts ? `${renderTable([title, unit], Object.entries(counts))}\n` : '';

const stateText = ({ answered, unknown, holds, expired, paged, crossed }: StateSwept): string =>
  `${answered} operations answered, ${unknown} unanswered, ${holds} lock acquisitions; a lease expired in ${expired} schedules, a state was transferred in ${paged}, and an epoch ended in ${crossed}`;

const canaryText = ({ schedules, unseen }: CanaryResult): string =>
  unseen.length === 0
    ? `the planted defect was detected within ${schedules} schedules`
    : `UNSEEN: ${unseen.join(', ')}`;

function coverageTable({ protocol, coverage }: SimulateReport): string {
  const steps: readonly ProtocolStep[] = STEPS_OF[protocol];
  return renderTable(
    ['fault', ...steps],
    Object.entries(coverage).map(([fault, hits]) => [fault, ...steps.map((step) => hits[step] ?? '-')]),
  );
}

function violationText({ report, shrunk, replay }: ViolationEntry): string {
  const smallest = shrunk ? `\n\nSHRUNK to the smallest schedule that still violates the rule:\n${shrunk.report}` : '';
  return `\n\n${report}${smallest}\n\nTo replay this violation, run: ${replay}`;
}
