import { OUTCOMES, sequence, SIGNATURE_BOUNDS } from '@concordat/protocol';
import { MeteredVerifier } from './metered-verifier';
import type { Module } from './modules/module';
import { batchOf, envelopeOf, testCommittee, testExecutionVerifier, testLedger } from './testing/fixtures';

const BYTES = new Uint8Array(32);

it.each([
  [100, 1, true],
  [32, 2, true],
  [64, 1, false],
])(
  '%i of 100 requests run if each has %i signatures (accepted: %s), and so does another category',
  (expected, signatures, isAccepted) => {
    const verifier = new MeteredVerifier(testExecutionVerifier);
    const envelope = envelopeOf('a');
    const execute = jest.fn(() => {
      for (let count = 0; count < signatures; count++) verifier.verify(BYTES, BYTES, BYTES);
      return isAccepted;
    });
    for (let count = 0; count < 100; count++) verifier.run(envelope, 'ballot', execute);
    expect(execute).toHaveBeenCalledTimes(expected);
    expect(verifier.run(envelope, 'log_head', () => true)).toBe(true);
  },
);

it('the signatures that access control verifies do not count, because a member may have cached them', () => {
  const accessControl: Module = {
    name: 'access',
    categories: ['state'],
    create: ({ verify }) => ({
      permits: () => Array.from({ length: SIGNATURE_BOUNDS.envelope }, () => verify(BYTES, BYTES, BYTES)).length > 0,
      execute: () => ({ outcome: 'decided' }),
      encode: () => undefined,
      restore: () => undefined,
      beginEpoch: () => undefined,
      view: () => undefined,
    }),
  };
  const ledger = testLedger(testCommittee(4, { protocol: 6 }), [accessControl]);
  ledger.execute(sequence(1), batchOf('a', { nonce: 9n }));
  // Nonces below the highest one make the ledger execute each request separately.
  const { outcomes } = ledger.execute(sequence(2), batchOf('a', { count: 2 }));
  expect([...outcomes]).toEqual([OUTCOMES.decided, OUTCOMES.decided]);
});
