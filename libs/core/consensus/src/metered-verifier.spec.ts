import { MeteredVerifier } from './metered-verifier';
import { envelopeOf, testExecutionVerifier } from './testing/fixtures';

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
