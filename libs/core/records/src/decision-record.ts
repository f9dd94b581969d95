import {
  decodeBatch,
  LayoutError,
  NULL_DIGEST,
  OUTCOMES,
  pooledBytes,
  Reader,
  readCommitCertificate,
  requestCount,
  writeBatch,
  Writer,
  writeCommitCertificate,
  type Batch,
  type CommitCertificate,
  type Hash,
  type Millis,
  type Sequence,
  type View,
  type WireLimits,
} from '@concordat/protocol';

/**
 * The value in `durationsMs` for an envelope whose arrival time is unknown, for example because this member first saw
 * the envelope in a decided batch.
 */
export const DURATION_UNKNOWN = 0xffffffff;

/** A decided and executed sequence, as a member stores it. */
export interface DecisionRecord {
  readonly sequence: Sequence;
  readonly view: View;
  /** The log time after this sequence (Spec §6.3). */
  readonly logTime: Millis;
  /** The batch; undefined for the null batch. */
  readonly batch: Batch | undefined;
  readonly certificate: CommitCertificate;
  /** An OUTCOMES code for each request of the batch, in order. */
  readonly outcomes: Uint8Array;
  /**
   * For each envelope of the batch, the milliseconds from its arrival at this member to its decision (a u32), or
   * DURATION_UNKNOWN. These values are local and differ between members.
   */
  readonly durationsMs: readonly number[];
}

/** The layout versions for a certificate without and with a chain of blocks. */
const PLAIN = 1;
const CHAINED = 2;

/**
 * Returns the size limits for decoding a stored record. Only the encoding and the record's length impose limits. The
 * current epoch's limits do not apply, because they may be stricter than those of the epoch in which the record was
 * written. A checksum protects the record.
 */
const limitsWithin = (bytesMax: number, chained: boolean): WireLimits => ({
  chained,
  requestsMax: 0xffff,
  envelopeBytesMax: bytesMax,
  batchBytesMax: bytesMax,
  membersMax: 0xffff,
  signatureBytesMax: 0xffff,
  windowSize: 0xffff,
  baseSequence: 0 as Sequence,
  messageBytesMax: bytesMax,
});

/** Returns a description of the first inconsistency in a record, or undefined if the record is consistent. */
function contradiction({ sequence, batch, certificate, outcomes, durationsMs }: DecisionRecord): string | undefined {
  if (certificate.sequence !== sequence)
    return `the certificate is for a different sequence, ${String(certificate.sequence)}`;
  if ((batch?.digest ?? NULL_DIGEST) !== certificate.digest)
    return 'the batch does not match the digest in the certificate';
  const requests = batch === undefined ? 0 : requestCount(batch);
  if (outcomes.length !== requests)
    return `the record has ${String(outcomes.length)} outcomes, but the batch has ${String(requests)} requests`;
  if (outcomes.some((outcome) => outcome > OUTCOMES.invalid)) return 'the record contains an unknown outcome code';
  const envelopes = batch?.envelopes.length ?? 0;
  if (durationsMs.length !== envelopes)
    return `the record has ${String(durationsMs.length)} durations, but the batch has ${String(envelopes)} envelopes`;
  return undefined;
}

/**
 * Encodes a decision in a buffer from `allocate`. Throws a RangeError if the record is inconsistent or a field is out
 * of range.
 */
export function encodeDecision(
  record: DecisionRecord,
  allocate = (length: number): Uint8Array => new Uint8Array(length),
): Uint8Array {
  const wrong = contradiction(record);
  if (wrong !== undefined) throw new RangeError(`decision ${String(record.sequence)}: ${wrong}`);
  const { batch, outcomes, durationsMs } = record;
  const head = new Writer(pooledBytes(512))
    .u8(record.certificate.chain === undefined ? PLAIN : CHAINED)
    .u64(record.sequence)
    .u64(record.view)
    .u64(record.logTime);
  writeCommitCertificate(head, record.certificate);
  const headBytes = head.u32(batch?.size ?? 0).bytes();
  // Allocate the exact size, so that the batch is copied only once.
  const length = headBytes.length + (batch?.size ?? 0) + 4 + outcomes.length + 2 + 4 * durationsMs.length;
  const writer = new Writer(allocate(length)).raw(headBytes);
  if (batch !== undefined) writeBatch(writer, batch);
  writer.long(outcomes).u16(durationsMs.length);
  for (const duration of durationsMs) writer.u32(duration);
  return writer.bytes();
}

/**
 * Decodes a decision that fills all of `bytes`. Throws a LayoutError on malformed input. Does not verify signatures.
 */
export function decodeDecision(hash: Hash, bytes: Uint8Array): DecisionRecord {
  const reader = new Reader(bytes);
  const layout = reader.u8();
  const limits = limitsWithin(bytes.length, layout === CHAINED);
  if (layout !== PLAIN && layout !== CHAINED) throw new LayoutError(`decision layout ${String(layout)} is unknown`);
  const sequence = reader.u64() as Sequence;
  const view = reader.u64() as View;
  const logTime = reader.u64() as Millis;
  const certificate = readCommitCertificate(reader, limits);
  const batchBytes = reader.long(bytes.length);
  const batch = batchBytes.length === 0 ? undefined : decodeBatch(hash, batchBytes, limits);
  const outcomes = reader.long(bytes.length);
  const count = reader.count(0xffff, 4);
  const durationsMs: number[] = [];
  for (let i = 0; i < count; i++) durationsMs.push(reader.u32());
  reader.end();
  const record = { sequence, view, logTime, batch, certificate, outcomes, durationsMs };
  const wrong = contradiction(record);
  if (wrong !== undefined) throw new LayoutError(`decision ${String(sequence)}: ${wrong}`);
  return record;
}
