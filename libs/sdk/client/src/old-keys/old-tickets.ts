import { type ProtocolFeature, hadFeature } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import type { ActionCall } from '../actions/action-call';
import { listShared } from '../actions/shared-reads';
import type { CallOptions } from '../state/types';
import type { SwarmTickets } from '../tickets/swarm-tickets';

// A swarm keeps the tickets of its earlier protocols, whose clients derived other keys. A call that misses such a ticket
// runs its action twice. No migration can rename the tickets, because a key is a hash of its caller's inputs and secrets.
// This directory finds them. Its derivations must never change (Spec §20.1), and no other client code may depend on the
// founding protocol.

/** The number of a kind's latest tickets among which a call looks for those of earlier protocols. */
export const LATEST_MAX = 100;

/** Returns true if the swarm may have tickets that were requested under a protocol without the feature. */
export const mayHaveTicketsBefore = (tickets: SwarmTickets, feature: ProtocolFeature): boolean =>
  !hadFeature(tickets.loopParts.firstProtocol, feature);

export const latestTickets = (tickets: SwarmTickets, kind: string, options: CallOptions): Promise<readonly Ticket[]> =>
  listShared(tickets, { kind, limit: LATEST_MAX }, options);

/**
 * Returns the tickets among which the members' search for equal actions may have missed a run. `isIndexed` is false
 * until the members have indexed the tickets that ended before protocol 5.
 */
export async function unsearchedTickets(
  tickets: SwarmTickets,
  { request, checksRunsBefore: feature }: ActionCall,
  isIndexed: boolean,
  options: CallOptions,
): Promise<readonly Ticket[]> {
  const hasOlderRuns = !isIndexed || (feature !== undefined && mayHaveTicketsBefore(tickets, feature));
  return hasOlderRuns ? latestTickets(tickets, request.kind, options) : [];
}
