import { belongsTo, electorateFor, type Policy, tally, type Ticket } from '@concordat/shared-state';
import { hasCode } from '../state/state-error';
import type { CallOptions } from '../state/types';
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
 * Returns true if a waiting ticket of this client should be requested again under the `current` policy. Members accept
 * a vote only from an approver of both the ticket's and the current policy. A ticket that has votes is kept as long as
 * the remaining approvers can grant it.
 */
export async function hasReplacedApprovers(
  tickets: LoopClient,
  ticket: Ticket,
  current: Policy | undefined,
  options: CallOptions,
): Promise<boolean> {
  const { policy: name, policy_version: version, waiting_for: awaited, requester, votes } = ticket;
  if (current === undefined || requester !== (tickets.id ?? '')) return false;
  if (current.name === name && current.version <= version) return false;
  // An approver cannot vote after receiving a key that has requested the ticket or voted on it.
  const used = [requester, ...votes.flatMap(({ voter, key = voter }) => [voter, key])];
  const voters = current.approvers.filter((each) => !used.some((id) => belongsTo(each, id))).map(({ id }) => id);
  const remaining = awaited.filter((id) => voters.includes(id));
  if (remaining.length === awaited.length) return false;
  if (votes.length === 0 && voters.length > remaining.length) return true;
  const recorded = await tickets.policy(name, { ...options, version });
  return tally(electorateFor(recorded, ticket.cost_max), votes, remaining) === 'refused';
}
