import {
  anyObject,
  hex,
  integer,
  listOf,
  type Shape,
  type Shaped,
  ShapeError,
  text,
  variants,
} from '@concordat/guards';
import { type LogEvent } from './entry';

const orNull =
  <T>(shape: Shape<T>): Shape<T | null> =>
  (value, path) =>
    value === null ? null : shape(value, path);

const name = text(256);
const parties = listOf(name, 256);

/**
 * The ticket events that an audit log records (Spec §12.6). The events omit a ticket's arguments and free text, because
 * those may contain data that not every reader of the log should see.
 */
const ticketNoteShape = variants('about', {
  /** A ticket after its change at `revision`. Parties are client ids. */
  ticket: {
    ...{ revision: integer(1), id: integer(1), state: name, kind: name, digest: hex },
    ...{ policy: name, policy_version: integer(1) },
    ...{ requester: name, approved_by: parties, rejected_by: parties, executor: orNull(name), ended_by: orNull(name) },
    ...{ cost_max: integer(0), cost: orNull(integer(0)), fence: orNull(integer(1)) },
  },
  /** A policy, budget or halt as it was set. `terms` is null for a halt that has ended. */
  terms: { revision: integer(1), name, terms: orNull(anyObject) },
  /**
   * A range of revisions that the members had already discarded when the logger requested them. Tickets may have
   * changed in that range.
   */
  gap: { from: integer(1), through: integer(1) },
  /** An applied change, with the names of the operators or members that approved it. `change` is null if it is large. */
  change: {
    revision: integer(1),
    id: hex,
    time: integer(0),
    role: name,
    approvers: parties,
    change: orNull(anyObject),
  },
  /** Like `gap`, for applied changes. */
  'change-gap': { from: integer(1), through: integer(1) },
  /** The start of an epoch, with the differences from the previous member table. `changed` is null if it is large. */
  epoch: { epoch: integer(1), first_sequence: integer(1), table_hash: hex, changed: orNull(anyObject) },
  /** An ordered request with which one operator sets limits or a namespace. `operator` is a client id. */
  request: { sequence: integer(1), operator: name, request: anyObject },
});
/** A change of a ticket, policy, budget, halt or member table, a change by operators, or a gap between such changes. */
export type TicketNote = Shaped<typeof ticketNoteShape> & {
  /** Present if operators settled the ticket before its receipt had expired in log time. */
  readonly settled_early?: true;
};

/**
 * The value of the `speaker` field in the log entries about tickets. The members are named as the source, because f + 1
 * members signed the data that the logger recorded.
 */
export const TICKET_SOURCE = 'members';

/**
 * Wraps a ticket note as a log event with the existing kind `note` and subject `response`. A new kind or subject is not
 * possible, because earlier releases would report the log as forged. Those releases do accept any object in the `note`
 * field.
 */
export const ticketEvent = (note: TicketNote): LogEvent => ({
  kind: 'note',
  subject: 'response',
  speaker: TICKET_SOURCE,
  note,
});

/**
 * Returns the ticket note in an event, or undefined for any other event. A ticket note is recognized by its `about`
 * field, which a guard's note never has. A guard therefore cannot forge a ticket note by calling itself `members`.
 */
export function ticketNoteIn(event: { readonly kind: string; readonly note?: unknown }): TicketNote | undefined {
  if (event.kind !== 'note') return undefined;
  try {
    const { settled_early, ...required } = anyObject(event.note, 'note');
    return { ...ticketNoteShape(required, 'note'), ...(settled_early === true && { settled_early }) };
  } catch (error) {
    if (error instanceof ShapeError) return undefined;
    throw error;
  }
}
