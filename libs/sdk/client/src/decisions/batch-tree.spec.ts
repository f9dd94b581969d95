import { nativeHash } from '@concordat/crypto';
import { assembleEnvelope, createBatch, millis, proveEnvelope, type Envelope } from '@concordat/protocol';
import { batchTree } from './batch-tree';

const BODY = { signer: { kind: 'client', publicKey: new Uint8Array(32) }, firstNonce: 1n, requests: [] } as const;

/** Returns a stub envelope. A batch's tree uses only the id and the bytes. */
const envelopeOf = (index: number): Envelope =>
  assembleEnvelope(nativeHash, BODY, Uint8Array.of(index), new Uint8Array(64));

describe('Merkle tree over the envelopes (signed groups of requests) of a batch', () => {
  it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 31, 32, 33, 100])(
    'returns RFC 9162 inclusion proofs for %i envelopes',
    (count) => {
      const batch = createBatch(
        nativeHash,
        millis(1),
        Array.from({ length: count }, (_, index) => envelopeOf(index)),
      );
      const tree = batchTree(nativeHash, batch);
      for (let index = 0; index < count; index++)
        expect(tree.path(index + 1)).toEqual(proveEnvelope(nativeHash, batch, index).path);
    },
  );
});
