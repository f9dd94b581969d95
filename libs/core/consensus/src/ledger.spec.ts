import { createBatch, portableHash, type Millis, type Sequence } from '@concordat/protocol';
import { batchOf, envelopeOf, testCommittee, testLedger, type EnvelopeOptions } from './testing/fixtures';
import { isExecuted, type Ledger } from './ledger';

const committee = testCommittee(4, { clientsMax: 3, nonceWindow: 64, requestLifetimeMaxMs: 60_000 });
const newLedger = (): Ledger => testLedger(committee);
const batchAt = (time: number, ...envelopes: readonly [string, EnvelopeOptions?][]) =>
  createBatch(
    portableHash,
    time as Millis,
    envelopes.map(([name, options]) => envelopeOf(name, options)),
  );

/** Executes the batches in order and returns their outcomes. */
function outcomes(ledger: Ledger, ...batches: (ReturnType<typeof batchAt> | undefined)[]): number[][] {
  return batches.map((batch) => [...ledger.execute((ledger.executed + 1) as Sequence, batch).outcomes]);
}

describe('execution of ordered requests by the replicated state machine', () => {
  it.each([
    ['a request with an unused nonce is decided', [batchAt(1000, ['A'])], [[0]]],
    [
      'a reused nonce is a duplicate, even with different content',
      [batchAt(1000, ['A']), batchAt(1000, ['A', { text: 'other' }])],
      [[0], [1]],
    ],
    [
      'only the new requests of a partly executed request bundle are decided',
      [batchAt(1000, ['A']), batchAt(1000, ['A', { count: 3 }])],
      [[0], [1, 0, 0]],
    ],
    [
      'a request whose deadline is before the timestamp of its batch is expired',
      [batchAt(2000, ['A', { expiresAt: 1999 }])],
      [[2]],
    ],
    ['a request exactly at its deadline is decided', [batchAt(2000, ['A', { expiresAt: 2000 }])], [[0]]],
    [
      'the nonce of an expired request can be used again',
      [batchAt(2000, ['A', { expiresAt: 1999 }]), batchAt(2000, ['A'])],
      [[2], [0]],
    ],
    ['a deadline further ahead than allowed is refused', [batchAt(1000, ['A', { expiresAt: 61_001 }])], [[3]]],
    [
      'a nonce too far below the highest nonce of its client is refused',
      [batchAt(1000, ['A', { nonce: 100n }]), batchAt(1000, ['A', { nonce: 36n }])],
      [[0], [3]],
    ],
    [
      'a nonce slightly below the highest nonce of its client is decided out of order',
      [batchAt(1000, ['A', { nonce: 100n }]), batchAt(1000, ['A', { nonce: 37n }])],
      [[0], [0]],
    ],
    [
      'a new client is refused when the limit on tracked clients is reached',
      [batchAt(1000, ['A'], ['B'], ['C'], ['D'])],
      [[0, 0, 0, 3]],
    ],
    ['a no-op batch produces no request results', [undefined], [[]]],
  ])('%s', (_, batches, expected) => {
    expect(outcomes(newLedger(), ...batches)).toEqual(expected);
  });

  it('never moves the agreed time of the log backwards', () => {
    const ledger = newLedger();
    outcomes(ledger, batchAt(5000, ['A']), batchAt(4000, ['B']));
    expect(ledger.logTime).toBe(5000);
  });

  it('throws when a sequence is skipped', () => {
    expect(() => newLedger().execute(2 as Sequence, undefined)).toThrow(
      'sequence 2 must directly follow the last executed sequence, 0',
    );
  });

  it('computes a different log hash if the order, content or time of the batches differs', () => {
    const heads = [
      [batchAt(1000, ['A']), batchAt(1000, ['B'])],
      [batchAt(1000, ['B']), batchAt(1000, ['A'])],
      [batchAt(1000, ['A']), undefined],
      [batchAt(1001, ['A']), batchAt(1000, ['B'])],
    ].map((batches) => {
      const ledger = newLedger();
      outcomes(ledger, ...batches);
      return ledger.headDigest;
    });
    expect(new Set(heads).size).toBe(4);
  });
});

describe('the state of the replicated state machine', () => {
  it('is identical after encoding and restoring', () => {
    const ledger = newLedger();
    outcomes(ledger, batchAt(1000, ['A', { nonce: 70n, count: 3 }], ['B']), batchAt(2000, ['A', { nonce: 10n }]));
    const copy = newLedger();
    copy.restore(ledger.encode());
    expect(copy.encode()).toEqual(ledger.encode());
    expect(copy.checkpoint().content).toEqual(ledger.checkpoint().content);
    expect(
      [copy, ledger].map((each) => outcomes(each, batchAt(2000, ['A', { nonce: 72n }], ['A', { nonce: 9n }]))[0]),
    ).toEqual([
      [1, 0],
      [1, 0],
    ]);
  });

  it('encodes the table of used nonces per client independently of the order in which clients arrived', () => {
    const one = newLedger();
    const two = newLedger();
    outcomes(one, batchAt(1000, ['A'], ['B']));
    outcomes(two, batchAt(1000, ['B'], ['A']));
    // The first 97 bytes include the history hash, which depends on the order of requests. Compare only the tables
    // after them.
    expect(one.encode().subarray(97)).toEqual(two.encode().subarray(97));
    expect(one.checkpoint().content.stateDigest).not.toBe(two.checkpoint().content.stateDigest);
  });

  it('yields an identical checkpoint when restored from a snapshot, both before and after inactive clients are forgotten', () => {
    const ledger = newLedger();
    const later = (time: number): EnvelopeOptions => ({ expiresAt: time + 1000 });
    for (const [time, name] of [
      [1_000, 'C'],
      [2_000, 'B'],
      [200_000, 'A'],
    ] as const) {
      outcomes(ledger, batchAt(time, [name, later(time)]));
      const { content, tree } = ledger.checkpoint();
      const again = newLedger();
      again.restore(tree.state);
      expect(again.checkpoint().content).toEqual(content);
    }
  });

  it('forgets a client at the first checkpoint after its requests can no longer be valid, yet still rejects replays of them', () => {
    const ledger = newLedger();
    outcomes(
      ledger,
      batchAt(1000, ['A', { expiresAt: 2000 }], ['B', { expiresAt: 50_000 }], ['C', { expiresAt: 50_000 }]),
    );
    // The ledger remembers a client until time 71 000. That is the execution time (1000), plus the request lifetime (60
    // 000), plus the allowed clock skew (10 000).
    outcomes(ledger, batchAt(71_000, ['B', { nonce: 2n, expiresAt: 90_000 }]));
    ledger.checkpoint();
    expect(ledger.hasRoomFor('c:new')).toBe(false);
    outcomes(ledger, batchAt(71_001, ['B', { nonce: 3n, expiresAt: 90_000 }]));
    ledger.checkpoint();
    expect(ledger.hasRoomFor('c:new')).toBe(true);
    expect(
      outcomes(ledger, batchAt(71_001, ['A', { expiresAt: 2000 }], ['B', { nonce: 3n, expiresAt: 90_000 }])),
    ).toEqual([[2, 1]]);
  });

  it('reports a signed request bundle as executed only if all its requests are executed', () => {
    const ledger = newLedger();
    outcomes(ledger, batchAt(1000, ['A']));
    expect(isExecuted(ledger, envelopeOf('A'))).toBe(true);
    expect(isExecuted(ledger, envelopeOf('A', { count: 2 }))).toBe(false);
    expect(isExecuted(ledger, envelopeOf('B'))).toBe(false);
  });
});

describe('the test helper that builds a request batch from a name', () => {
  it('returns the same digest for the same name', () => {
    expect(batchOf('A').digest).toBe(batchOf('A').digest);
  });
});
