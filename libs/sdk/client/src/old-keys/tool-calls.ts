import { isDeepStrictEqual } from 'node:util';
import { isRandomId } from '../frameworks/conversation';
import { defaultPaths, without } from '../frameworks/generated-values';
import { internals } from '../frameworks/internals';
import type { ToolCall } from '../frameworks/tool-call';
import type { Ticket } from '../index';
import type { CallOptions } from '../state/types';
import type { SwarmTickets } from '../tickets/swarm-tickets';

// This file is part of the adapters' bundles, so it takes the client's functions from `internals`.
const { hasRun, isUnfinished, isUnstarted, mayHaveTicketsBefore } = internals;

/** Returns true if a ticket that names no caller, as those of version 0.3.0, can only be this call's. */
export const ownsUnmarked = ({ id, conversation, pause }: ToolCall): boolean =>
  !conversation || isRandomId(id) || pause?.ownsUnmarked === true;

/** Before protocol 5, each version of a tool had its own key in a conversation. Only a list finds those keys. */
export const mayHaveVersionKeys = (tickets: SwarmTickets): boolean => mayHaveTicketsBefore(tickets, 'conversationKeys');

/**
 * Returns the ticket that version 0.3.0 requested for a call. Its key includes the generated values, so only a search of
 * the latest tickets finds it. `keyOf` returns the call's key for the digest of an action.
 */
export async function findUnmarked(
  tickets: SwarmTickets,
  { kind, keyOf }: { readonly kind: string; readonly keyOf: (digest: string) => string },
  call: ToolCall,
  options: CallOptions,
): Promise<Ticket | undefined> {
  const { input, generated } = call;
  if (generated === undefined || !ownsUnmarked(call) || !mayHaveTicketsBefore(tickets, 'stableToolKeys'))
    return undefined;
  const paths = defaultPaths(generated);
  const same = (await tickets.list({ kind }, options)).tickets.filter(
    ({ key, digest, arguments: text }) =>
      key === keyOf(digest) && isDeepStrictEqual(without(JSON.parse(text ?? 'null'), paths), without(input, paths)),
  );
  const started = same.find((ticket) => hasRun(ticket) || isUnfinished(ticket));
  return started ?? same.find(({ state }) => state === 'granted') ?? same.find(isUnstarted);
}
