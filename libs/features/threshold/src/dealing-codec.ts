import { LayoutError, Reader, Writer } from '@concordat/protocol';
import { decodeScalar, encodeScalar, SCALAR_BYTES, type Group } from './group';
import type { KeyInstance } from './instance';
import { isThresholdRefusal, refuse, type ThresholdRefusal } from './refusal';

/** The format version of all messages of this library. */
export const THRESHOLD_VERSION = 1;
/** The one-byte codes of this library's message kinds. */
export const THRESHOLD_KINDS = { dealing: 1, partialSignature: 2, partialDecryption: 3 } as const;
/**
 * The size of the challenge in a dealing's proof. The challenge has one bit for each round of the proof, starting with
 * the lowest bit of the first byte.
 */
export const CHALLENGE_BYTES = 16;

/**
 * A round of a dealing's proof whose challenge bit is 0. The dealer reveals the round's ephemeral secret, from which a
 * verifier recomputes the whole round.
 */
interface OpenedRound {
  readonly ephemeral: bigint;
}

/**
 * A round of a dealing's proof whose challenge bit is 1. It contains the round's ephemeral point and the encrypted
 * shares. Each share is encrypted by adding a mask that only the dealer and the receiving member can compute.
 */
interface SealedRound<P> {
  readonly point: P;
  readonly masked: readonly bigint[];
}

/** One dealer's verifiable sharing of a random secret among all members. */
export interface Dealing<P> {
  /** The dealer's index, from 1 to n. */
  readonly dealer: number;
  /** The `threshold` commitments to the polynomial's coefficients, lowest degree first. */
  readonly commitments: readonly P[];
  readonly challenge: Uint8Array;
  readonly rounds: readonly (OpenedRound | SealedRound<P>)[];
}

/** Returns the challenge bit for a round. */
export const challengeBit = (challenge: Uint8Array, round: number): number =>
  ((challenge[round >> 3] ?? 0) >> (round & 7)) & 1;

/** Returns the maximum size of a dealing for a key instance. */
export function dealingBytesMax({ group, threshold, encryptionKeys, rounds }: KeyInstance<unknown>): number {
  const sealed = group.pointBytes + encryptionKeys.length * SCALAR_BYTES;
  return 7 + threshold * group.pointBytes + CHALLENGE_BYTES + rounds * sealed;
}

/**
 * Encodes a dealing as `u8 version, u8 kind, u8 group, u16 dealer, u16 threshold, commitments, challenge`, followed by
 * each round in the form that its challenge bit selects (Spec, Appendix E).
 */
export function encodeDealing<P>(group: Group<P>, dealing: Dealing<P>): Uint8Array {
  const writer = new Writer(4096).u8(THRESHOLD_VERSION).u8(THRESHOLD_KINDS.dealing).u8(group.id);
  writer.u16(dealing.dealer).u16(dealing.commitments.length);
  for (const point of dealing.commitments) writer.raw(group.encode(point));
  writer.raw(dealing.challenge);
  for (const round of dealing.rounds) {
    if ('ephemeral' in round) writer.raw(encodeScalar(round.ephemeral));
    else {
      writer.raw(group.encode(round.point));
      for (const masked of round.masked) writer.raw(encodeScalar(masked));
    }
  }
  return writer.bytes();
}

/** Carries a refusal out of nested decoding functions. `decodeWith` catches it and returns the refusal. */
class Refused extends Error {
  constructor(readonly refusal: ThresholdRefusal) {
    super(refusal.reason);
  }
}

/** Returns the value, or throws if it is a refusal. Use it only inside `decodeWith`. */
export function accept<V>(value: V | ThresholdRefusal): V {
  if (isThresholdRefusal(value)) throw new Refused(value);
  return value;
}

/**
 * Runs a decoder that must consume all of `bytes`. Converts thrown refusals and layout errors into a returned refusal.
 */
export function decodeWith<V>(bytes: Uint8Array, what: string, read: (reader: Reader) => V): V | ThresholdRefusal {
  try {
    const reader = new Reader(bytes);
    const value = read(reader);
    reader.end();
    return value;
  } catch (error) {
    if (error instanceof Refused) return error.refusal;
    if (error instanceof LayoutError) return refuse('malformed', `${what}: ${error.message}`);
    throw error;
  }
}

/** Reads and checks a message's header: `u8 version, u8 kind, u8 group`. */
export function readHead(reader: Reader, kind: number, { id }: Group<unknown>, what: string): void {
  const version = reader.u8();
  if (version !== THRESHOLD_VERSION)
    accept(refuse('wrong_version', `${what} has the unknown format version ${String(version)}`));
  const [gotKind, gotGroup] = [reader.u8(), reader.u8()];
  if (gotKind === kind && gotGroup === id) return;
  accept(refuse('wrong_kind', `${what} has the unexpected kind ${String(gotKind)} or group ${String(gotGroup)}`));
}

/** Reads a member's index, which must be from 1 to n. */
export function readIndex(reader: Reader, members: number, what: string): number {
  const index = reader.u16();
  if (index >= 1 && index <= members) return index;
  return accept<number>(
    refuse('not_a_member', `${what} names member ${String(index)}, but the members are 1 to ${String(members)}`, index),
  );
}

/** Decodes the output of `encodeDealing`. Validates scalars and points, but does not verify the proof. */
export function decodeDealing<P>(instance: KeyInstance<P>, bytes: Uint8Array): Dealing<P> | ThresholdRefusal {
  const { group, threshold, encryptionKeys, rounds: roundCount } = instance;
  return decodeWith(bytes, 'dealing', (reader) => {
    readHead(reader, THRESHOLD_KINDS.dealing, group, 'dealing');
    const dealer = readIndex(reader, encryptionKeys.length, 'dealing');
    const degree = reader.u16();
    if (degree !== threshold)
      accept(
        refuse('wrong_degree', `the dealing has ${String(degree)} commitments instead of ${String(threshold)}`, dealer),
      );
    const point = (what: string): P => accept(group.decode(reader.raw(group.pointBytes), what, dealer));
    const scalar = (what: string): bigint => accept(decodeScalar(group, reader.raw(SCALAR_BYTES), what, dealer));
    const commitments = Array.from({ length: threshold }, (_, at) => point(`commitment ${String(at)}`));
    const challenge = reader.raw(CHALLENGE_BYTES).slice();
    const rounds = Array.from({ length: roundCount }, (_, at): OpenedRound | SealedRound<P> => {
      const what = `round ${String(at)}`;
      if (challengeBit(challenge, at) === 0) return { ephemeral: scalar(`ephemeral secret of ${what}`) };
      return { point: point(`point of ${what}`), masked: encryptionKeys.map(() => scalar(`masked share of ${what}`)) };
    });
    return { dealer, commitments, challenge, rounds };
  });
}
