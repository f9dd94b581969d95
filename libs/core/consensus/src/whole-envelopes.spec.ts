import {
  assembleEnvelope,
  createBatch,
  decodeEnvelope,
  encodeEnvelopeBody,
  OUTCOMES,
  portableHash,
  wireLimits,
  Writer,
  type Envelope,
  type Millis,
  type Sequence,
} from '@concordat/protocol';
import * as fc from 'fast-check';
import { Deduplication } from './deduplication';
import { isExecuted } from './ledger';
import { envelopeOf, testCommittee, testLedger, type EnvelopeOptions } from './testing/fixtures';

const WINDOW = 64;
const committee = testCommittee(4, { nonceWindow: WINDOW, requestLifetimeMaxMs: 60_000 });

/** Returns a decoded envelope with one request for each of the options. */
function envelopeWith(...options: readonly EnvelopeOptions[]): Envelope {
  const requests = options.flatMap((each) => envelopeOf('A', each).requests);
  const body = { signer: envelopeOf('A').signer, firstNonce: 1n, requests };
  const { bytes } = assembleEnvelope(portableHash, body, encodeEnvelopeBody(body), new Uint8Array(64));
  return decodeEnvelope(portableHash, bytes, wireLimits(committee.table));
}

function outcomesOf(envelopes: readonly Envelope[], ledger = testLedger(committee)): number[] {
  return [...ledger.execute(1 as Sequence, createBatch(portableHash, 1000 as Millis, envelopes)).outcomes];
}

it('the state machine marks a bundle of opaque application requests as decided without decoding each request', () => {
  const envelope = envelopeWith({}, { category: 'configuration' });
  const decodeRequests = jest.spyOn(envelope, 'decodeRequests');
  const ledger = testLedger(committee);
  expect(outcomesOf([envelope], ledger)).toEqual([OUTCOMES.decided, OUTCOMES.decided]);
  expect(ledger.totalDecided).toBe(2);
  expect(isExecuted(ledger, envelope)).toBe(true);
  expect(decodeRequests).not.toHaveBeenCalled();
});

it('an expired, invalid or duplicate request does not make the other requests in its signed bundle fail', () => {
  const { decided, expired, refused, invalid, duplicate } = OUTCOMES;
  const around = (unusual: EnvelopeOptions): number[] => outcomesOf([envelopeWith({}, unusual, {})]);
  expect(around({ expiresAt: 999 })).toEqual([decided, expired, decided]);
  expect(around({ expiresAt: 61_001 })).toEqual([decided, refused, decided]);
  expect(around({ category: 'system' })).toEqual([decided, invalid, decided]);
  const overlapping = [envelopeOf('A', { nonce: 2n }), envelopeWith({}, {}, {})];
  expect(outcomesOf(overlapping)).toEqual([decided, decided, duplicate, decided]);
});

it('the request deduplication table reaches the same state whether nonces are recorded as a range or one by one', async () => {
  const encoded = (table: Deduplication): Uint8Array => {
    const writer = new Writer();
    table.write(writer);
    return writer.bytes();
  };
  const anyRanges = fc.array(fc.record({ gap: fc.nat(2 * WINDOW), count: fc.integer({ min: 1, max: 2 * WINDOW }) }));
  const property = fc.property(fc.bigInt({ min: 0n, max: 2n ** 63n }), anyRanges, (first, ranges) => {
    const together = new Deduplication(WINDOW, 1);
    const singly = new Deduplication(WINDOW, 1);
    let nonce = first;
    for (const [time, { gap, count }] of ranges.entries()) {
      nonce += BigInt(gap);
      together.markRange('c:A', nonce, count, { forgetAfter: time as Millis, groups: [] });
      for (let index = 0; index < count; index++) singly.mark('c:A', nonce++, time as Millis);
      expect(encoded(together)).toEqual(encoded(singly));
    }
  });
  await fc.assert(property, { seed: 1 });
});
