/** The properties and reachability goals, by their names in the Promela files. */
export type Property =
  | 'agreement'
  | 'survival'
  | 'oneBlockPerView'
  | 'noFastDecision'
  | 'noSlowDecision'
  | 'noRecoveredDecision'
  | 'noDecisionAfterFork';

/** The end of a search. Only `verified` means that every reachable state was visited without an error. */
export type Outcome = 'verified' | `violates ${string}` | 'depth limit' | 'memory limit' | 'error';

export interface Verdict {
  readonly outcome: Outcome;
  readonly states: number;
  readonly depth: number;
}

/**
 * Reads the report of Spin's verifier. The verifier exits with 0 after a violation too, and prints `errors: 0` after a
 * search that a limit has cut short.
 */
export function readVerdict(report: string, exitCode: number | null): Verdict {
  return {
    outcome: exitCode === 0 ? outcomeOf(report) : 'error',
    states: Number(/(\S+) states, stored/.exec(report)?.[1] ?? 0),
    depth: Number(/depth reached (\d+)/.exec(report)?.[1] ?? 0),
  };
}

function outcomeOf(report: string): Outcome {
  if (/max search depth too small|depth limit reached/.test(report)) return 'depth limit';
  if (/reached -DMEMLIM bound|out of memory/.test(report)) return 'memory limit';
  // Bitstate hashing and hash compaction, which can miss states, have other headings.
  if (!/^Full statespace search/m.test(report) || !/assertion violations\s+\+/.test(report)) return 'error';
  const violated = /assertion violated (\w+) \(at depth/.exec(report)?.[1];
  if (violated !== undefined) return `violates ${violated}`;
  return /errors: 0$/m.test(report) && !report.includes('Search not completed') ? 'verified' : 'error';
}
