import { isDeepStrictEqual } from 'node:util';
import type { Ticket } from '@concordat/shared-state';
import { hasCode } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { actionDigest, argumentsText, type SwarmTickets } from '../tickets/swarm-tickets';
import type { TicketAction } from '../tickets/types';
import type { ActionCall } from './action-call';
import { listShared } from './shared-lists';
import { isRejected, isUnfinished, isUnused } from './ticket-states';

/** The number of a kind's latest tickets among which a call looks for equal actions that are not running. */
export const LATEST_MAX = 100;
/** The most by which surroundings can change the size of arguments. Larger differences save a download. */
const SURROUNDINGS_BYTES_MAX = 4096;

/** Returns the key that a protected function uses by default. */
export const defaultKey = (action: TicketAction): string => `call/${actionDigest(action)}`;

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns true if `wider` differs only by additional fields, as after a deployment that adds an optional parameter. */
function extendsValue(wider: unknown, value: unknown): boolean {
  if (!isRecord(wider) || !isRecord(value) || Object.keys(value).length === 0) return isDeepStrictEqual(wider, value);
  return Object.entries(value).every(([name, each]) => Object.hasOwn(wider, name) && extendsValue(wider[name], each));
}

async function candidates(
  tickets: SwarmTickets,
  { request, keyedBy }: ActionCall,
  options: CallOptions,
  withLatest: boolean,
): Promise<readonly Ticket[]> {
  const { kind } = request;
  if (keyedBy === 'user') {
    const [byDefault, unsure] = await Promise.all([
      tickets.find(kind, defaultKey(request), options),
      withLatest ? listShared(tickets, { kind, state: 'unsure' }, options) : [],
    ]);
    return byDefault === null ? unsure : [...unsure, byDefault];
  }
  // The reads follow the order of the states, so a ticket that changes its state between them is not missed.
  return [
    ...(await listShared(tickets, { kind, state: 'started' }, options)),
    ...(await listShared(tickets, { kind, state: 'unsure' }, options)),
    ...(withLatest ? await listShared(tickets, { kind, limit: LATEST_MAX }, options) : []),
  ];
}

/**
 * Reads the tickets of equal actions that have run or may still run, newest first: all that are started or unsure, and
 * with `withLatest` those among the kind's latest tickets. For a key that the user chose, it reads only the unsure
 * tickets and that of the default key.
 */
export async function equalTickets(
  tickets: SwarmTickets,
  call: ActionCall,
  options: CallOptions,
  withLatest = true,
): Promise<Ticket[]> {
  const { request, comparable } = call;
  const digest = actionDigest(request);
  const text = argumentsText(request.arguments);
  const parse = (json: string): unknown => (comparable ?? ((args) => args))(JSON.parse(json));
  const own = parse(text);

  async function largeArguments(ticket: Ticket): Promise<string | null> {
    const difference = Math.abs((ticket.arguments_bytes ?? Infinity) - Buffer.byteLength(text));
    if (difference > SURROUNDINGS_BYTES_MAX || !isUnfinished(ticket)) return null;
    return tickets.argumentsOf(ticket, options).catch((thrown: unknown) => {
      if (hasCode(thrown, 'ARGUMENTS_DROPPED')) return null;
      throw thrown;
    });
  }

  async function isEqual(ticket: Ticket): Promise<boolean> {
    if (isUnused(ticket) || isRejected(ticket) || ticket.resource !== (request.resource ?? '')) return false;
    if (ticket.digest === digest) return true;
    // A remark about a public ticket would reveal private arguments.
    const json = request.salt === undefined ? (ticket.arguments ?? (await largeArguments(ticket))) : null;
    if (json === null) return false;
    const other = parse(json);
    return extendsValue(own, other) || extendsValue(other, own);
  }

  const byId = new Map((await candidates(tickets, call, options, withLatest)).map((ticket) => [ticket.id, ticket]));
  const equal: Ticket[] = [];
  for (const ticket of byId.values()) if (await isEqual(ticket)) equal.push(ticket);
  return equal.sort((a, b) => b.id - a.id);
}
