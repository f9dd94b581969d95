import {
  anyObject,
  canonicalInteger,
  type Check,
  type Checked,
  hexDigest,
  list,
  record,
  ShapeError,
  string,
  validated,
  variants,
} from '@concordat/protocol/checks';
import { ENTRY_BYTES_MAX, type LogEvent } from './entry';

const orNull =
  <T>(shape: Check<T>): Check<T | null> =>
  (value) =>
    value === null ? undefined : shape(value);

const name = string(256);
const parties = list(256, name);

/** The events of the shared state and the member table that an audit log records (Spec §12.6). */
const ticketNoteShape = variants('about', {
  /** A ticket after its change at `revision`. Parties are client ids. */
  ticket: {
    ...{ revision: canonicalInteger(1), id: canonicalInteger(1), state: name, kind: name, digest: hexDigest },
    ...{ policy: name, policy_version: canonicalInteger(1) },
    ...{ requester: name, approved_by: parties, rejected_by: parties, executor: orNull(name), ended_by: orNull(name) },
    ...{ cost_max: canonicalInteger(0), cost: orNull(canonicalInteger(0)), fence: orNull(canonicalInteger(1)) },
  },
  /** One part of the large arguments of the finished ticket `id`. The parts directly precede that ticket's entry. */
  arguments: { id: canonicalInteger(1), part: canonicalInteger(0), text: string(ENTRY_BYTES_MAX) },
  /** A ticket was started or unsure before a gap, and the members have deleted it since. */
  lost: { id: canonicalInteger(1), kind: name, key: orNull(string(ENTRY_BYTES_MAX)) },
  /** The logger has deleted finished tickets whose time is before `before`. */
  deleted: { before: canonicalInteger(0) },
  /**
   * A request that changed who may do what. `by` is the caller's client id, and `party` its member, if it acted for one.
   * `client` is the id of the client that the request changed.
   */
  access: {
    ...{ revision: canonicalInteger(1), time: canonicalInteger(0), by: name, party: orNull(name) },
    ...{ request: anyObject, client: orNull(name) },
  },
  /** A policy, budget or halt as it was set. `terms` is null for a halt that has ended. */
  terms: { revision: canonicalInteger(1), name, terms: orNull(anyObject) },
  /**
   * A range of revisions that the members had already discarded when the logger requested them. Tickets may have
   * changed in that range.
   */
  gap: { from: canonicalInteger(1), through: canonicalInteger(1) },
  /**
   * The logger has fetched the tickets of this gap that the members still had. The log has all that ended from the time
   * `complete_from` on, which is 0 if none is lost.
   */
  recovery: { from: canonicalInteger(1), through: canonicalInteger(1), complete_from: canonicalInteger(0) },
  /** An applied change, with the names of the operators or members that approved it. `change` is null if it is large. */
  change: {
    revision: canonicalInteger(1),
    id: hexDigest,
    time: canonicalInteger(0),
    role: name,
    approvers: parties,
    change: orNull(anyObject),
  },
  /** Like `gap`, for applied changes and changes of access. */
  'change-gap': { from: canonicalInteger(1), through: canonicalInteger(1) },
  /** The start of an epoch, with the differences from the previous member table. `changed` is null if it is large. */
  epoch: {
    epoch: canonicalInteger(1),
    first_sequence: canonicalInteger(1),
    table_hash: hexDigest,
    changed: orNull(anyObject),
  },
  /** An ordered request with which one operator sets limits or a namespace. `operator` is a client id. */
  request: { sequence: canonicalInteger(1), operator: name, request: anyObject },
});

const nameTable: Check<Readonly<Record<string, string>>> = (value) =>
  anyObject(value) ?? list(Infinity, name)(Object.values(value as object));

const DETAILS = {
  /** The names that the client ids in the note had when it was logged. */
  names: nameTable,
  /** The owners of those among them that are a person's further devices. */
  persons: nameTable,
  /** The whole ticket (Spec §15.8). It has the members' signatures if it is finished, and if they were available. */
  receipt: anyObject,
  /** The number of entries with the ticket's large arguments. */
  parts: canonicalInteger(1, 256),
};
const detailsShape = record({}, DETAILS);

/** A change of a ticket, policy, budget, halt or member table, a change by operators, or a gap between such changes. */
export type TicketNote = Checked<typeof ticketNoteShape> &
  Checked<typeof detailsShape> & {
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
    const { settled_early, recovered, names, persons, receipt, parts, ...required } = validated(
      anyObject,
      event.note,
      'note',
    );
    const details = Object.entries({ names, persons, receipt, parts }).filter(([, value]) => value !== undefined);
    return {
      ...validated(ticketNoteShape, required, 'note'),
      ...validated(detailsShape, Object.fromEntries(details), 'note'),
      ...(settled_early === true && { settled_early }),
      ...(recovered === true && { recovered }),
    };
  } catch (error) {
    if (error instanceof ShapeError) return undefined;
    throw error;
  }
}
