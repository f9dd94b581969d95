import { countedWeights, PARTS_PER_VOTE } from '@concordat/ballots';
import { canonicalJson, sumOf, utf8Length } from '@concordat/protocol';
import { TICKET_BOUNDS } from './bounds';
import { ruleFor } from './cost-terms';
import type { Policy, TicketVote } from './types';

type Electorate = Pick<Policy, 'approvers' | 'caps' | 'rule'>;

/** Returns the approvers and the rule that decide a ticket with this cost. */
export const electorateFor = (policy: Policy, cost: number): Electorate => ({ ...policy, rule: ruleFor(policy, cost) });

/**
 * Returns true if approval by the approvers in `ids` satisfies the policy's rule. Weights and caps work as in ballots
 * (Spec §9.10). A majority or two thirds is measured against all approvers, including those that have not voted.
 * Otherwise the first vote would decide, because a ticket has no closing time.
 */
export function suffice({ approvers, caps, rule }: Electorate, ids: readonly string[]): boolean {
  if (rule === 'unanimous') return approvers.every(({ id }) => ids.includes(id));
  const counted = countedWeights({ voters: approvers, caps });
  const own = sumOf(counted.filter((_, at) => ids.includes(approvers[at]?.id ?? '')));
  // A combination of two caps can reduce every approver's weight to 0. Without this check, a ticket would then be
  // granted without votes, because 0 is two thirds of 0.
  if (own === 0) return rule === 0;
  if (rule === 'majority') return 2 * own > sumOf(counted);
  return rule === 'two_thirds' ? 3 * own >= 2 * sumOf(counted) : own >= rule * PARTS_PER_VOTE;
}

/** Returns `granted` or `refused` if the outstanding votes can no longer change the outcome, and `asked` otherwise. */
export function tally(
  policy: Electorate,
  votes: readonly TicketVote[],
  waitingFor: readonly string[],
): 'granted' | 'refused' | 'asked' {
  const approving = votes.filter(({ approve }) => approve).map(({ voter }) => voter);
  if (suffice(policy, approving)) return 'granted';
  return suffice(policy, [...approving, ...waitingFor]) ? 'asked' : 'refused';
}

const CUT = '…';
/** The size of a vote's field `key` as JSON. It counts against the share, so that the largest ticket does not grow. */
const KEY_FIELD_BYTES = 52;
const writtenBytes = (text: string): number => utf8Length(canonicalJson(text)) - 2;

/**
 * Truncates a vote's reason to the approver's share of `voteReasonsBytes`. All shares are equal, so no approver can use
 * up another's space, and no vote fails for lack of space.
 */
export function keptReason({ approvers }: Electorate, reason: string, hasKey: boolean): string {
  const share = Math.floor(TICKET_BOUNDS.voteReasonsBytes / approvers.length) - (hasKey ? KEY_FIELD_BYTES : 0);
  if (writtenBytes(reason) <= share) return reason;
  let [kept, bytes] = ['', writtenBytes(CUT)];
  for (const character of reason) {
    bytes += writtenBytes(character);
    if (bytes > share) break;
    kept += character;
  }
  return kept + CUT;
}
