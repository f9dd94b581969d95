import { callerIdOf } from '@concordat/shared-state';
import type { CallOptions } from '../state/types';
import { TIMEOUT_MS, timerMs, unlessAborted } from '../swarm/waiting';
import { ActionMarkers, type EarlierRun } from '../tickets/action-markers';
import { checkSameRun } from '../tickets/earlier-result';
import { keysOf, type MarkedAction, parseMarker } from '../tickets/marker-format';
import { StoreAccess } from '../tickets/store-access';
import { actionDigest } from '../tickets/action-digest';
import type { SwarmTickets } from '../tickets/swarm-tickets';
import type { TicketStore } from '../tickets/ticket-store';
import type { ActionCall } from './action-call';
import { hasRun, isUnfinished, isUnstarted, withdraw } from './ticket-states';

function markedAction({ request, caller }: ActionCall): MarkedAction {
  const { kind, key, resource = '' } = request;
  return { kind, key, resource, digest: actionDigest(request), callerId: caller?.id };
}

const markersOf = (tickets: SwarmTickets, store: TicketStore, options: CallOptions): ActionMarkers<undefined> =>
  new ActionMarkers(tickets, new StoreAccess(store, tickets.originId ?? '', undefined, options));

/**
 * Returns the id of the last ticket that the store has begun under the call's key, unless that is known to have had no
 * effect. Returns 0 if the marker is damaged.
 */
export async function lastBegunId(
  tickets: SwarmTickets,
  call: ActionCall,
  store: TicketStore,
  options: CallOptions,
): Promise<number | undefined> {
  const markers = markersOf(tickets, store, options);
  const last = await markers.last(markedAction(call));
  if (last === undefined || (await markers.end(last)) === 'no_effect') return undefined;
  return parseMarker(last.text)?.id ?? 0;
}

/**
 * Returns the run of the call's action that the store knows better than the swarm, so that the call asks for no vote. Throws `KEY_REUSED`
 * if that run was another action.
 */
export async function rememberedRun(
  tickets: SwarmTickets,
  call: ActionCall,
  store: TicketStore | undefined,
  options: CallOptions,
): Promise<EarlierRun | undefined> {
  if (store === undefined || call.reuse === true) return undefined;
  const action = markedAction(call);
  // The store checks again before the effect, so its outage need not delay the request.
  const reading = markersOf(tickets, store, { timeoutMs: 1 }).last(action);
  const limit = AbortSignal.timeout(timerMs(options.timeoutMs ?? TIMEOUT_MS));
  const last = await unlessAborted(reading, limit).catch(() => undefined);
  if (last === undefined) return undefined;
  const markedId = parseMarker(last.text)?.id;
  const keys = [...new Set([action.key, ...keysOf(action)])];
  const found = await Promise.all(keys.map((key) => tickets.find(action.kind, key, options)));
  const current = found.find((ticket) => ticket?.id === markedId) ?? found[0] ?? null;
  // The marker says more about its own run than a partial ticket does.
  const isMarked = current?.partial !== undefined && hasRun(current) && current.id === markedId;
  if (current !== null && !isMarked && (hasRun(current) || isUnfinished(current))) return undefined;
  const earlier = await markersOf(tickets, store, options).earlierRun(action, last);
  if (earlier === undefined || earlier.ticket.partial === undefined) return undefined;
  // The arguments may differ only in generated values, which the key of a shrunk ticket can show.
  if (isMarked && current.partial === 'shrunk' && !earlier.isSame) return undefined;
  if (current !== null && isUnstarted(current) && current.requester === tickets.id)
    if (callerIdOf(current) === action.callerId && current.digest === action.digest)
      await withdraw(tickets, current, `the store has run its key under ticket ${earlier.ticket.id}`, options);
  checkSameRun(earlier);
  return earlier;
}
