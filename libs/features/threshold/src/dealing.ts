import { equalBytes, invariant } from '@concordat/protocol';
import { challengeBit, CHALLENGE_BYTES, decodeDealing, encodeDealing, type Dealing } from './dealing-codec';
import { hashToScalar, thresholdHash, u16 } from './hashing';
import type { KeyInstance } from './instance';
import { evaluate, evaluateCommitments } from './polynomial';
import { isThresholdRefusal, refuse, type ThresholdRefusal } from './refusal';

/** The number of random bytes that a dealer needs. */
const DEALER_SEED_BYTES = 32;

/**
 * Derives the mask that encrypts the share of member `index` in one round. The mask is a hash of the round's ephemeral
 * point and of the Diffie-Hellman secret between that point and the member's encryption key.
 */
function maskOf<P>(
  { group, context }: KeyInstance<P>,
  [dealer, round, index]: readonly [number, number, number],
  point: Uint8Array,
  shared: Uint8Array,
): bigint {
  return hashToScalar(group, 'mask', context, u16(dealer), u16(round), u16(index), point, shared);
}

interface CommittedRound<P> {
  readonly point: P;
  /** Each member's mask multiplied by the base. */
  readonly maskPoints: readonly P[];
}

/** Computes a round's ephemeral point and all its masks from the ephemeral secret. */
function masksOf<P>(
  instance: KeyInstance<P>,
  dealer: number,
  round: number,
  ephemeral: bigint,
  scale: (point: P, scalar: bigint) => P,
) {
  const { group, encryptionKeys } = instance;
  const point = scale(group.base, ephemeral);
  const [encoded = new Uint8Array(0), ...shared] = group.encodeAll([
    point,
    ...encryptionKeys.map((key) => scale(key, ephemeral)),
  ]);
  const masks = shared.map((each, at) => maskOf(instance, [dealer, round, at + 1], encoded, each));
  return { point, masks };
}

/**
 * Computes the strong Fiat-Shamir challenge over the instance, the dealer, all commitments and every point of every
 * round.
 */
function challengeOf<P>(
  instance: KeyInstance<P>,
  dealer: number,
  commitments: readonly P[],
  rounds: readonly CommittedRound<P>[],
): Uint8Array {
  const { group, context } = instance;
  const points = [...commitments, ...rounds.flatMap(({ point, maskPoints }) => [point, ...maskPoints])];
  const hash = thresholdHash('challenge', context, u16(dealer), ...group.encodeAll(points));
  return hash.slice(0, CHALLENGE_BYTES);
}

/**
 * Creates an encoded dealing. The result is determined by the seed, so a restarted dealer produces the same dealing.
 * `seed` must be 32 secret random bytes; anyone who knows it learns the dealer's contribution to the key. Throws a
 * RangeError if the seed has the wrong length.
 */
export function makeDealing<P>(instance: KeyInstance<P>, dealer: number, seed: Uint8Array): Uint8Array {
  const { group, threshold, encryptionKeys, context } = instance;
  if (seed.length !== DEALER_SEED_BYTES) throw new RangeError(`the seed must have ${String(DEALER_SEED_BYTES)} bytes`);
  invariant(Number.isInteger(dealer) && dealer >= 1 && dealer <= encryptionKeys.length, 'the dealer must be a member');
  const drawn = (purpose: 'coefficient' | 'ephemeral', at: number): bigint =>
    hashToScalar(group, purpose, seed, context, u16(dealer), u16(at));
  const coefficients = Array.from({ length: threshold }, (_, at) => drawn('coefficient', at));
  const commitments = coefficients.map((coefficient) => group.scale(group.base, coefficient));
  const secrets = Array.from({ length: instance.rounds }, (_, round) => {
    const ephemeral = drawn('ephemeral', round);
    return { ephemeral, ...masksOf(instance, dealer, round, ephemeral, (a, k) => group.scale(a, k)) };
  });
  const committed = secrets.map(({ point, masks }) => ({
    point,
    maskPoints: masks.map((mask) => group.scale(group.base, mask)),
  }));
  const challenge = challengeOf(instance, dealer, commitments, committed);
  const shares = encryptionKeys.map((_, at) => evaluate(group.order, coefficients, BigInt(at + 1)));
  const rounds = secrets.map(({ ephemeral, point, masks }, round) =>
    challengeBit(challenge, round) === 0
      ? { ephemeral }
      : { point, masked: masks.map((mask, at) => (mask + (shares[at] ?? 0n)) % group.order) },
  );
  return encodeDealing(group, { dealer, commitments, challenge, rounds });
}

/** A dealing whose proof was verified, with the members' public shares computed from its commitments. */
export interface CheckedDealing<P> extends Dealing<P> {
  /** Each member's share multiplied by the base. Member i is at index i - 1. */
  readonly publicShares: readonly P[];
  /** The 64-byte hash of the encoded dealing. */
  readonly digest: Uint8Array;
}

/**
 * Verifies a dealing that `sender` submitted to the log. The result depends only on the arguments, so all members agree
 * on it. A valid dealing guarantees that every member can decrypt its share, so members never need a way to complain
 * about a bad share.
 */
export function checkDealing<P>(
  instance: KeyInstance<P>,
  sender: number,
  bytes: Uint8Array,
): CheckedDealing<P> | ThresholdRefusal {
  const { group, context, encryptionKeys } = instance;
  const dealing = decodeDealing(instance, bytes);
  if (isThresholdRefusal(dealing)) return dealing;
  const { dealer, commitments, challenge } = dealing;
  if (dealer !== sender)
    return refuse(
      'not_a_member',
      `member ${String(sender)} submitted a dealing in the name of member ${String(dealer)}`,
      sender,
    );
  const publicShares = encryptionKeys.map((_, at) => evaluateCommitments(group, commitments, BigInt(at + 1)));
  const committed = dealing.rounds.map((round, at): CommittedRound<P> => {
    if ('ephemeral' in round) {
      const { point, masks } = masksOf(instance, dealer, at, round.ephemeral, (a, k) => group.scalePublic(a, k));
      return { point, maskPoints: masks.map((mask) => group.scalePublic(group.base, mask)) };
    }
    const maskPoints = publicShares.map((share, who) =>
      group.subtract(group.scalePublic(group.base, round.masked[who] ?? 0n), share),
    );
    return { point: round.point, maskPoints };
  });
  if (!equalBytes(challengeOf(instance, dealer, commitments, committed), challenge))
    return refuse('bad_proof', `the dealing of member ${String(dealer)} has an invalid proof`, dealer);
  return { ...dealing, publicShares, digest: thresholdHash('dealing', context, bytes) };
}

/** Decrypts the share of member `index` from a verified dealing. */
export function openShare<P>(
  instance: KeyInstance<P>,
  dealing: CheckedDealing<P>,
  index: number,
  decryptionSecret: bigint,
): bigint | ThresholdRefusal {
  const { group } = instance;
  const expected = dealing.publicShares[index - 1];
  if (expected === undefined) return refuse('not_a_member', `member ${String(index)} does not exist`, index);
  for (const [at, round] of dealing.rounds.entries()) {
    if ('ephemeral' in round) continue;
    const shared = group.scale(round.point, decryptionSecret);
    const mask = maskOf(instance, [dealing.dealer, at, index], group.encode(round.point), group.encode(shared));
    const share = ((round.masked[index - 1] ?? 0n) - mask + group.order) % group.order;
    if (group.equal(group.scale(group.base, share), expected)) return share;
  }
  return refuse(
    'bad_share',
    `the share from dealer ${String(dealing.dealer)} cannot be decrypted with this member's secret key`,
    index,
  );
}
