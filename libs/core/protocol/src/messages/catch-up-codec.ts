import {
  readCheckpointCertificate,
  writeCheckpointCertificate,
  type CertificateLimits,
} from '../certificates/certificate-codec';
import { MEMBERS_MAX, SIGNATURE_BYTES } from '../epochs/epoch-table';
import { isId, type Digest, type MemberIndex, type NodeId, type Sequence, type View } from '../ids';
import type { Statement } from './kinds';
import { readMemberSet, writeMemberSet } from '../epochs/member-set';
import {
  FETCH_CHUNKS_MAX,
  FETCH_ITEMS_MAX,
  FETCH_PAGES_MAX,
  QUIET_INTERVAL_MS,
  SLOTS_IN_STATUS_MAX,
  WAITING_IN_STATUS_MAX,
  type Fetch,
  type SlotStatus,
  type SnapshotChunk,
  type SnapshotOffer,
  type SnapshotRequest,
  type Status,
  type ViewChangeHeld,
} from './messages';
import { PAGES_CHUNK, PAGES_CHUNK_BYTES, STATE_CHUNK_BYTES } from './state-chunks';
import { LayoutError, type Reader, type Writer } from '../wire';
import { CHUNK_PATH_MAX } from './wire-limits';

const DIGEST_BYTES = 32;

/** The size limits for a certificate whose epoch is not known yet. */
export const ANY_EPOCH_LIMITS: CertificateLimits = {
  membersMax: MEMBERS_MAX,
  signatureBytesMax: Math.max(...Object.values(SIGNATURE_BYTES)),
  chained: false,
};

/** Appends the payload of a STATUS, FETCH, SNAPSHOT or CHUNK (Spec §A.3). */
export function writeCatchUp(writer: Writer, message: Status | Fetch | SnapshotOffer | SnapshotChunk): void {
  switch (message.kind) {
    case 'status':
      writer
        .bigU64(message.number)
        .u64(message.promisedView)
        .u64(message.stableSequence)
        .u64(message.oldestSequence)
        .digest(message.headDigest);
      writer.u16(message.slots.length);
      for (const { sequence, flags } of message.slots) writer.u64(sequence).u8(flags);
      writer.u16(message.waiting.length);
      for (const id of message.waiting) writer.digest(id);
      writer.u16(message.viewChangesHeld.length);
      for (const { sender, view } of message.viewChangesHeld) writer.u16(sender).u64(view);
      writeMemberSet(writer, message.unheard);
      if (message.quietIntervalMs !== undefined) writer.u16(message.quietIntervalMs);
      if (message.stateDigest !== undefined) writer.digest(message.stateDigest);
      break;
    case 'fetch':
      writer.bigU64(message.number).text(message.origin);
      for (const digests of [message.batches, message.viewChanges, message.envelopes]) {
        writer.u16(digests.length);
        for (const digest of digests) writer.digest(digest);
      }
      writer.u64(message.decided?.from ?? 0).u64(message.decided?.to ?? 0);
      writer
        .u64(message.snapshot?.sequence ?? 0)
        .u32(message.snapshot?.from ?? 0)
        .u16(message.snapshot?.count ?? 0);
      for (const ordinal of message.snapshot?.pages ?? []) writer.u32(ordinal);
      break;
    case 'snapshot':
      writeCheckpointCertificate(writer, message.certificate);
      writer.u64(message.shape.bytes).digest(message.shape.root);
      if (message.shape.shared !== undefined)
        writer.digest(message.shape.shared.pages).u64(message.shape.shared.revision);
      break;
    case 'chunk':
      writer.u32(message.index).long(message.bytes).u8(message.path.length);
      for (const sibling of message.path) writer.raw(sibling);
      break;
  }
}

/** Decodes the payload of a STATUS. Throws a LayoutError on malformed input. */
export function readStatus(reader: Reader, statement: Statement<'status'>, limits: CertificateLimits): Status {
  const number = reader.bigU64();
  const promisedView = reader.u64() as View;
  const stableSequence = reader.u64() as Sequence;
  const oldestSequence = reader.u64() as Sequence;
  if (oldestSequence === 0) throw new LayoutError('the oldest sequence in a STATUS must not be 0');
  const headDigest = reader.digest();
  const count = reader.count(SLOTS_IN_STATUS_MAX, 9);
  const slots: SlotStatus[] = [];
  let previous: number = statement.sequence;
  for (let i = 0; i < count; i++) {
    const sequence = reader.u64() as Sequence;
    const flags = reader.u8();
    if (sequence <= previous)
      throw new LayoutError('the slots in a STATUS must be in ascending order and follow the last executed sequence');
    if (flags > 7) throw new LayoutError('a slot in the STATUS has unknown flags');
    previous = sequence;
    slots.push({ sequence, flags });
  }
  const waiting = readDigests(reader, WAITING_IN_STATUS_MAX);
  const held = reader.count(limits.membersMax, 10);
  const viewChangesHeld: ViewChangeHeld[] = [];
  for (let i = 0; i < held; i++)
    viewChangesHeld.push({ sender: reader.u16() as MemberIndex, view: reader.u64() as View });
  const unheard = readMemberSet(reader, limits.membersMax);
  // The remaining length shows which of the two optional fields follow.
  const announced = reader.left % DIGEST_BYTES === 0 ? {} : { quietIntervalMs: readQuietInterval(reader) };
  const reported = reader.left === 0 ? {} : { stateDigest: reader.digest() };
  reader.end();
  return {
    ...statement,
    number,
    promisedView,
    stableSequence,
    oldestSequence,
    headDigest,
    slots,
    waiting,
    viewChangesHeld,
    unheard,
    ...announced,
    ...reported,
  };
}

function readQuietInterval(reader: Reader): number {
  const intervalMs = reader.u16();
  if (intervalMs === 0 || intervalMs > QUIET_INTERVAL_MS)
    throw new LayoutError(`the quiet interval must be 1 to ${String(QUIET_INTERVAL_MS)} ms, not ${String(intervalMs)}`);
  return intervalMs;
}

/** Decodes the payload of a FETCH. Throws a LayoutError on malformed input. */
export function readFetch(reader: Reader, statement: Statement<'fetch'>): Fetch {
  const number = reader.bigU64();
  const origin = reader.text();
  if (!isId(origin)) throw new LayoutError('origin is not a valid node id');
  const batches = readDigests(reader, FETCH_ITEMS_MAX);
  const viewChanges = readDigests(reader, FETCH_ITEMS_MAX);
  const envelopes = readDigests(reader, FETCH_ITEMS_MAX);
  const from = reader.u64() as Sequence;
  const to = reader.u64() as Sequence;
  const snapshot = readSnapshotRequest(reader);
  reader.end();
  if ((from === 0) !== (to === 0) || to < from) throw new LayoutError('invalid range of decided sequences');
  return {
    ...statement,
    number,
    origin: origin as NodeId,
    batches,
    viewChanges,
    envelopes,
    decided: from === 0 ? undefined : { from, to },
    snapshot,
  };
}

function readSnapshotRequest(reader: Reader): SnapshotRequest | undefined {
  const sequence = reader.u64() as Sequence;
  const from = reader.u32();
  const count = reader.u16();
  if (count > FETCH_CHUNKS_MAX) throw new LayoutError(`too many chunks requested: ${String(count)}`);
  if ((sequence === 0 && count > 0) || (count === 0 && from > 0)) throw new LayoutError('invalid range of chunks');
  if (sequence === 0) return undefined;
  if (count > 0 || reader.left === 0) return { sequence, from, count };
  const length = reader.checkCount(Math.ceil(reader.left / 4), FETCH_PAGES_MAX, 4);
  return { sequence, from, count, pages: Array.from({ length }, () => reader.u32()) };
}

/** Decodes the payload of a SNAPSHOT, which offers a state. Throws a LayoutError on malformed input. */
export function readSnapshot(reader: Reader, statement: Statement<'snapshot'>): SnapshotOffer {
  // The certificate may be from an epoch with more members than the sender's epoch.
  const certificate = readCheckpointCertificate(reader, ANY_EPOCH_LIMITS);
  const bytes = reader.u64();
  const root = reader.digest();
  const beside = reader.left === 0 ? {} : { shared: { pages: reader.digest(), revision: reader.u64() } };
  reader.end();
  if (certificate.sequence !== statement.sequence)
    throw new LayoutError("the certificate's sequence differs from the message's sequence");
  if (bytes === 0) throw new LayoutError('the offered state has a size of 0 bytes');
  return { ...statement, certificate, shape: { bytes, root, ...beside } };
}

/** Decodes the payload of a CHUNK. Throws a LayoutError on malformed input. */
export function readChunk(reader: Reader, statement: Statement<'chunk'>): SnapshotChunk {
  const index = reader.u32();
  const bytes = reader.long(index === PAGES_CHUNK ? PAGES_CHUNK_BYTES : STATE_CHUNK_BYTES);
  const count = reader.u8();
  if (count > (index === PAGES_CHUNK ? 0 : CHUNK_PATH_MAX))
    throw new LayoutError(`Merkle path is too long: ${String(count)} hashes`);
  const path: Uint8Array[] = [];
  for (let i = 0; i < count; i++) path.push(reader.raw(32));
  reader.end();
  return { ...statement, index, bytes, path };
}

function readDigests(reader: Reader, max: number): Digest[] {
  const count = reader.count(max, 32);
  const digests: Digest[] = [];
  for (let i = 0; i < count; i++) digests.push(reader.digest());
  return digests;
}
