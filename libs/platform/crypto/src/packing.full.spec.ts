import { deflateRawSync } from 'node:zlib';
import {
  createBatch,
  decodeFrame,
  decodeTransportFrame,
  encodeMessage,
  HEADER_BYTES,
  isRejection,
  millis,
  nodeId,
  OBSERVER,
  PACKED_VERSION,
  packMessage,
  sequence,
  view,
  wireLimits,
  type Rejection,
} from '@concordat/protocol';
import * as fc from 'fast-check';
import { deflate, inflate } from './deflate';
import { nativeHash } from './hash';
import { request, TestSwarm } from './testing/swarm';
import { codeOf } from './testing/verdicts';

const swarm = new TestSwarm();
const messageVerifier = swarm.messageVerifier();
const limits = wireLimits(swarm.committee.table);
const SIGNATURE_END = HEADER_BYTES + 2 + 64;

/** Returns a PRE-PREPARE with one request that compresses well. */
const wordy = (value = 'to be or not to be '.repeat(40)) => {
  const batch = createBatch(nativeHash, millis(1_700_000_000_000), [
    swarm.client.signEnvelope({ firstNonce: 1n, requests: [request(value)] }),
  ]);
  return swarm.signMessage(0, {
    kind: 'prePrepare',
    view: view(0),
    sequence: sequence(1),
    digest: batch.digest,
    batch,
  });
};
const message = wordy();
const plain = encodeMessage(message);
const packed = packMessage(plain, limits, deflate);

/**
 * Returns a compressed message that contains `stream` as its compressed data, and declares `length` as its uncompressed
 * size.
 */
const forged = (length: number, stream: Uint8Array, of = plain): Uint8Array => {
  const announced = new Uint8Array(4);
  new DataView(announced.buffer).setUint32(0, length);
  return Uint8Array.from([PACKED_VERSION, ...of.subarray(1, SIGNATURE_END), ...announced, ...stream]);
};
const reasonOf = (bytes: Uint8Array): string => {
  const verdict = messageVerifier.verify(bytes);
  return isRejection(verdict) ? `${verdict.code}: ${verdict.reason}` : 'accepted';
};
const payloadOf = (bytes: Uint8Array): Uint8Array => bytes.subarray(SIGNATURE_END);

describe('message compression', () => {
  it('shrinks a message, keeps its header and signature, and decodes to the original', () => {
    expect(packed.length).toBeLessThan(plain.length / 2);
    expect(packed.subarray(1, SIGNATURE_END)).toEqual(plain.subarray(1, SIGNATURE_END));
    expect(messageVerifier.verify(packed)).toEqual(message);
    expect(messageVerifier.verify(packed)).toEqual(messageVerifier.verify(plain));
  });

  const linear = new TestSwarm('ed25519', 4, 'linear', 'hotstuff');
  const rows = [swarm, linear].flatMap((by) =>
    by.kinds.map((kind) => ({ kind, by, engine: by.committee.table.engine })),
  );
  it.each(rows)('round-trips a $engine $kind message', ({ kind, by }) => {
    const original = by.messages()[kind];
    const bytes = encodeMessage(original);
    const travels = packMessage(bytes, wireLimits(by.committee.table), deflate);
    expect(travels.length).toBeLessThanOrEqual(bytes.length);
    expect(by.messageVerifier().verify(travels)).toEqual(original);
  });

  it('leaves a message uncompressed if compressing it would save no bytes', () => {
    const vote = encodeMessage(swarm.messages().commit);
    expect(packMessage(vote, limits, deflate)).toBe(vote);
    expect(packMessage(plain, limits, (bytes) => bytes)).toBe(plain);
  });

  it('is forbidden for unauthenticated messages: senders do not compress them, and receivers reject compressed ones', () => {
    for (const bytes of [
      encodeMessage(swarm.messages().epochChange),
      encodeMessage(
        swarm.signMessage(
          OBSERVER,
          { ...swarm.drafts().fetch.draft, kind: 'fetch', origin: nodeId('x') },
          () => new Uint8Array(64),
        ),
      ),
    ]) {
      expect(packMessage(bytes, limits, () => new Uint8Array(1))).toBe(bytes);
      const verdict = decodeTransportFrame(forged(100, deflate(new Uint8Array(100)), bytes), limits);
      expect((verdict as Rejection).reason).toContain('must not be compressed');
    }
  });

  it('is only for network transport: the decoder for stored messages rejects a compressed message', () => {
    expect(decodeFrame(packed, limits)).toMatchObject({ code: 'unsupported_version' });
  });
});

describe('message decompression', () => {
  const payload = payloadOf(plain);
  const stream = deflate(payload);
  const bomb = deflateRawSync(new Uint8Array(64 * 1024 * 1024));

  it.each([
    ['a length above the largest message', forged(limits.messageBytesMax, stream), 'oversized'],
    ['a declared length of 2^32 - 1', forged(0xffff_ffff, stream), 'oversized'],
    ['a declared length of 0', forged(0, stream), 'malformed'],
    ['a declared length one byte too short', forged(payload.length - 1, stream), 'malformed'],
    ['a declared length one byte too long', forged(payload.length + 1, stream), 'malformed'],
    ['a decompression bomb', forged(4096, bomb.subarray(0, 2048)), 'malformed'],
    ['a stream that is cut short', forged(payload.length, stream.subarray(0, -1)), 'malformed'],
    ['bytes after the stream', forged(payload.length, Uint8Array.from([...stream, 0])), 'malformed'],
    ['empty compressed data', forged(payload.length, new Uint8Array(0)), 'malformed'],
    ['random bytes', forged(payload.length, nativeHash(payload)), 'malformed'],
    ['data that is no shorter than the original', forged(payload.length, payload), 'malformed'],
    ['a truncated length field', plain.with(0, PACKED_VERSION).subarray(0, SIGNATURE_END + 3), 'malformed'],
    ['other content of the same length', forged(payload.length, deflate(payload.with(7, 1))), 'bad_digest'],
  ])('rejects %s', (_, bytes, code) => {
    expect(reasonOf(bytes)).toMatch(new RegExp(`^${code}: `));
  });

  it('is not attempted if the sender is not a member, the signature is invalid, or the receiver filters the message out', () => {
    const bytes = forged(4096, bomb.subarray(0, 2048));
    expect(codeOf(messageVerifier.verify(bytes.with(SIGNATURE_END - 1, (bytes[SIGNATURE_END - 1] ?? 0) ^ 1)))).toBe(
      'bad_signature',
    );
    expect(codeOf(messageVerifier.verify(bytes.with(11, 9)))).toBe('not_a_member');
    const admit = (): Rejection => ({ rejected: true, code: 'redundant', reason: 'known' });
    expect(codeOf(swarm.messageVerifier({ admit }).verify(bytes))).toBe('redundant');
  });

  it('never outputs more bytes than the message declares, and does not throw on random input', async () => {
    expect(inflate(bomb, 1000)).toBeUndefined();
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.integer({ min: 1, max: 4096 }), (bytes, length) => {
        const inflated = inflate(bytes, length);
        expect(inflated === undefined || inflated.length === length).toBe(true);
        expect(codeOf(messageVerifier.verify(forged(length, bytes)))).not.toBe('accepted');
      }),
      { numRuns: 500 },
    );
  });

  it('returns the original bytes as a plain Uint8Array', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 1, maxLength: 5000 }), (bytes) => {
        const inflated = inflate(deflate(bytes), bytes.length);
        expect(inflated).toEqual(bytes);
        expect(Buffer.isBuffer(inflated)).toBe(false);
      }),
    );
  });
});
