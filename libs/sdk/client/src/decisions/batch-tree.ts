import { digestBytes, MerkleTree, Writer, type Batch, type Envelope, type Hash } from '@concordat/protocol';

/** The fields of an envelope. A program may pass them as a plain object. */
export type PlainEnvelope = Omit<Envelope, 'summary' | 'decodeRequests'>;

/** A batch whose envelopes may be plain objects. */
export interface PlainBatch extends Omit<Batch, 'envelopes'> {
  readonly envelopes: readonly PlainEnvelope[];
}

/** Encodes the first leaf of a batch's Merkle tree: the batch's time and its number of envelopes. */
export const batchHeaderLeaf = (time: number, count: number): Uint8Array => new Writer(10).u64(time).u16(count).bytes();

/**
 * Builds a batch's Merkle tree and keeps all nodes, so that computing a path needs no hashing. Leaf 0 is the header,
 * and leaf i + 1 is envelope i.
 */
export const batchTree = (hash: Hash, { time, envelopes }: Pick<PlainBatch, 'time' | 'envelopes'>): MerkleTree =>
  new MerkleTree(hash, [batchHeaderLeaf(time, envelopes.length), ...envelopes.map(({ id }) => digestBytes(id))]);
