import { canonicalJson, utf8Bytes } from '@concordat/protocol';
import {
  anyObject,
  canonicalInteger,
  type Checked,
  flag,
  hexDigest,
  id,
  oneOf,
  record,
  variants,
} from '@concordat/protocol/checks';

/**
 * The maximum size of an entry's text in bytes. It is large enough for a guard's signed note that lists a thousand
 * members.
 */
export const ENTRY_BYTES_MAX = 160 * 1024;

/** The kinds of events that an entry can record. */
const eventShape = variants('kind', {
  /**
   * A batch that the members executed, and whose certificate the logger verified. `time` is the latest log time that
   * the logger knows.
   */
  decision: {
    epoch: canonicalInteger(0),
    sequence: canonicalInteger(1),
    view: canonicalInteger(0),
    batch: hexDigest,
    time: canonicalInteger(0),
  },
  /**
   * A range of decisions that is missing from the audit log, because all members had discarded them before the logger
   * requested them.
   */
  gap: { from: canonicalInteger(1), through: canonicalInteger(1) },
  /**
   * A guard's signed message (note), unchanged and with the guard's appointment (Spec §12.2). This kind is also used
   * for ticket events (see `ticketEvent`).
   */
  note: { subject: oneOf(['threat', 'response']), speaker: id, note: anyObject },
  /** A valid proof of misbehaviour (Spec §8): its id, the accused member, and the kind of misbehaviour. */
  proof: { proof: hexDigest, member: id, fault: id, epoch: canonicalInteger(0) },
});
/** The event that an entry records. */
export type LogEvent = Checked<typeof eventShape>;

/** Validates an entry. */
export const entryShape = record({
  /** The zero-based index of the entry in the log. */
  index: canonicalInteger(0),
  /** The leaf hash (RFC 9162) of the previous entry; all zeros for the first entry. */
  previous: hexDigest,
  /** The time of logging in milliseconds since 1970: the logger's clock, or the log time if that is later. */
  at: canonicalInteger(0),
  /** A critical entry is retained longer than other entries. */
  critical: flag,
  event: eventShape,
});
/** One entry of an audit log. */
export type LogEntry = Checked<typeof entryShape>;

/** The value of `previous` in the first entry. */
export const NO_ENTRY = '0'.repeat(64);

/** Returns an entry's canonical JSON (RFC 8785). Its bytes are the entry's leaf in the tree. */
export const entryText = (entry: LogEntry): string => canonicalJson(entry);

/** Returns the bytes of an entry's leaf. */
export const entryLeaf = (text: string): Uint8Array => utf8Bytes(text);
