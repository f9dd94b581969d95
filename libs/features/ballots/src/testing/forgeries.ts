import { ed25519 } from '@noble/curves/ed25519.js';
import { unlessThrown, Writer } from '@concordat/protocol';
import { hashToScalar, ristrettoGroup as group, type Ciphertext, type RistrettoPoint } from '@concordat/threshold';
import {
  decodeChoice,
  encodeChoice,
  encodeHead,
  headOf,
  type BitCommitments,
  type BitScalars,
  type ChoicePoints,
  type Commitment,
} from '../choice-codec';
import { challengeOf, type ChoiceStatement } from '../encrypt-choice';
import { good } from './ballot';

const Fn = ed25519.Point.Fn;
const times = (point: RistrettoPoint, scalar: bigint): RistrettoPoint => group.scalePublic(point, scalar);
const committed = (key: RistrettoPoint, nonce: bigint): Commitment => ({
  onBase: times(group.base, nonce),
  onKey: times(key, nonce),
});
const encrypted = (key: RistrettoPoint, nonce: bigint, value: bigint): Ciphertext<RistrettoPoint> => ({
  ephemeral: times(group.base, nonce),
  body: group.add(times(group.base, value), times(key, nonce)),
});

/** Returns the encoded length of the version, the number of choices and the ciphertexts. */
const ciphertextsEnd = (choices: number): number => 2 + 2 * group.pointBytes * choices;

/**
 * Returns the challenge of a faulty verifier that omits the commitments from the hash. A forger knows this challenge
 * before choosing the commitments.
 */
const earlyChallenge = (statement: ChoiceStatement, ciphertexts: readonly Ciphertext<RistrettoPoint>[]): bigint => {
  const sum = { onBase: group.base, onKey: group.base };
  const head = encodeHead({ ciphertexts, bits: ciphertexts.map(() => ({ zero: sum, one: sum })), sum });
  return challengeOf(statement, head.subarray(0, ciphertextsEnd(ciphertexts.length)));
};

/**
 * Forges an encrypted vote with arbitrary values that sum to 1. The proofs that each value is 0 or 1 are simulated:
 * their commitments are computed from challenges and responses that the forger chose. The vote's only defect is that
 * these challenges do not match the hash. The proof of the sum is valid.
 */
export function simulatedChoice(statement: ChoiceStatement, values: readonly bigint[]): Uint8Array {
  const { key } = statement;
  const nonces = values.map((_, at) => 100n + BigInt(at));
  const ciphertexts = values.map((value, at) => encrypted(key, nonces[at] ?? 0n, value));
  const answers: BitScalars = { zeroChallenge: 7n, zeroResponse: 8n, oneResponse: 9n };
  const oneChallenge = earlyChallenge(statement, ciphertexts) - answers.zeroChallenge;
  const bits = ciphertexts.map(({ ephemeral, body }): BitCommitments => {
    const branch = (hidden: RistrettoPoint, challenge: bigint, response: bigint): Commitment => {
      const { onBase, onKey } = committed(key, response);
      return {
        onBase: group.subtract(onBase, times(ephemeral, challenge)),
        onKey: group.subtract(onKey, times(hidden, challenge)),
      };
    };
    return {
      zero: branch(body, answers.zeroChallenge, answers.zeroResponse),
      one: branch(group.subtract(body, group.base), oneChallenge, answers.oneResponse),
    };
  });
  const sumNonce = 55n;
  const head = encodeHead({ ciphertexts, bits, sum: committed(key, sumNonce) });
  const sumResponse = Fn.create(sumNonce + challengeOf(statement, head) * nonces.reduce((a, b) => a + b));
  return encodeChoice(head, { bits: values.map(() => answers), sumResponse });
}

const rootOf = (square: bigint): bigint | undefined => unlessThrown(() => Fn.sqrt(square));

/**
 * Builds the forged vote described by Bernhard, Pereira and Warinschi. The attack works if the proof's challenge is a
 * hash of only the commitments. The forger fixes the commitments and the challenge first, and then solves for values m
 * and 1 - m whose ciphertexts satisfy the proof. The forged vote moves m votes from one choice to the other.
 */
export function weakForgery(statement: ChoiceStatement): { readonly bytes: Uint8Array; readonly value: bigint } {
  const { key } = statement;
  const [proofNonce, sumNonce, nonces] = [11n, 12n, [21n, 22n]] as const;
  for (let b = 13n; ; b++) {
    // A branch's commitment is (nonce * base, nonce * key + offset * base).
    const branch = (offset: bigint): Commitment => {
      const { onBase, onKey } = committed(key, proofNonce);
      return { onBase, onKey: group.add(onKey, times(group.base, offset)) };
    };
    const commitments: Omit<ChoicePoints, 'ciphertexts'> = {
      bits: [
        { zero: branch(b), one: branch(2n * b) },
        { zero: branch(-2n * b), one: branch(-b) },
      ],
      sum: committed(key, sumNonce),
    };
    const headFor = (value: bigint): Uint8Array => {
      const ciphertexts = [encrypted(key, nonces[0], value), encrypted(key, nonces[1], 1n - value)];
      return encodeHead({ ciphertexts, ...commitments });
    };
    const challenge = weakChallengeOf(statement, headFor(2n));
    // Both bit proofs require -b / m + 2b / (1 - m) = challenge. Solve this for m.
    const half = Fn.create(3n * b - challenge);
    const root = rootOf(Fn.create(half * half + 4n * challenge * b));
    if (root === undefined) continue;
    const value = Fn.div(Fn.create(root - half), Fn.create(2n * challenge));
    const answers = (nonce: bigint, zeroChallenge: bigint): BitScalars => ({
      zeroChallenge,
      zeroResponse: Fn.create(proofNonce + zeroChallenge * nonce),
      oneResponse: Fn.create(proofNonce + (challenge - zeroChallenge) * nonce),
    });
    const bits = [
      answers(nonces[0], Fn.div(Fn.create(-b), value)),
      answers(nonces[1], Fn.div(Fn.create(2n * b), Fn.create(1n - value))),
    ];
    const sumResponse = Fn.create(sumNonce + challenge * (nonces[0] + nonces[1]));
    return { bytes: encodeChoice(headFor(value), { bits, sumResponse }), value };
  }
}

/** Returns the challenge of a faulty verifier that omits the ciphertexts from the hash. */
function weakChallengeOf({ key, context }: ChoiceStatement, head: Uint8Array): bigint {
  const commitments = head.subarray(ciphertextsEnd(head[1] ?? 0));
  return hashToScalar(group, 'choice', new Writer().long(context).bytes(), group.encode(key), commitments);
}

/**
 * Returns a copy of another voter's encrypted choice, re-encrypted with different nonces and with adjusted proofs. The
 * copy's only defect is that its challenge does not match the hash.
 */
export function rerandomised(statement: ChoiceStatement, bytes: Uint8Array, choices: number): Uint8Array {
  const shift = 999n;
  const { ciphertexts, bits, sum, scalars } = good(decodeChoice(bytes, choices));
  const challenge = challengeOf(statement, headOf(bytes, choices));
  const { onBase, onKey } = committed(statement.key, shift);
  const shifted = ciphertexts.map(({ ephemeral, body }) => ({
    ephemeral: group.add(ephemeral, onBase),
    body: group.add(body, onKey),
  }));
  return encodeChoice(encodeHead({ ciphertexts: shifted, bits, sum }), {
    bits: scalars.bits.map(({ zeroChallenge, zeroResponse, oneResponse }) => ({
      zeroChallenge,
      zeroResponse: Fn.create(zeroResponse + zeroChallenge * shift),
      oneResponse: Fn.create(oneResponse + (challenge - zeroChallenge) * shift),
    })),
    sumResponse: Fn.create(scalars.sumResponse + challenge * shift * BigInt(choices)),
  });
}
