import { LayoutError, Reader, Writer } from '@concordat/protocol';
import {
  decodeScalar,
  encodeScalar,
  isThresholdRefusal,
  ristrettoGroup as group,
  SCALAR_BYTES,
  type Ciphertext,
  type RistrettoPoint,
} from '@concordat/threshold';
import { refuse, type BallotRefusal } from './refusal';

/** The format version of an encrypted choice. */
const CHOICE_VERSION = 1;
/** The minimum number of choices in a ballot. */
export const CHOICES_MIN = 2;
/** The maximum number of choices in a ballot. */
export const CHOICES_MAX = 16;

/**
 * The commitment of a Chaum-Pedersen proof. The proof shows that two points are r * base and r * key for the same
 * secret scalar r.
 */
export interface Commitment {
  readonly onBase: RistrettoPoint;
  readonly onKey: RistrettoPoint;
}

/**
 * The commitments of the proof that a ciphertext encrypts 0 or 1. The proof has one branch for each value. The voter
 * proves the true branch and simulates the other, and a verifier cannot distinguish them.
 */
export interface BitCommitments {
  readonly zero: Commitment;
  readonly one: Commitment;
}

/**
 * The responses of the proof that a ciphertext encrypts 0 or 1. The challenge of the branch for 1 is not stored: it
 * equals the overall challenge minus `zeroChallenge`.
 */
export interface BitScalars {
  readonly zeroChallenge: bigint;
  readonly zeroResponse: bigint;
  readonly oneResponse: bigint;
}

/** The points of an encrypted choice: one ciphertext of 0 or 1 per choice, and the commitments of the proofs. */
export interface ChoicePoints {
  readonly ciphertexts: readonly Ciphertext<RistrettoPoint>[];
  readonly bits: readonly BitCommitments[];
  /** The commitment of the proof that the encrypted values add up to 1. */
  readonly sum: Commitment;
}

/** The scalars of an encrypted choice's proofs. */
export interface ChoiceScalars {
  readonly bits: readonly BitScalars[];
  readonly sumResponse: bigint;
}

const headBytes = (choices: number): number => 2 + (6 * choices + 2) * group.pointBytes;

/** Returns the size of an encrypted vote in a ballot with this many choices. */
export const choiceBytes = (choices: number): number => headBytes(choices) + (3 * choices + 1) * SCALAR_BYTES;

/**
 * Returns the part of an encrypted choice that is hashed into the challenge: the version, the number of choices, and
 * all points.
 */
export const headOf = (bytes: Uint8Array, choices: number): Uint8Array => bytes.subarray(0, headBytes(choices));

/**
 * Encodes `u8 version, u8 choices` and then all points: the ciphertexts, each choice's commitments for 0 and 1, and the
 * commitment of the sum proof.
 */
export function encodeHead({ ciphertexts, bits, sum }: ChoicePoints): Uint8Array {
  const commitments = [...bits.flatMap(({ zero, one }) => [zero, one]), sum];
  const points = [
    ...ciphertexts.flatMap(({ ephemeral, body }) => [ephemeral, body]),
    ...commitments.flatMap(({ onBase, onKey }) => [onBase, onKey]),
  ];
  const writer = new Writer(choiceBytes(bits.length)).u8(CHOICE_VERSION).u8(bits.length);
  for (const point of group.encodeAll(points)) writer.raw(point);
  return writer.bytes();
}

/**
 * Encodes a complete encrypted vote, in this order:
 *
 * 1. The output of `encodeHead`.
 * 2. For each choice, the challenge for 0, the response for 0 and the response for 1.
 * 3. The response of the sum proof.
 */
export function encodeChoice(head: Uint8Array, { bits, sumResponse }: ChoiceScalars): Uint8Array {
  const writer = new Writer(choiceBytes(bits.length)).raw(head);
  const scalars = bits.flatMap((bit) => [bit.zeroChallenge, bit.zeroResponse, bit.oneResponse]);
  for (const scalar of [...scalars, sumResponse]) writer.raw(encodeScalar(scalar));
  return writer.bytes();
}

/** Carries a refusal out of nested decoding functions. It never escapes `decodeChoice`. */
class Refused extends Error {
  constructor(readonly refusal: BallotRefusal) {
    super(refusal.reason);
  }
}

function readPoint(reader: Reader, what: string): RistrettoPoint {
  const point = group.decode(reader.raw(group.pointBytes), what);
  if (!isThresholdRefusal(point)) return point;
  throw new Refused(refuse(point.code === 'identity_point' ? 'identity_point' : 'not_a_point', point.reason));
}

function readScalar(reader: Reader, what: string): bigint {
  const scalar = decodeScalar(group, reader.raw(SCALAR_BYTES), what);
  if (!isThresholdRefusal(scalar)) return scalar;
  throw new Refused(refuse('not_a_scalar', scalar.reason));
}

const readCommitment = (reader: Reader, what: string): Commitment => ({
  onBase: readPoint(reader, what),
  onKey: readPoint(reader, what),
});

function readChoice(reader: Reader, choices: number): ChoicePoints & { readonly scalars: ChoiceScalars } {
  const labels = Array.from({ length: choices }, (_, at) => `choice ${String(at)}`);
  const ciphertexts = labels.map((what) => ({
    ephemeral: readPoint(reader, `ciphertext of ${what}`),
    body: readPoint(reader, `ciphertext of ${what}`),
  }));
  const bits = labels.map((what) => ({
    zero: readCommitment(reader, `proof of ${what}`),
    one: readCommitment(reader, `proof of ${what}`),
  }));
  const sum = readCommitment(reader, 'proof of the sum');
  const scalars = labels.map((what) => ({
    zeroChallenge: readScalar(reader, `challenge of ${what}`),
    zeroResponse: readScalar(reader, `response of ${what}`),
    oneResponse: readScalar(reader, `response of ${what}`),
  }));
  return { ciphertexts, bits, sum, scalars: { bits: scalars, sumResponse: readScalar(reader, 'response of the sum') } };
}

/** Decodes the output of `encodeChoice`, accepting only the canonical encoding. Does not verify the proofs. */
export function decodeChoice(
  bytes: Uint8Array,
  choices: number,
): (ChoicePoints & { readonly scalars: ChoiceScalars }) | BallotRefusal {
  try {
    const reader = new Reader(bytes);
    const [version, count] = [reader.u8(), reader.u8()];
    if (version !== CHOICE_VERSION)
      return refuse('wrong_version', `the vote has the unknown format version ${String(version)}`);
    if (count !== choices)
      return refuse('wrong_choices', `the vote is for ${String(count)} choices, but the ballot has ${String(choices)}`);
    // Check the length before any curve arithmetic, so that a vote of the wrong size is cheap to reject.
    if (bytes.length !== choiceBytes(choices))
      return refuse('malformed', `a vote must have ${String(choiceBytes(choices))} bytes, not ${String(bytes.length)}`);
    return readChoice(reader, choices);
  } catch (error) {
    if (error instanceof Refused) return error.refusal;
    if (error instanceof LayoutError) return refuse('malformed', error.message);
    throw error;
  }
}
