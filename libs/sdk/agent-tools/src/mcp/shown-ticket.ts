import { type CallOptions, type SwarmTickets, type Ticket } from '@concordat/client';
import { dropOldest } from '@concordat/protocol';
import { ticketWarnings } from '@concordat/shared-state/warnings';
import { withArguments } from '@concordat/tooling';
import { type Answer } from './answer';
import { CONTENT_BYTES_MAX, fittingPart, sizeOf } from './answer-size';

const READINGS_MAX = 1024;

const PARTIAL = {
  shrunk: 'This ticket is old. Only its outcome is kept, and other tools cannot read it.',
  hidden: 'This ticket belongs to another client. You can learn only its state, and other tools cannot read it.',
} as const;

export function warningsOf(ticket: Ticket): Answer {
  const warnings = ticketWarnings(ticket);
  return warnings.length === 0 ? {} : { warnings };
}

/**
 * Returns the ticket fields that a model needs. Immutable fields come first, so that their offsets in the JSON text
 * stay the same between reads.
 */
function wholeTicket(ticket: Ticket): Answer {
  const { id, state, kind, key, resource, requester, purpose, digest, cost_max, cost, votes, waiting_for } = ticket;
  return {
    ...{ id, kind, idempotency_key: key, resource, requester, purpose, digest, cost_max },
    ...(ticket.cost_from !== undefined && { cost_from: ticket.cost_from }),
    ...warningsOf(ticket),
    ...(ticket.arguments === null
      ? { [ticket.arguments_bytes === undefined ? 'arguments_are_hidden' : 'arguments_are_deleted']: true }
      : { arguments: JSON.parse(ticket.arguments) as unknown }),
    ...{ state, cost, expires_at: new Date(ticket.expires_at).toISOString() },
    ...{ votes, waiting_for, reason: ticket.reason },
  };
}

/** Returns true if the ticket does not fit into one tool result, or if its arguments are stored outside it. */
export const isTooLarge = (ticket: Ticket): boolean =>
  ticket.arguments_bytes !== undefined || sizeOf(wholeTicket(ticket)) > CONTENT_BYTES_MAX;

/** Returns the votes and the reason if they fit, so that a requester need not read its large arguments to reach them. */
function verdictsOf({ arguments_bytes: bytes, votes, reason }: Ticket): Answer {
  return bytes !== undefined && sizeOf({ votes, reason }) <= CONTENT_BYTES_MAX / 2 ? { votes, reason } : {};
}

/**
 * Returns the whole ticket, or a summary if the ticket is too large. The summary omits the requester's text entirely,
 * because a model could mistake an excerpt for the whole text.
 */
export function shownTicket(ticket: Ticket): Answer {
  if (ticket.partial !== undefined)
    return { id: ticket.id, kind: ticket.kind, state: ticket.state, partial: PARTIAL[ticket.partial] };
  if (!isTooLarge(ticket)) return wholeTicket(ticket);
  const { id, state, kind, requester, digest, cost_max, cost } = ticket;
  return {
    id,
    state,
    kind,
    requester,
    digest,
    cost_max,
    cost,
    ...warningsOf(ticket),
    ...verdictsOf(ticket),
    too_large: 'This is only a summary. Read the whole ticket in parts by calling ticket_wait with wait_ms 0.',
  };
}

/** Returns a ticket's address on the live page, if it is known. */
export type LinkOf = (id: number) => string | undefined;

/** Adds the link to the live page to a result of `shownTicket`, unless `shownWithLinks` has chosen a link or none. */
export function linked(shown: Answer, linkOf: LinkOf | undefined): Answer {
  const { link: chosen, ...fields } = shown;
  const link = 'link' in shown ? chosen : linkOf?.(shown['id'] as number);
  return link === undefined ? fields : { ...shown, link };
}

/** Returns as many tickets from the start of the list as fit into one tool result, but at least one. */
export function fittingTickets(tickets: readonly Answer[]): readonly Answer[] {
  const page: Answer[] = [];
  let bytes = 0;
  for (const shown of tickets) {
    bytes += sizeOf(shown) + 1;
    if (page.length > 0 && bytes > CONTENT_BYTES_MAX) break;
    page.push(shown);
  }
  return page;
}

/**
 * Splits large tickets into parts for the model to read. For each ticket, tracks how far the model has read from the
 * beginning without skipping a part.
 */
export class TicketReader {
  private readonly readings = new Map<string, { readonly shownThrough: number; readonly isWhole: boolean }>();
  /** The ticket that was loaded last. A model needs about 50 calls to read the largest arguments. */
  private loaded: Ticket | undefined;

  /** Returns the ticket with its large arguments, as `part` needs it. */
  async load(tickets: SwarmTickets, ticket: Ticket, options: CallOptions): Promise<Ticket> {
    if (this.loaded !== undefined && nameOf(this.loaded) === nameOf(ticket))
      return { ...ticket, arguments: this.loaded.arguments };
    this.loaded = await withArguments(tickets, ticket, options);
    return this.loaded;
  }

  /** Returns the part of the ticket's JSON text that starts at `offset`, and fits beside `takenBytes`. */
  part(ticket: Ticket, offset: number, takenBytes = 0): Answer {
    const text = JSON.stringify(wholeTicket(ticket));
    const part = fittingPart(text, offset, CONTENT_BYTES_MAX - takenBytes - sizeOf(verdictsOf(ticket)));
    const end = offset + part.length;
    const isLast = end >= text.length;
    const { shownThrough = 0, isWhole = false } = this.readings.get(nameOf(ticket)) ?? {};
    if (offset <= shownThrough) {
      this.readings.set(nameOf(ticket), { shownThrough: Math.max(shownThrough, end), isWhole: isWhole || isLast });
      dropOldest(this.readings, READINGS_MAX);
    }
    return { ticket_part: part, revision: ticket.revision, next_offset: isLast ? null : end };
  }

  /** Returns true if the ticket fits into one result, or if all its parts have been returned. */
  isShown(ticket: Ticket): boolean {
    return !isTooLarge(ticket) || this.readings.get(nameOf(ticket))?.isWhole === true;
  }
}

/** Returns a cache key for a ticket. It includes the digest, because a re-created swarm reuses ticket ids. */
const nameOf = ({ id, digest }: Ticket): string => `${id}/${digest}`;
