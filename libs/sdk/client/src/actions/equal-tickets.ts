import type { Ticket } from '@concordat/shared-state';
import { unsearchedTickets } from '../old-keys/old-tickets';
import type { CallOptions } from '../state/types';
import { actionDigest } from '../tickets/action-digest';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import type { EqualTickets, TicketAction } from '../tickets/types';
import type { ActionCall } from './action-call';
import { equalAmong } from './equal-among';
import { readShared } from './shared-reads';
import { newestFirst } from './ticket-states';
import { acceptedPointers } from './tolerance';

/** Returns the key that a protected function uses by default. */
export const defaultKey = (action: TicketAction): string => `call/${actionDigest(action)}`;

function search(tickets: SwarmTickets, call: ActionCall, options: CallOptions, own?: Ticket): Promise<EqualTickets> {
  const { request, tolerance: { ignored = [], byPosition } = {} } = call;
  const comparison = { ignore: ignored.length === 0 ? undefined : acceptedPointers(ignored), byPosition };
  const read = (subject: TicketAction | Ticket, limits: CallOptions): Promise<EqualTickets> =>
    tickets.equal(subject, { ...limits, ...comparison });
  // Deliberate repeats run side by side. Each would download the tickets of all others, unless they share a read.
  const mayShare = call.keyedBy === 'call' && own?.arguments_bytes === undefined;
  if (own !== undefined && !mayShare) return read(own, options);
  return readShared(tickets, [actionDigest(request), comparison], options, (limits) => read(request, limits));
}

/** Returns the result of the members' search. Before a new ticket, it adds the equal tickets that the search may miss. */
async function searchAndList(
  tickets: SwarmTickets,
  call: ActionCall,
  options: CallOptions,
  own?: Ticket,
): Promise<readonly Ticket[]> {
  const { tickets: found, indexed } = await search(tickets, call, options, own);
  const listed = own === undefined ? await unsearchedTickets(tickets, call, indexed, options) : [];
  return listed.length === 0 ? found : [...found, ...(await equalAmong(listed, tickets, call, options))];
}

/** With keys of their own, users declare that equal calls are different actions. */
async function equalDespiteKey(
  tickets: SwarmTickets,
  call: ActionCall,
  options: CallOptions,
  own?: Ticket,
): Promise<readonly Ticket[]> {
  const { request } = call;
  const key = defaultKey(request);
  const found = own === undefined ? (await search(tickets, call, options)).tickets : [];
  // The result of a search shows the default key's ticket, unless that is partial.
  const showsKeys = own === undefined && found.every((each) => each.partial === undefined);
  const byDefault = showsKeys ? null : await tickets.find(request.kind, key, { ...options, action: request });
  return [
    ...found.filter((each) => each.state === 'unsure' || each.key === key),
    ...(await equalAmong(byDefault === null ? [] : [byDefault], tickets, call, options)),
  ];
}

/**
 * Reads the tickets of equal actions, newest first: all that are started or unsure, and the newest that have run or
 * wait. With `own`, the call's granted ticket, only the first group is certain. For a key that the user chose, it
 * returns only the unsure tickets and that of the default key.
 */
export async function equalTickets(
  tickets: SwarmTickets,
  call: ActionCall,
  options: CallOptions,
  own?: Ticket,
): Promise<Ticket[]> {
  const read = call.keyedBy === 'user' ? equalDespiteKey : searchAndList;
  return newestFirst(await read(tickets, call, options, own)).filter(({ id }) => id !== own?.id);
}
