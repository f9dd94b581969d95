import {
  canBeGranted,
  electorateFor,
  type Policy,
  possibleVoters,
  suffice,
  type Ticket,
} from '@concordat/shared-state';
import { hasCode } from '../state/state-error';
import type { CallOptions } from '../state/types';
import type { Voters } from '../tickets/ticket-feeds';
import type { LoopClient } from './loop-client';

/** Reads the policy that now governs a ticket's kind, if there is one. */
export async function currentPolicy(
  tickets: LoopClient,
  { policy: name, kind }: Ticket,
  options: CallOptions,
): Promise<Policy | undefined> {
  const governs = ({ kinds }: Policy): boolean => kinds.includes(kind);
  const policy = await tickets.policy(name, options).catch((thrown: unknown) => {
    // A policy is hidden from a restricted client that it no longer lists.
    if (hasCode(thrown, 'NO_POLICY')) return undefined;
    throw thrown;
  });
  return policy !== undefined && governs(policy) ? policy : (await tickets.policies(options)).find(governs);
}

/**
 * What can become of a ticket. It is `replaced` if this client should request it again under the current policy, and
 * `stranded` if it cannot get enough votes until the operators or a party act.
 */
export type Outlook = 'open' | 'replaced' | 'stranded';

/**
 * Judges a waiting ticket. Members accept a vote only from an approver of both the ticket's and the current policy. A
 * ticket that has votes is kept as long as the remaining approvers can grant it.
 */
export async function outlookWith(
  tickets: LoopClient,
  ticket: Ticket,
  { policy: current, unusable }: Voters,
  options: CallOptions,
): Promise<Outlook> {
  const { policy: name, policy_version: version, waiting_for: awaited, requester, votes } = ticket;
  if (current === undefined || (current.name === name && current.version < version)) return 'open';
  const isChanged = current.name !== name || current.version > version;
  const mayReplace = isChanged && requester === (tickets.id ?? '');
  const voters = possibleVoters(current, [], ticket);
  const remaining = awaited.filter((id) => voters.includes(id));
  const isComplete = remaining.length === awaited.length;
  if (isComplete && unusable.length === 0) return 'open';
  if (mayReplace && !isComplete && votes.length === 0 && voters.length > remaining.length) return 'replaced';
  const recorded = isChanged ? await tickets.policy(name, { ...options, version }) : current;
  if (canBeGranted(ticket, recorded, current, unusable)) return 'open';
  if (!mayReplace) return 'stranded';
  const ofNewTicket = possibleVoters(current, unusable, { requester, votes: [] });
  const isNewBetter = suffice(electorateFor(current, ticket.cost_max), ofNewTicket);
  return isNewBetter || !canBeGranted(ticket, recorded, current, []) ? 'replaced' : 'stranded';
}

/** Like `outlookWith`, for a ticket in any state, and with the voters as they are now. */
export async function outlookOf(tickets: LoopClient, ticket: Ticket, options: CallOptions): Promise<Outlook> {
  if (ticket.state !== 'asked' || ticket.partial !== undefined) return 'open';
  const policy = await currentPolicy(tickets, ticket, options);
  const voters = { policy, ...(await tickets.loopParts.keysOf(policy, options)) };
  const outlook = await outlookWith(tickets, ticket, voters, options);
  // An approver may have voted just before her key was revoked.
  return outlook === 'stranded' && (await tickets.get(ticket.id, options)).revision > ticket.revision
    ? 'open'
    : outlook;
}
