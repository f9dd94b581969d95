import { clientStatus } from '../clients/client-record';
import type { AdmittedClient } from '../clients/types';
import { belongsTo, keysOf } from './approver-keys';
import { electorateFor, suffice, tally } from './tally';
import type { CostTier, Policy, Ticket } from './types';

// Finds the policies and tickets for which too few approvers have a usable key. Execution never depends on this, because
// a new key or a later expiry lets such a ticket continue. `unusable` lists the ids of the keys that members refuse.

/** Returns the ids of the clients that cannot vote. `parties` are the current members, if they are known. */
export const unusableKeys = (
  clients: Iterable<AdmittedClient>,
  time: number,
  parties: readonly string[] | undefined,
): string[] =>
  [...clients]
    .filter(
      (each) => each.role === 'reader' || clientStatus(each, time, parties?.includes(each.party) ?? true) !== 'active',
    )
    .map(({ id }) => id);

/** Returns the ids of the approvers who have a usable key, and none of the keys that have acted on the ticket. */
export function possibleVoters(
  { approvers }: Policy,
  unusable: readonly string[],
  ticket?: Pick<Ticket, 'requester' | 'votes'>,
): string[] {
  const used = ticket ? [ticket.requester, ...ticket.votes.flatMap(({ voter, key = voter }) => [voter, key])] : [];
  return approvers
    .filter((each) => keysOf(each).some((key) => !unusable.includes(key)))
    .filter((each) => !used.some((id) => belongsTo(each, id)))
    .map(({ id }) => id);
}

/** Returns the tiers whose rule cannot be satisfied. The policy's own rule counts as a tier up to Infinity. */
export function unmetRules(policy: Policy, unusable: readonly string[]): CostTier[] {
  if (policy.kinds.length === 0) return [];
  const voters = possibleVoters(policy, unusable);
  const tiers = [...(policy.tiers ?? []), { up_to: Infinity, rule: policy.rule }];
  return tiers.filter(({ rule }) => !suffice({ ...policy, rule }, voters));
}

/** Returns true if a waiting ticket can still get enough votes. Its own policy version is `recorded`. */
export function canBeGranted(ticket: Ticket, recorded: Policy, current: Policy, unusable: readonly string[]): boolean {
  const voters = possibleVoters(current, unusable, ticket).filter((id) => ticket.waiting_for.includes(id));
  return tally(electorateFor(recorded, ticket.cost_max), ticket.votes, voters) !== 'refused';
}
