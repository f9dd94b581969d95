import { createBatch } from './batch';
import { decodeFrame, decodePayload, encodeMessage, encodePayload, payloadDigest } from '../messages/codec';
import { portableHash } from '../portable-hash';
import { millis, sequence } from '../ids';
import { FETCH_PAGES_MAX, type Signed } from '../messages/messages';
import { isRejection, type Rejection } from '../messages/rejection';
import { decodeEnvelope } from './envelope';
import { DEPLOY_REQUEST_BYTES_MAX, STATE_REQUEST_BYTES_MAX, VALUE_BYTES_MAX, type Category } from './request';
import type { Draft } from '../messages/sign-message';
import { PAGES_CHUNK, PAGES_CHUNK_BYTES, STATE_CHUNK_BYTES, stateDigest } from '../messages/state-chunks';
import { sampleMessage } from '../testing/samples';
import { createSwarm, someContent, someDigest, someRequest } from '../testing/swarm';
import { checkContent } from '../messages/validity';

// This swarm's batches are small, so its largest message is a state transfer chunk.
const swarm = createSwarm({ table: { batchBytesMax: 16 * 1024 } });
const [fetch, offer, chunk] = [
  sampleMessage(swarm, 'fetch', 'fetch chunks'),
  sampleMessage(swarm, 'snapshot'),
  sampleMessage(swarm, 'chunk'),
];
const shared = { pages: someDigest('pages'), revision: 7 };
const shape = { ...offer.shape, shared };
const content = { ...someContent(''), stateDigest: stateDigest(portableHash, shape) };
const sharedOffer = { ...offer, shape, certificate: swarm.checkpointCertificate(16, content, [0, 1, 2]) };
const forPages = (length: number, count = 0): Draft => ({
  ...fetch,
  snapshot: { sequence: sequence(16), from: 0, count, pages: Array.from({ length }, (_, n) => 2 ** 32 - 1 - n) },
});
const ofPages = (bytes: number, more = {}): Draft => ({
  ...chunk,
  ...{ index: PAGES_CHUNK, bytes: new Uint8Array(bytes).fill(1), path: [] },
  ...more,
});

function open(message: Signed): Signed | Rejection {
  const frame = decodeFrame(encodeMessage(message), swarm.limits);
  return isRejection(frame) ? frame : decodePayload(portableHash, frame, swarm.limits);
}

describe("validation of the messages that transfer the state's Merkle tree to a peer", () => {
  it.each<[string, Draft]>([
    ['a FETCH of one page', forPages(1)],
    ['a FETCH of the maximum number of pages', forPages(FETCH_PAGES_MAX)],
    ['a state offer with a page tree root', sharedOffer],
    ['the largest chunk of pages', ofPages(PAGES_CHUNK_BYTES)],
  ])('round-trips and accepts %s', (_, draft) => {
    const message = swarm.signMessage(1, draft);
    expect(open(message)).toEqual(message);
    expect(checkContent(swarm.context, message)).toBeUndefined();
  });

  it.each<[string, Draft]>([
    ['a FETCH of too many pages', forPages(FETCH_PAGES_MAX + 1)],
    ['a FETCH of both chunks and pages', forPages(1, 1)],
    ['a chunk of pages that is too large', ofPages(PAGES_CHUNK_BYTES + 1)],
    ['a chunk of pages with a path', ofPages(1, { path: [new Uint8Array(32)] })],
    ['an oversized ordinary chunk', ofPages(STATE_CHUNK_BYTES + 1, { index: 0 })],
  ])('rejects %s', (_, draft) => {
    expect(isRejection(open(swarm.signMessage(1, draft)))).toBe(true);
  });

  it.each<[string, Draft]>([
    ['page index', forPages(2)],
    ['page tree root', sharedOffer],
  ])('rejects a truncated %s', (_, draft) => {
    const message = swarm.signMessage(1, draft);
    const payload = encodePayload(message).subarray(0, -1);
    const statement = { ...message, digest: payloadDigest(portableHash, message, payload) };
    const frame = { statement, signature: message.signature, payload };
    expect(decodePayload(portableHash, frame, swarm.limits)).toMatchObject({ code: 'malformed' });
  });

  it.each([
    ['another root', { ...shape, shared: { ...shared, pages: someDigest('other') } }],
    ['another revision', { ...shape, shared: { ...shared, revision: 8 } }],
    ['no pages', offer.shape],
  ])('rejects an offered snapshot that does not match its checkpoint certificate (the offer has %s)', (_, other) => {
    const message = swarm.signMessage(1, { ...sharedOffer, shape: other });
    expect(checkContent(swarm.context, message)).toMatchObject({ code: 'bad_certificate' });
  });
});

describe('requests that operate on keys, locks or tickets', () => {
  it.each([
    [1, 'malformed'],
    [2, undefined],
  ])('are rejected in protocol version 1 and accepted in version 2 (version %i, error: %s)', (protocol, code) => {
    const by = createSwarm({ table: { protocol } });
    const envelopes = [by.clientEnvelope('client', 1n, [someRequest('a'), someRequest('b', { category: 'state' })])];
    const batch = createBatch(portableHash, millis(1), envelopes);
    const drafts: Draft[] = [
      { ...sampleMessage(by, 'prePrepare'), digest: batch.digest, batch },
      { ...sampleMessage(by, 'requests'), envelopes },
    ];
    expect(drafts.map((draft) => checkContent(by.context, by.signMessage(0, draft))?.code)).toEqual([code, code]);
  });

  it.each<[Category, number, number]>([
    ['state', STATE_REQUEST_BYTES_MAX, 4],
    ['state', DEPLOY_REQUEST_BYTES_MAX, 5],
    ['general', VALUE_BYTES_MAX, 5],
  ])(
    'have a different size limit than general-purpose requests (category "%s": %i bytes)',
    (category, bytes, protocol) => {
      const by = createSwarm({ table: { protocol } });
      const decode = (length: number) => {
        const envelope = by.clientEnvelope('client', 1n, [
          someRequest('', { category, value: new Uint8Array(length) }),
        ]);
        return decodeEnvelope(portableHash, envelope.bytes, by.limits).requests[0]?.value.length;
      };
      expect(decode(bytes)).toBe(bytes);
      expect(() => decode(bytes + 1)).toThrow(String(bytes));
    },
  );
});
