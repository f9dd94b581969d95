import { callerIdOf, type Ticket } from '@concordat/shared-state';
import { hashOf } from './record-check';
import type { Marker } from './ticket-store';

// A store has a numbered marker for each ticket that it began for a kind and key. The last one counts. The marker
// `<name>-end` has that ticket's outcome, and outlasts its record. The Python client has the same format.

/** An action, as a ticket or a call describes it. */
export interface MarkedAction extends Pick<Ticket, 'kind' | 'key' | 'resource' | 'digest'> {
  readonly callerId: string | undefined;
}

/** The content of a marker. `digest`, `executor` and `caller` are shortened. */
export interface MarkedRun {
  readonly id: number;
  readonly digest: string;
  readonly executor: string;
  /** Empty if the ticket is bound to no function. */
  readonly caller: string;
  readonly startedMs: number;
}

const RANDOM_KEY = /^repeat\/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const TOOL_KEY = /^(tool\/[0-9a-f]{64})(\/[0-9a-f]{16})?$/;
/** The digits of an adapter's caller id that name the conversation. */
const CONVERSATION_DIGITS = 12;

export const actionOf = (ticket: Ticket): MarkedAction => ({ ...ticket, callerId: callerIdOf(ticket) });

/** No later call can present the key of a call with `repeat: true`. */
export const needsMarker = ({ key }: Pick<Ticket, 'key'>): boolean => !RANDOM_KEY.test(key);

/** Returns the ticket keys that the action may have had. The first conversation with a tool call gets the shorter one. */
export function keysOf({ key, callerId }: MarkedAction): readonly [string, ...string[]] {
  const shared = TOOL_KEY.exec(key)?.[1];
  if (shared === undefined || callerId === undefined) return [key];
  const ofAnyTool = callerId.slice(0, CONVERSATION_DIGITS).padEnd(callerId.length, '0');
  return [shared, `${shared}/${ofAnyTool}`, `${shared}/${callerId}`];
}

export function markerName(originId: string, action: MarkedAction, version: number): string {
  const [key, own] = keysOf(action);
  const conversation = own === undefined ? '' : (action.callerId ?? '').slice(0, CONVERSATION_DIGITS);
  return `key-${hashOf(24, originId, action.kind, key, conversation)}-${version}`;
}

export const endOf = (name: string, outcome: string): Marker => ({ name: `${name}-end`, text: outcome });

export const shortDigest = ({ digest }: MarkedAction): string => digest.slice(0, 16);
export const shortExecutor = (id: string | null | undefined): string => hashOf(8, id ?? '');
export const shortCaller = (action: MarkedAction): string =>
  keysOf(action).length > 1 ? '' : (action.callerId ?? '').slice(0, 8);

export function markerText(ticket: Ticket): string {
  const action = actionOf(ticket);
  const seconds = Math.ceil((ticket.started_at ?? 0) / 1000);
  return [ticket.id, shortDigest(action), shortExecutor(ticket.executor), seconds, shortCaller(action)]
    .join(' ')
    .trim();
}

/** Returns undefined for a damaged text. */
export function parseMarker(text: string): MarkedRun | undefined {
  const [, id, digest = '', executor = '', seconds, caller = ''] =
    /^(\d+) ([0-9a-f]{16}) ([0-9a-f]{8}) (\d+)(?: ([0-9a-f]{8}))?$/.exec(text) ?? [];
  return id === undefined ? undefined : { id: Number(id), digest, executor, caller, startedMs: Number(seconds) * 1000 };
}
