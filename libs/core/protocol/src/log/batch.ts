import { digestBytes, digestOfBytes, type Hash } from '../hash';
import type { Digest, Millis } from '../ids';
import { merklePath, merkleRoot, verifyMerklePath } from './merkle';
import { decodeEnvelope, type Envelope, type EnvelopeLimits, type KnownEnvelopes } from './envelope';
import { LayoutError, Reader, Writer } from '../wire';

/** The envelopes that are ordered at one sequence. */
export interface Batch {
  /** The leader's wall-clock time when it built the batch. Execution derives log time from it (Spec §6.3). */
  readonly time: Millis;
  readonly envelopes: readonly Envelope[];
  /** The Merkle root over the time, the envelope count and the envelope ids. */
  readonly digest: Digest;
  /** The size of the encoded batch in bytes. */
  readonly size: number;
}

/** The size limits of a batch, from the member table. */
export interface BatchLimits extends EnvelopeLimits {
  readonly batchBytesMax: number;
}

const LAYOUT = 1;

/** The bytes from which a batch was decoded, if one of its envelopes keeps those bytes in memory anyway. */
const encodings = new WeakMap<Batch, Uint8Array>();

const headerLeaf = (time: Millis, count: number): Uint8Array => new Writer(10).u64(time).u16(count).bytes();

const leavesOf = (batch: Pick<Batch, 'time' | 'envelopes'>): Uint8Array[] => [
  headerLeaf(batch.time, batch.envelopes.length),
  ...batch.envelopes.map((envelope) => digestBytes(envelope.id)),
];

/** The bytes of overhead in an encoded batch: once per batch, and once per envelope. */
export const BATCH_OVERHEAD_BYTES = { batch: 1 + 8 + 2, envelope: 4 } as const;

/** Builds a batch and computes its size and digest. */
export function createBatch(hash: Hash, time: Millis, envelopes: readonly Envelope[]): Batch {
  const size = envelopes.reduce(
    (sum, envelope) => sum + envelope.bytes.length + BATCH_OVERHEAD_BYTES.envelope,
    BATCH_OVERHEAD_BYTES.batch,
  );
  return {
    time,
    envelopes,
    size,
    digest: digestOfBytes(merkleRoot(hash, leavesOf({ time, envelopes }))),
  };
}

/** Appends the number of envelopes, and then each envelope with its length. */
export function writeEnvelopes(writer: Writer, envelopes: readonly Envelope[]): Writer {
  writer.u16(envelopes.length);
  for (const envelope of envelopes) writer.long(envelope.bytes);
  return writer;
}

/** Appends the canonical encoding of a batch, which is `size` bytes long. */
export function writeBatch(writer: Writer, { time, envelopes }: Batch): Writer {
  return writeEnvelopes(writer.u8(LAYOUT).u64(time), envelopes);
}

/** Returns the canonical encoding of a batch. */
export const encodeBatch = (batch: Batch): Uint8Array => writeBatch(new Writer(batch.size), batch).bytes();

/** Like `encodeBatch`, but may return the bytes from which the batch was decoded. The caller must not change them. */
export const sharedBatchBytes = (batch: Batch): Uint8Array => encodings.get(batch) ?? encodeBatch(batch);

/** Returns the number of requests in a batch. */
export const requestCount = (batch: Pick<Batch, 'envelopes'>): number =>
  batch.envelopes.reduce((sum, envelope) => sum + envelope.summary.count, 0);

/**
 * Decodes a batch that fills all of `bytes`. Throws a LayoutError on malformed input. Does not verify the envelopes'
 * signatures.
 */
export function decodeBatch(hash: Hash, bytes: Uint8Array, limits: BatchLimits, known?: KnownEnvelopes): Batch {
  if (bytes.length > limits.batchBytesMax)
    throw new LayoutError(
      `the batch has ${String(bytes.length)} bytes, which exceeds the limit of ${String(limits.batchBytesMax)}`,
    );
  const reader = new Reader(bytes);
  const layout = reader.u8();
  if (layout !== LAYOUT) throw new LayoutError(`batch layout ${String(layout)} is unknown`);
  const time = reader.u64() as Millis;
  const count = reader.count(limits.requestsMax, BATCH_OVERHEAD_BYTES.envelope + 1);
  if (count === 0) throw new LayoutError('the batch contains no envelopes');
  const envelopes: Envelope[] = [];
  let requests = 0;
  let keepsBytes = false;
  for (let i = 0; i < count; i++) {
    const view = reader.long(limits.envelopeBytesMax);
    const envelope = decodeEnvelope(hash, view, limits, known);
    keepsBytes ||= envelope.bytes === view;
    requests += envelope.summary.count;
    if (requests > limits.requestsMax)
      throw new LayoutError(`the batch exceeds the limit of ${String(limits.requestsMax)} requests`);
    envelopes.push(envelope);
  }
  reader.end();
  const size = bytes.length;
  const batch = { time, envelopes, size, digest: digestOfBytes(merkleRoot(hash, leavesOf({ time, envelopes }))) };
  if (keepsBytes) encodings.set(batch, bytes);
  return batch;
}

/** A Merkle proof that an envelope is in a batch, as used in a decision certificate (Spec §9.8). */
export interface BatchProof {
  /** The number of envelopes in the batch. */
  readonly count: number;
  /** The zero-based index of the envelope in the batch. */
  readonly index: number;
  readonly path: readonly Uint8Array[];
}

/** Returns the inclusion proof for the envelope at `index`. Throws a RangeError if the index is outside the batch. */
export function proveEnvelope(hash: Hash, batch: Batch, index: number): BatchProof {
  if (index < 0 || index >= batch.envelopes.length)
    throw new RangeError(`the batch has no envelope at index ${String(index)}`);
  return { count: batch.envelopes.length, index, path: merklePath(hash, leavesOf(batch), index + 1) };
}

/** Returns true if the proof shows that the envelope is in the batch with this digest. */
export function verifyEnvelopeInBatch(hash: Hash, envelopeId: Digest, proof: BatchProof, batchDigest: Digest): boolean {
  return verifyMerklePath(
    hash,
    digestBytes(envelopeId),
    proof.index + 1,
    proof.count + 1,
    proof.path,
    digestBytes(batchDigest),
  );
}
