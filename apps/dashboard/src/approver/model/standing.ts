import { approverWithKey, type Policy, type Ticket, type TicketVote } from '@concordat/shared-state';

/** A passkey's relation to a ticket. */
export interface Standing {
  /** The id under which the passkey's owner appears in the ticket. */
  readonly approver: string | undefined;
  readonly ownVote: TicketVote | undefined;
  readonly isAwaited: boolean;
}

/** The current policies assign keys to approvers, so a new passkey takes over the tickets of a lost one (Spec §18.3). */
export function standingOf(ticket: Ticket, policies: readonly Policy[], passkey: string): Standing {
  const policy = policies.find(({ kinds }) => kinds.includes(ticket.kind));
  const approver = policy && approverWithKey(policy, passkey)?.id;
  const ownVote = ticket.votes.find(({ voter, key = voter }) => voter === approver || key === passkey);
  const isAwaited = ownVote === undefined && ticket.waiting_for.some((id) => id === approver);
  return { approver: ownVote?.voter ?? approver, ownVote, isAwaited };
}

export const isApprover = (policies: readonly Policy[], passkey: string): boolean =>
  policies.some((policy) => approverWithKey(policy, passkey) !== undefined);
