import { toBase64Url, type Digest, dropOldest, operatorThresholdOf } from '@concordat/protocol';
import {
  anyObject,
  canonicalInteger,
  type Checked,
  exactly,
  record,
  ShapeError,
  validated,
} from '@concordat/protocol/checks';
import {
  validateAppointment,
  signedAppointment,
  type GuardRole,
  type SignedAppointment,
  listedAppointment,
  type GuardAuthority,
} from './appointment';
import { memberCommandShape, operatorCommandShape } from './command';
import { responseShape } from './response';
import { isSignedByItsKey, signedShape, signValue, type KeyVerifier, type KeySigner, type Signed } from './signed';
import { threatShape } from './threat';

/** The content validator for each kind of note. */
const CONTENTS = {
  /** A guard's report of a threat. */
  threat: threatShape,
  /** A command to members. */
  command: memberCommandShape,
  /** An operator's command to the orchestrator. */
  override: operatorCommandShape,
  /** The orchestrator's report of a countermeasure. */
  response: responseShape,
} as const;
export type NoteKind = keyof typeof CONTENTS;
/** The content of a note of the given kind. */
export type NoteContent<K extends NoteKind> = Checked<(typeof CONTENTS)[K]>;

/**
 * The guard roles that may send each kind of note. An operator may send every kind, but only while the operator
 * threshold is 1.
 */
const SPEAKERS: Readonly<Record<NoteKind, readonly GuardRole[]>> = {
  threat: ['security-monitor', 'memory-logger'],
  command: ['orchestrator'],
  override: [],
  response: ['orchestrator'],
};

/**
 * A timestamped message from a guard or an operator. No two notes that are signed with the same key have the same
 * timestamp.
 */
interface Note<K extends NoteKind> {
  readonly kind: K;
  /**
   * The timestamp in milliseconds since 1970. It is later than that of every earlier note signed with the same key,
   * unless the sender's clock was set back.
   */
  readonly at: number;
  readonly content: NoteContent<K>;
}

/** A signed note, as it is sent in JSON. */
export type SignedNote<K extends NoteKind = NoteKind> = Signed<Note<K>> & {
  /** The guard's signed appointment. An operator has none, and a guard that the member table lists needs none. */
  readonly appointment?: SignedAppointment;
};

/** A verified note and its sender. */
export interface VerifiedNote<K extends NoteKind> {
  readonly at: number;
  readonly content: NoteContent<K>;
  /** The guard's node id, or the operator's public key in base64url. */
  readonly sender: string;
  readonly isOperator: boolean;
}

type Sender = Pick<VerifiedNote<NoteKind>, 'sender' | 'isOperator'>;

/** The reason why a note was rejected. */
export interface NoteRefusal {
  readonly refused: string;
}
export const isNoteRefusal = (result: object): result is NoteRefusal => 'refused' in result;

/** The maximum difference between a note's timestamp and the receiver's clock, in either direction. */
export const NOTE_AGE_MAX_MS = 30_000;

/**
 * Returns true if the previous note's timestamp `last` is so far ahead of `now` that the clock must have been set back.
 * In that case, a new note may have an earlier timestamp than the previous note.
 */
const isFromWrongClock = (last: number, now: number): boolean => last - now > NOTE_AGE_MAX_MS;

/**
 * Returns true if a note with the timestamp `at` may follow a note with the timestamp `last`, given the local time
 * `now`.
 */
export const isNewerThan = (last: number, at: number, now: number): boolean => at > last || isFromWrongClock(last, now);

/** Timestamps and signs notes with one key. */
export class NoteWriter {
  private last = 0;

  constructor(
    private readonly swarmId: Digest,
    private readonly signer: KeySigner,
    private readonly now: () => number,
    private readonly appointment?: SignedAppointment,
  ) {}

  write<K extends NoteKind>(kind: K, content: NoteContent<K>): SignedNote<K> {
    const now = this.now();
    this.last = isFromWrongClock(this.last, now) ? now : Math.max(now, this.last + 1);
    const signed = signValue('note', this.swarmId, { kind, at: this.last, content }, this.signer);
    return this.appointment === undefined ? signed : { ...signed, appointment: this.appointment };
  }
}

/** The swarm data and functions that are needed to verify notes. */
export interface NoteBasis {
  readonly swarmId: Digest;
  /** Returns the current member table. */
  readonly table: () => GuardAuthority;
  readonly verify: KeyVerifier;
  readonly now: () => number;
}

/** The maximum number of operator and guard keys whose last timestamp is remembered. */
const SPEAKERS_MAX = 1_024;

/** Verifies notes, and rejects replays. */
export class NoteReader {
  private readonly lastOf = new Map<string, number>();

  constructor(private readonly basis: NoteBasis) {}

  /** Verifies a note of the given kind at the current time. Never throws on invalid input. */
  read<K extends NoteKind>(kind: K, json: unknown): VerifiedNote<K> | NoteRefusal {
    try {
      return this.verify(kind, parseNote(kind, json));
    } catch (error) {
      if (error instanceof ShapeError) return { refused: error.message };
      throw error;
    }
  }

  private verify<K extends NoteKind>(kind: K, note: SignedNote<K>): VerifiedNote<K> | NoteRefusal {
    const { value, key } = note;
    const { basis } = this;
    const now = basis.now();
    if (Math.abs(now - value.at) > NOTE_AGE_MAX_MS)
      return {
        refused: `the note is ${String(now - value.at)} ms old by the receiver's clock: it is too old, or a clock is wrong`,
      };
    if (!isNewerThan(this.lastOf.get(key) ?? -1, value.at, now))
      return { refused: 'the note is a replay, or arrived out of order' };
    const sender = this.senderOf(kind, note, now);
    if (isNoteRefusal(sender)) return sender;
    if (!isSignedByItsKey('note', basis.swarmId, { value, key, signature: note.signature }, basis.verify))
      return { refused: "the note's signature is invalid" };
    this.remember(key, value.at);
    return { at: value.at, content: value.content, ...sender };
  }

  private senderOf(kind: NoteKind, { key, appointment }: SignedNote, now: number): Sender | NoteRefusal {
    const { swarmId, verify } = this.basis;
    const table = this.basis.table();
    const listed = listedAppointment(table, key, now);
    const guard = listed ?? appointment?.value;
    if (guard === undefined) return operatorSender(table, key);
    const { role, public_key: publicKey, node_id: nodeId } = guard;
    if (publicKey !== key) return { refused: 'the appointment is for a different key' };
    if (!SPEAKERS[kind].includes(role))
      return { refused: `a guard with the role '${role}' may not send this kind of note` };
    const problem = listed
      ? undefined
      : appointment && validateAppointment(appointment, { ...table, swarmId, verify }, now);
    return problem === undefined ? { sender: nodeId, isOperator: false } : { refused: problem };
  }

  private remember(key: string, at: number): void {
    this.lastOf.delete(key);
    this.lastOf.set(key, at);
    dropOldest(this.lastOf, SPEAKERS_MAX);
  }
}

function operatorSender(table: GuardAuthority, key: string): Sender | NoteRefusal {
  if (!table.operators.some((operator) => toBase64Url(operator) === key))
    return { refused: 'the note is not signed by an operator of this swarm or by an appointed guard' };
  const threshold = operatorThresholdOf(table);
  if (threshold > 1)
    return { refused: `one operator signed the note, but the operator threshold is ${String(threshold)}` };
  return { sender: key, isOperator: true };
}

/** Throws a ShapeError if the value is not a signed note of this kind. */
function parseNote<K extends NoteKind>(kind: K, json: unknown): SignedNote<K> {
  const { appointment, ...signed } = validated(anyObject, json);
  const shape = signedShape(record({ kind: exactly(kind), at: canonicalInteger(0), content: CONTENTS[kind] }));
  const note = validated(shape, signed) as Signed<Note<K>>;
  if (appointment === undefined) return note;
  return { ...note, appointment: validated(signedAppointment, appointment, 'appointment') };
}
