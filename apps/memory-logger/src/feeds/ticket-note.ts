import { type TicketNote } from '@concordat/audit-log';
import { type Change, type Policy, type Ticket } from '@concordat/shared-state';
import { type Draft } from './note-details';

/** Returns the log's summary of a changed ticket, or its record of new terms, from an attested item in the history. */
export function ticketNoteOf(change: Change): TicketNote {
  const { revision, key } = change;
  const value: unknown = JSON.parse('value' in change ? change.value : 'null');
  if (change.kind !== 'ticket')
    return { about: 'terms', revision, name: key.slice(1), terms: value as Record<string, unknown> | null };
  const ticket = value as Ticket;
  const { id, state, kind, digest, policy, requester, executor, cost, fence } = ticket;
  const voters = (approve: boolean): string[] =>
    ticket.votes.filter((vote) => vote.approve === approve).map(({ voter, key = voter }) => key);
  return {
    ...{ about: 'ticket', revision, id, state, kind, digest, policy, policy_version: ticket.policy_version },
    ...{ requester, approved_by: voters(true), rejected_by: voters(false), executor, ended_by: ticket.ended_by },
    ...{ cost_max: ticket.cost_max, cost, fence },
    ...(ticket.settled_early && { settled_early: true }),
  };
}

const recoveredDraft = (change: Change): Draft => ({ change, note: { ...ticketNoteOf(change), recovered: true } });

/** Returns the draft for a ticket that was read from the members' state. */
export function ticketDraft(ticket: Ticket): Draft {
  const { kind, id, revision } = ticket;
  return recoveredDraft({ kind: 'ticket', key: `${kind}/${id}`, revision, value: JSON.stringify(ticket) });
}

/** Returns the draft for a policy that was read from the members' state, which does not have its own revision. */
export const policyDraft = (policy: Policy, revision: number): Draft =>
  recoveredDraft({ kind: 'terms', key: `~policy/${policy.name}`, revision, value: JSON.stringify(policy) });
