import {
  anyObject,
  hex,
  integer,
  listOf,
  recordWith,
  type Shape,
  type Shaped,
  ShapeError,
  text,
  variants,
} from '@concordat/guards';
import { ENTRY_BYTES_MAX, type LogEvent } from './entry';

const orNull =
  <T>(shape: Shape<T>): Shape<T | null> =>
  (value, path) =>
    value === null ? null : shape(value, path);

const name = text(256);
const parties = listOf(name, 256);

/** The events of the shared state and the member table that an audit log records (Spec §12.6). */
const ticketNoteShape = variants('about', {
  /** A ticket after its change at `revision`. Parties are client ids. */
  ticket: {
    ...{ revision: integer(1), id: integer(1), state: name, kind: name, digest: hex },
    ...{ policy: name, policy_version: integer(1) },
    ...{ requester: name, approved_by: parties, rejected_by: parties, executor: orNull(name), ended_by: orNull(name) },
    ...{ cost_max: integer(0), cost: orNull(integer(0)), fence: orNull(integer(1)) },
  },
  /** One part of the large arguments of the finished ticket `id`. The parts directly precede that ticket's entry. */
  arguments: { id: integer(1), part: integer(0), text: text(ENTRY_BYTES_MAX) },
  /** A ticket was started or unsure before a gap, and the members have deleted it since. */
  lost: { id: integer(1), kind: name, key: orNull(text(ENTRY_BYTES_MAX)) },
  /** The logger has deleted finished tickets whose time is before `before`. */
  deleted: { before: integer(0) },
  /**
   * A request that changed who may do what. `by` is the caller's client id, and `party` its member, if it acted for one.
   * `client` is the id of the client that the request changed.
   */
  access: {
    ...{ revision: integer(1), time: integer(0), by: name, party: orNull(name) },
    ...{ request: anyObject, client: orNull(name) },
  },
  /** A policy, budget or halt as it was set. `terms` is null for a halt that has ended. */
  terms: { revision: integer(1), name, terms: orNull(anyObject) },
  /**
   * A range of revisions that the members had already discarded when the logger requested them. Tickets may have
   * changed in that range.
   */
  gap: { from: integer(1), through: integer(1) },
  /**
   * The logger has fetched the tickets of this gap that the members still had. The log has all that ended from the time
   * `complete_from` on, which is 0 if none is lost.
   */
  recovery: { from: integer(1), through: integer(1), complete_from: integer(0) },
  /** An applied change, with the names of the operators or members that approved it. `change` is null if it is large. */
  change: {
    revision: integer(1),
    id: hex,
    time: integer(0),
    role: name,
    approvers: parties,
    change: orNull(anyObject),
  },
  /** Like `gap`, for applied changes and changes of access. */
  'change-gap': { from: integer(1), through: integer(1) },
  /** The start of an epoch, with the differences from the previous member table. `changed` is null if it is large. */
  epoch: { epoch: integer(1), first_sequence: integer(1), table_hash: hex, changed: orNull(anyObject) },
  /** An ordered request with which one operator sets limits or a namespace. `operator` is a client id. */
  request: { sequence: integer(1), operator: name, request: anyObject },
});

const nameTable: Shape<Readonly<Record<string, string>>> = (value, path) =>
  Object.fromEntries(Object.entries(anyObject(value, path)).map(([id, each]) => [id, name(each, path)]));

const DETAILS = {
  /** The names that the client ids in the note had when it was logged. */
  names: nameTable,
  /** The owners of those among them that are a person's further devices. */
  persons: nameTable,
  /** The whole ticket (Spec §15.8). It has the members' signatures if it is finished, and if they were available. */
  receipt: anyObject,
  /** The number of entries with the ticket's large arguments. */
  parts: integer(1, 256),
};
const detailsShape = recordWith({}, DETAILS);

/** A change of a ticket, policy, budget, halt or member table, a change by operators, or a gap between such changes. */
export type TicketNote = Shaped<typeof ticketNoteShape> &
  Shaped<typeof detailsShape> & {
    /** Present if operators settled the ticket before its receipt had expired in log time. */
    readonly settled_early?: true;
    /** Present if the logger read the ticket or policy from the members' state, and not in order from their history. */
    readonly recovered?: true;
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
    const { settled_early, recovered, names, persons, receipt, parts, ...required } = anyObject(event.note, 'note');
    const details = Object.entries({ names, persons, receipt, parts }).filter(([, value]) => value !== undefined);
    return {
      ...ticketNoteShape(required, 'note'),
      ...detailsShape(Object.fromEntries(details), 'note'),
      ...(settled_early === true && { settled_early }),
      ...(recovered === true && { recovered }),
    };
  } catch (error) {
    if (error instanceof ShapeError) return undefined;
    throw error;
  }
}
