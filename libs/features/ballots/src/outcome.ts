import { sumOf } from '@concordat/protocol';
import type { BallotQuestion } from './question';
import { countedWeights, PARTS_PER_VOTE } from './weights';

/** The choice that counts toward the turnout, but not for or against any option. */
const ABSTAIN = 'abstain';
/** The choices of a yes-or-no question, in order. */
export const MOTION_CHOICES = ['approve', 'reject', ABSTAIN] as const;

/** The totals for one choice. */
export interface ChoiceCount {
  readonly votes: number;
  /** The total weight of the voters that selected the choice, before caps. */
  readonly weight: number;
  /** The total weight after caps, in thousandths of a vote (PARTS_PER_VOTE). */
  readonly counted: number;
}

/** The outcome of a ballot. */
export type BallotOutcome =
  { readonly status: 'approved' | 'rejected' | 'undecided' } | { readonly status: 'chosen'; readonly choice: string };

/** One voter's choice. */
export interface VoterChoice {
  /** The zero-based index of the voter in the electorate. */
  readonly voter: number;
  /** The zero-based index of the selected choice. */
  readonly choice: number;
}

/** Counts the votes of a public (non-secret) ballot per choice. The order of the votes does not matter. */
export function countChoices(question: BallotQuestion, votes: readonly VoterChoice[]): readonly ChoiceCount[] {
  const counted = countedWeights(question);
  return question.choices.map((_, choice) => {
    const own = votes.filter((vote) => vote.choice === choice);
    const sumOf = (amount: (voter: number) => number): number => own.reduce((sum, { voter }) => sum + amount(voter), 0);
    return {
      votes: own.length,
      weight: sumOf((voter) => question.voters[voter]?.weight ?? 1),
      counted: sumOf((voter) => counted[voter] ?? 0),
    };
  });
}

/**
 * Builds the counts of a secret ballot, in which every voter has weight 1. `votes` is the number of votes per choice.
 */
export const countSecretly = (votes: readonly number[]): readonly ChoiceCount[] =>
  votes.map((count) => ({ votes: count, weight: count, counted: PARTS_PER_VOTE * count }));

/**
 * Returns true if the choice with the totals `own` wins under the ballot's rule. At most one choice can win. `options`
 * contains the totals of all choices except `abstain`.
 */
function reaches(question: BallotQuestion, own: ChoiceCount, options: readonly ChoiceCount[]): boolean {
  const { rule, voters, thresholdPercent = 100 } = question;
  const cast = sumOf(options.map(({ counted }) => counted));
  if (rule === undefined) return options.every((other) => other === own || other.counted < own.counted);
  switch (rule) {
    case 'majority':
      return 2 * own.counted > cast;
    case 'two_thirds':
      return 3 * own.counted >= 2 * cast;
    case 'unanimous':
      return own.votes === voters.length;
    case 'weighted':
      return 100 * own.counted >= thresholdPercent * sumOf(countedWeights(question));
  }
}

/**
 * Computes a ballot's outcome from the counts, which are in the order of the question's choices (Spec §9.10). The
 * function is pure, so anyone with the votes can reproduce the outcome.
 *
 * - If the turnout is too low, or all votes are abstentions, the ballot is undecided.
 * - Otherwise, an approve-or-reject question is approved if `approve` wins, and rejected if it does not.
 * - Any other question is undecided unless one choice wins.
 */
export function ballotOutcome(question: BallotQuestion, counts: readonly ChoiceCount[]): BallotOutcome {
  const { choices, turnoutPercent = 0 } = question;
  const options = counts.filter((_, at) => choices[at] !== ABSTAIN);
  const turnout = sumOf(counts.map(({ counted }) => counted));
  const isEnough = 100 * turnout >= turnoutPercent * sumOf(countedWeights(question));
  if (!isEnough || options.every(({ counted }) => counted === 0)) return { status: 'undecided' };
  const winner = choices.find((choice, at) => {
    const own = counts[at];
    return choice !== ABSTAIN && own !== undefined && reaches(question, own, options);
  });
  const isMotion = options.length === 2 && choices.includes('approve') && choices.includes('reject');
  if (isMotion) return { status: winner === 'approve' ? 'approved' : 'rejected' };
  return winner === undefined ? { status: 'undecided' } : { status: 'chosen', choice: winner };
}
