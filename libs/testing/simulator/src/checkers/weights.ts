import { hadFeature, type Committee, type MemberIndex, type View } from '@concordat/protocol';

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, number) => sum + number, 0);

/** The number of consecutive views that one leader gets. */
const VIEWS_IN_A_ROW = { pbft: 1, hotstuff: 2 } as const;
const LONG_TERM_VIEWS = 4_096;

const hasLongTerms = ({ table }: Committee): boolean => table.engine === 'hotstuff' && hadFeature(table, 'longTerms');

/** Returns the view that a timeout certificate starts, computed independently of the members' code. */
export const viewAfterTimeout = (committee: Committee, view: View): number =>
  hasLongTerms(committee) ? view - (view % LONG_TERM_VIEWS) + LONG_TERM_VIEWS : view + 1;

/**
 * Returns the leader of a view. For round-robin election, it is computed independently of the members' code: the
 * non-isolated members take turns in table order.
 */
export function leaderOf(committee: Committee, view: View): MemberIndex {
  const { engine, members, leaderElection } = committee.table;
  if (leaderElection !== 'round-robin') return committee.leaderOf(view);
  const able = committee.indexesInOrder.filter((index) => members[index]?.isolated === false);
  const inARow = hasLongTerms(committee) ? LONG_TERM_VIEWS : VIEWS_IN_A_ROW[engine];
  return able[Math.floor(view / inARow) % able.length] ?? (0 as MemberIndex);
}

/**
 * Returns the reason why the signers are not a quorum, or undefined if they are a quorum. An isolated member's
 * signature adds no weight, but its weight still counts towards the total.
 */
export function tooLight({ table: { members, f } }: Committee, signers: Iterable<MemberIndex>): string | undefined {
  let weight = 0;
  for (const signer of new Set(signers)) weight += members[signer]?.isolated === false ? members[signer].weight : 0;
  const weights = members.map((member) => member.weight);
  const whole = sumOf(weights);
  const heaviest = sumOf(weights.sort((a, b) => b - a).slice(0, f));
  return 2 * weight > whole + heaviest
    ? undefined
    : `it weighs ${String(weight)} of ${String(whole)}, and any ${String(f)} up to ${String(heaviest)}`;
}
