import { electorateFor, type Policy, tally, type Ticket } from '@concordat/shared-state';

/** What the page says beside Reject. */
export const REJECTIONS = {
  final: 'If you reject, the request ends. Others cannot approve it.',
  open: 'If you reject, others can still approve this request.',
  blocked: 'If you reject, the request stays open. Others cannot approve it now, because too few still have access.',
} as const;

export type Rejection = keyof typeof REJECTIONS;

/** Returns what an approver's rejection would do. Members also wait for approvers who can no longer vote. */
export function rejectionOf(
  ticket: Ticket,
  recorded: Policy,
  approver: string | undefined,
  canVote: (approver: string) => boolean,
): Rejection {
  const electorate = electorateFor(recorded, ticket.cost_max);
  const others = ticket.waiting_for.filter((id) => id !== approver);
  if (tally(electorate, ticket.votes, others) === 'refused') return 'final';
  return tally(electorate, ticket.votes, others.filter(canVote)) === 'refused' ? 'blocked' : 'open';
}
