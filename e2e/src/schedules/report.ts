import type { WORKLOADS } from '@concordat/simulator';

type Counts = Readonly<Record<string, number>>;
/** A field of the report that counts the events on a coverage checklist. */
export type EventField = (typeof WORKLOADS)[number]['field'] | 'mixed';

interface Violation {
  readonly replay: string;
  readonly rule: string;
  readonly text: string;
  readonly report: string;
  readonly shrunk?: { readonly report: string };
}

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
  readonly violations: readonly Violation[];
}

/** Returns the events that no schedule of the reports has reached. */
export const unreached = (reports: readonly Report[], field: EventField): string[] =>
  Object.keys(reports[0]![field]!).filter((event) => reports.every((report) => report[field]![event] === 0));

/** Returns the possible pairs of fault and protocol step that occurred in none of the reports. */
export const uncoveredPairs = (reports: readonly Report[]): string[] =>
  reports[0]!.uncovered.filter((pair) => reports.every(({ uncovered }) => uncovered.includes(pair)));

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
