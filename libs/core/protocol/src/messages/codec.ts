import { BROKER_PAYLOAD_BYTES } from '../transport/broker';
import { BATCH_OVERHEAD_BYTES, decodeBatch, encodeBatch, writeBatch, writeEnvelopes, type Batch } from '../log/batch';
import { blockDigest } from '../log/block';
import { ANY_EPOCH_LIMITS, readChunk, readFetch, readSnapshot, readStatus, writeCatchUp } from './catch-up-codec';
import { checkpointDigest } from '../certificates/certificates';
import {
  readCheckpointCertificate,
  readCommitCertificate,
  readContent,
  readPreparedCertificate,
  writeCheckpointCertificate,
  writeCommitCertificate,
  writeContent,
  writePreparedCertificate,
} from '../certificates/certificate-codec';
import { BLS_SIGNATURE_BYTES } from '../epochs/epoch-table';
import { NULL_DIGEST, purposeDigest, type Hash } from '../hash';
import { decodeEpochTable, encodeEpochTable } from '../epochs/epoch-table-codec';
import { headerOf, readProposal, readStable, readSyncInfo, readTimeout, writeLinear } from './linear-codec';
import type { Digest, Epoch, MemberIndex, Sequence, View } from '../ids';
import {
  MESSAGE_KINDS,
  type Content,
  type LastVote,
  type MessageKind,
  type NewViewEntry,
  type Signed,
  type Statement,
} from './messages';
import { timeoutDigest } from '../certificates/quorum-certificates';
import { reject, type Rejection } from './rejection';
import { decodeEnvelope, type Envelope, type KnownEnvelopes } from '../log/envelope';
import { LayoutError, Reader, Writer } from '../wire';
import { HEADER_BYTES, type WireLimits } from './wire-limits';
import { pooledBytes } from '../pooled-bytes';

/** The version of the wire format, which is the first byte of every message. */
export const WIRE_VERSION = 1;

const KIND_OF_CODE = new Map<number, MessageKind>(
  Object.entries(MESSAGE_KINDS).map(([kind, code]) => [code, kind as MessageKind]),
);

const EMPTY = new Uint8Array(0);

/** Returns the size in bytes of the payload of a REQUESTS message. */
const requestsSize = (envelopes: readonly Envelope[]): number =>
  envelopes.reduce((sum, { bytes }) => sum + BATCH_OVERHEAD_BYTES.envelope + bytes.length, 2);

/** Encodes the payload of a message, which follows the signature (Spec §A.3). */
export function encodePayload(message: Content): Uint8Array {
  switch (message.kind) {
    case 'prepare':
      return EMPTY;
    case 'commit':
    case 'vote':
      return message.share ?? EMPTY;
    case 'prePrepare':
      return message.batch === undefined ? EMPTY : encodeBatch(message.batch);
    case 'batch':
      return encodeBatch(message.batch);
    case 'requests':
      return writeEnvelopes(new Writer(pooledBytes(requestsSize(message.envelopes))), message.envelopes).bytes();
    default:
      return encodeComposite(message);
  }
}

function encodeComposite(
  message: Exclude<Content, { kind: 'prepare' | 'commit' | 'vote' | 'prePrepare' | 'batch' | 'requests' }>,
): Uint8Array {
  const writer = new Writer(pooledBytes(512));
  switch (message.kind) {
    case 'checkpoint':
      writeContent(writer, message.content);
      if (message.share !== undefined) writer.raw(message.share);
      break;
    case 'viewChange':
      writer.u8(message.stable === undefined ? 0 : 1);
      if (message.stable !== undefined) writeCheckpointCertificate(writer, message.stable);
      writer.u32(message.prepared.length);
      for (const certificate of message.prepared) writePreparedCertificate(writer, certificate);
      writeLastVotes(writer, message.votes ?? []);
      break;
    case 'newView':
      writer.u16(message.viewChanges.length);
      for (const { sender, digest } of message.viewChanges) writer.u16(sender).digest(digest);
      writer.u32(message.entries.length);
      for (const { sequence, digest, signature } of message.entries)
        writer.u64(sequence).digest(digest).short(signature);
      break;
    case 'status':
    case 'fetch':
    case 'snapshot':
    case 'chunk':
      writeCatchUp(writer, message);
      break;
    case 'decided':
      writeCommitCertificate(writer, message.certificate);
      if (message.batch !== undefined) writer.raw(encodeBatch(message.batch));
      break;
    case 'epochChange':
      writer.long(encodeEpochTable(message.change.table));
      writeCheckpointCertificate(writer, message.change.certificate);
      break;
    case 'proposal':
    case 'timeout':
    case 'syncInfo':
    case 'stable':
      writeLinear(writer, message);
      break;
  }
  return writer.bytes();
}

/** Returns the canonical encoding of a signed message (Spec §A.1). */
export function encodeMessage(message: Signed): Uint8Array {
  // Write the large payloads of the normal case directly into the message, so that their envelopes are copied once.
  if (message.kind === 'prePrepare' && message.batch !== undefined)
    return writeBatch(beginMessage(message, message.batch.size), message.batch).bytes();
  if (message.kind === 'requests')
    return writeEnvelopes(beginMessage(message, requestsSize(message.envelopes)), message.envelopes).bytes();
  const payload = encodePayload(message);
  return beginMessage(message, payload.length).raw(payload).bytes();
}

/** Returns a writer that contains the header and the signature, and has room for the payload. */
function beginMessage(message: Signed, payloadBytes: number): Writer {
  return new Writer(pooledBytes(HEADER_BYTES + 2 + message.signature.length + payloadBytes))
    .u8(WIRE_VERSION)
    .u8(MESSAGE_KINDS[message.kind])
    .u64(message.epoch)
    .u16(message.sender)
    .u64(message.view)
    .u64(message.sequence)
    .digest(message.digest)
    .short(message.signature);
}

/**
 * Returns the digest of a message whose signature covers its whole payload (Spec §A.2). The hash includes kind, epoch,
 * sender, view and sequence, so equal payloads from different senders or views have different digests.
 */
export function payloadDigest(hash: Hash, message: Omit<Statement, 'digest'>, payload: Uint8Array): Digest {
  const header = new Writer(32)
    .u8(MESSAGE_KINDS[message.kind])
    .u64(message.epoch)
    .u16(message.sender)
    .u64(message.view)
    .u64(message.sequence);
  return purposeDigest(hash, 'payload', header.bytes(), payload);
}

/** A message whose statement and signature are decoded, but whose payload is not. */
export interface Frame {
  readonly statement: Statement;
  readonly signature: Uint8Array;
  readonly payload: Uint8Array;
}

/** Returns the epoch in an encoded message's header. Throws a LayoutError if the message is too short. */
export const epochOfMessage = (bytes: Uint8Array): Epoch => new Reader(bytes.subarray(2)).u64() as Epoch;

/**
 * Returns the maximum size in bytes of a message of this kind. An EPOCH-CHANGE may be as large as the broker allows,
 * because it contains the next member table, and a lagging node cannot know that table's size.
 */
export const bytesMaxOf = (kindCode: number | undefined, { messageBytesMax }: WireLimits): number =>
  kindCode === MESSAGE_KINDS.epochChange ? Math.max(messageBytesMax, BROKER_PAYLOAD_BYTES) : messageBytesMax;

/**
 * Decodes a message's header and signature, but not its payload. This is cheap, so the caller can check the sender,
 * view and sequence before any expensive work.
 */
export const decodeFrame = (bytes: Uint8Array, limits: WireLimits): Frame | Rejection =>
  decodeFrameOf(WIRE_VERSION, bytes, limits);

/**
 * Decodes a message's header and signature, and rejects the message unless its first byte is the `expected` version.
 * The caller interprets the payload according to that version.
 */
export function decodeFrameOf(expected: number, bytes: Uint8Array, limits: WireLimits): Frame | Rejection {
  const bytesMax = bytesMaxOf(bytes[1], limits);
  if (bytes.length > bytesMax)
    return reject(
      'oversized',
      `the message has ${String(bytes.length)} bytes, which exceeds the limit of ${String(bytesMax)}`,
    );
  try {
    const reader = new Reader(bytes);
    const version = reader.u8();
    if (version !== expected) return reject('unsupported_version', `wire version ${String(version)} is not supported`);
    const code = reader.u8();
    const kind = KIND_OF_CODE.get(code);
    if (kind === undefined) return reject('unknown_kind', `message kind ${String(code)} is unknown`);
    const epoch = reader.u64() as Epoch;
    const sender = reader.u16() as MemberIndex;
    const view = reader.u64() as View;
    const sequence = reader.u64() as Sequence;
    const digest = reader.digest();
    const signature = reader.short(limits.signatureBytesMax);
    return { statement: { kind, epoch, view, sequence, digest, sender }, signature, payload: reader.raw(reader.left) };
  } catch (error) {
    return malformed(error);
  }
}

/**
 * Decodes a frame's payload and checks that it matches the signed digest. Envelopes found in `known` are not decoded
 * again.
 */
export function decodePayload(
  hash: Hash,
  frame: Frame,
  limits: WireLimits,
  known?: KnownEnvelopes,
): Signed | Rejection {
  const { statement, signature, payload } = frame;
  try {
    const message = readPayload(hash, statement, payload, limits, known);
    const digest = digestOf(hash, message, payload);
    if (digest !== undefined && digest !== statement.digest)
      return reject('bad_digest', `${statement.kind}: the digest does not match the content`);
    return { ...message, signature };
  } catch (error) {
    return malformed(error);
  }
}

function malformed(error: unknown): Rejection {
  if (error instanceof LayoutError) return reject('malformed', error.message);
  throw error;
}

/**
 * Returns the digest that the message's signed statement must contain, or undefined if the payload does not determine
 * that digest.
 */
function digestOf(hash: Hash, message: Content, payload: Uint8Array): Digest | undefined {
  switch (message.kind) {
    case 'prepare':
    case 'commit':
    case 'vote':
      return undefined;
    case 'prePrepare':
      return message.batch?.digest;
    case 'checkpoint':
      return checkpointDigest(hash, message.sequence, message.content);
    case 'proposal':
      return blockDigest(hash, headerOf(message));
    case 'timeout':
      return timeoutDigest(hash, message.highest);
    default:
      return payloadDigest(hash, message, payload);
  }
}

const zero = (value: number, what: string): void => {
  if (value !== 0) throw new LayoutError(`${what} must be 0`);
};

/** Decodes an optional BLS share. The caller checks whether the member table requires one. */
function readShare(reader: Reader): { readonly share?: Uint8Array } {
  const share = reader.left === 0 ? {} : { share: reader.raw(BLS_SIGNATURE_BYTES) };
  reader.end();
  return share;
}

function readOptionalBatch(
  hash: Hash,
  payload: Uint8Array,
  limits: WireLimits,
  known: KnownEnvelopes | undefined,
): Batch | undefined {
  return payload.length === 0 ? undefined : decodeBatch(hash, payload, limits, known);
}

function readPayload(
  hash: Hash,
  statement: Statement,
  payload: Uint8Array,
  limits: WireLimits,
  known: KnownEnvelopes | undefined,
): Content {
  const reader = new Reader(payload);
  switch (statement.kind) {
    case 'prepare':
      reader.end();
      return statement as Content;
    case 'commit':
    case 'vote':
      return { ...(statement as Statement<'commit' | 'vote'>), ...readShare(reader) };
    case 'prePrepare': {
      const batch = readOptionalBatch(hash, payload, limits, known);
      if (batch !== undefined && statement.digest === NULL_DIGEST)
        throw new LayoutError('the PRE-PREPARE has the digest of the null batch, but contains a batch');
      return { ...statement, kind: 'prePrepare', batch };
    }
    case 'checkpoint': {
      zero(statement.view, 'view');
      const content = readContent(reader);
      return { ...statement, kind: 'checkpoint', content, ...readShare(reader) };
    }
    case 'viewChange':
      return readViewChange(reader, { ...statement, kind: 'viewChange' }, limits);
    case 'newView':
      return readNewView(reader, { ...statement, kind: 'newView' }, limits);
    case 'status':
      return readStatus(reader, { ...statement, kind: 'status' }, limits);
    case 'fetch':
      return readFetch(reader, { ...statement, kind: 'fetch' });
    case 'epochChange': {
      // The certificate is from another epoch, which may have had more members.
      const table = decodeEpochTable(reader.long(payload.length));
      const certificate = readCheckpointCertificate(reader, ANY_EPOCH_LIMITS);
      reader.end();
      return { ...statement, kind: 'epochChange', change: { table, certificate } };
    }
    case 'snapshot':
      return readSnapshot(reader, { ...statement, kind: 'snapshot' });
    case 'chunk':
      return readChunk(reader, { ...statement, kind: 'chunk' });
    case 'batch':
      return { ...statement, kind: 'batch', batch: decodeBatch(hash, payload, limits) };
    case 'decided': {
      const certificate = readCommitCertificate(reader, limits);
      if (certificate.view !== statement.view || certificate.sequence !== statement.sequence)
        throw new LayoutError('the certificate is for another view or sequence');
      const batch = readOptionalBatch(hash, reader.raw(reader.left), limits, known);
      if ((batch?.digest ?? NULL_DIGEST) !== certificate.digest)
        throw new LayoutError('the batch does not match the digest in the certificate');
      return { ...statement, kind: 'decided', certificate, batch };
    }
    case 'proposal':
      return readProposal(hash, reader, { ...statement, kind: 'proposal' }, limits, known);
    case 'timeout':
      zero(statement.sequence, 'sequence');
      return readTimeout(reader, { ...statement, kind: 'timeout' }, limits);
    case 'syncInfo':
      zero(statement.sequence, 'sequence');
      return readSyncInfo(reader, { ...statement, kind: 'syncInfo' }, limits);
    case 'stable':
      zero(statement.view, 'view');
      return readStable(reader, { ...statement, kind: 'stable' }, limits);
    case 'requests': {
      const count = reader.count(limits.requestsMax, 5);
      const envelopes = [];
      // Copy each envelope, so that one long-lived envelope does not keep the whole message in memory.
      for (let i = 0; i < count; i++) {
        envelopes.push(decodeEnvelope(hash, reader.long(limits.envelopeBytesMax).slice(), limits, known));
      }
      reader.end();
      return { ...statement, kind: 'requests', envelopes };
    }
  }
}

/**
 * Appends the sender's last votes to a VIEW-CHANGE. Writes nothing for an empty list, so that a message without votes
 * has the same layout as in protocol 1.
 */
function writeLastVotes(writer: Writer, votes: readonly LastVote[]): void {
  if (votes.length > 0) writer.u32(votes.length);
  for (const { view, sequence, digest } of votes) writer.u64(view).u64(sequence).digest(digest);
}

const readLastVote = (reader: Reader): LastVote => ({
  view: reader.u64() as View,
  sequence: reader.u64() as Sequence,
  digest: reader.digest(),
});

function readViewChange(reader: Reader, statement: Statement<'viewChange'>, limits: WireLimits): Content {
  zero(statement.sequence, 'sequence');
  const flag = reader.u8();
  if (flag > 1) throw new LayoutError('checkpoint flag must be 0 or 1');
  const stable = flag === 1 ? readCheckpointCertificate(reader, limits) : undefined;
  const low = stable?.sequence ?? limits.baseSequence;
  const readSlots = <T extends LastVote>(what: 'prepared' | 'voted', counted: string, read: () => T): T[] => {
    const count = reader.u32();
    if (count > limits.windowSize) throw new LayoutError(`${String(count)} ${counted}`);
    const slots: T[] = [];
    for (let i = 0; i < count; i++) {
      const slot = read();
      if (slot.sequence <= (slots.at(-1)?.sequence ?? low) || slot.sequence > low + limits.windowSize)
        throw new LayoutError(`${what} sequences are not in ascending order within the window`);
      if (slot.view >= statement.view)
        throw new LayoutError(
          `the VIEW-CHANGE reports that a sequence was ${what} in the requested view or a later one, but only earlier views are allowed`,
        );
      slots.push(slot);
    }
    return slots;
  };
  const prepared = readSlots('prepared', 'prepared certificates', () => readPreparedCertificate(reader, limits));
  if (reader.left === 0) return { ...statement, stable, prepared };
  const votes = readSlots('voted', 'votes', () => readLastVote(reader));
  if (votes.length === 0) throw new LayoutError('an empty list of votes must be omitted');
  reader.end();
  return { ...statement, stable, prepared, votes };
}

function readNewView(reader: Reader, statement: Statement<'newView'>, limits: WireLimits): Content {
  zero(statement.sequence, 'sequence');
  const references = reader.count(limits.membersMax, 34);
  const viewChanges = [];
  let previous = -1;
  for (let i = 0; i < references; i++) {
    const sender = reader.u16() as MemberIndex;
    if (sender <= previous) throw new LayoutError('VIEW-CHANGE senders are not in ascending order');
    previous = sender;
    viewChanges.push({ sender, digest: reader.digest() });
  }
  const count = reader.u32();
  if (count > limits.windowSize) throw new LayoutError(`too many NEW-VIEW entries: ${String(count)}`);
  const entries: NewViewEntry[] = [];
  for (let i = 0; i < count; i++) {
    const sequence = reader.u64() as Sequence;
    const last = entries.at(-1);
    if (sequence === 0 || (last !== undefined && sequence !== last.sequence + 1))
      throw new LayoutError('the sequences of the NEW-VIEW entries are not consecutive');
    entries.push({ sequence, digest: reader.digest(), signature: reader.short(limits.signatureBytesMax) });
  }
  reader.end();
  return { ...statement, viewChanges, entries };
}
