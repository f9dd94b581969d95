import { commitAgrees, lockAgrees, voteAgrees } from './hotstuff-cases';
import { engineAgrees, evidenceAgrees } from './new-view-cases';

/** A TypeScript rule that a Promela rule must match. */
export interface Rule {
  /** The Promela rule prints `case KIND RESULT INPUT...` each time it runs. */
  readonly kind: string;
  readonly agrees: (result: number, input: readonly number[]) => boolean;
  /** A mutant of this rule, from tools/mutants/table, that the comparison must detect. */
  readonly mutant: string;
}

export const RULES = {
  planNewView: { kind: 'new-view', agrees: engineAgrees, mutant: 'votes-by-lowest-view' },
  hasRequiredEntries: { kind: 'new-view', agrees: evidenceAgrees, mutant: 'judge-ignores-votes' },
  'Safety.certified': { kind: 'lock', agrees: lockAgrees, mutant: 'linear-locks-too-late' },
  'Safety.refusalOf': { kind: 'vote', agrees: voteAgrees, mutant: 'linear-lock-ignored' },
  'BlockTree.decidedBy': { kind: 'commit', agrees: commitAgrees, mutant: 'linear-views-between' },
} as const satisfies Record<string, Rule>;

export type RuleName = keyof typeof RULES;

export interface Comparison {
  readonly compared: number;
  /** The first case in which the rule's result differs from the model's. */
  readonly difference?: string;
}

/** Runs a rule on the model's cases, up to the first difference. Throws an Error if the model printed no such case. */
export function compare({ kind, agrees }: Rule, cases: Iterable<string>): Comparison {
  const prefix = `case ${kind} `;
  let compared = 0;
  for (const line of cases) {
    if (!line.startsWith(prefix)) continue;
    compared++;
    const [result = NaN, ...input] = line.slice(prefix.length).split(' ').map(Number);
    if (!agrees(result, input)) return { compared, difference: line };
  }
  if (compared === 0) throw new Error(`the model printed no line that starts with "${prefix}"`);
  return { compared };
}

/** Returns true if two searches met the same new-view cases, apart from the order of the three honest members. */
export function haveSameNewViews(first: Iterable<string>, second: Iterable<string>): boolean {
  const sorted = (line: string): string => {
    const words = line.split(' ');
    return [...words.slice(0, 3), ...words.slice(3, 6).sort(), ...words.slice(6)].join(' ');
  };
  const textOf = (cases: Iterable<string>): string => [...new Set(Array.from(cases, sorted))].sort().join('\n');
  return textOf(first) === textOf(second);
}
