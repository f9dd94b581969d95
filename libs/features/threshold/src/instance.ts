import { asciiBytes, digestBytes, Writer, type Digest } from '@concordat/protocol';
import type { Group } from './group';
import { thresholdHash } from './hashing';
import { isThresholdRefusal, refuse, type ThresholdRefusal } from './refusal';

/** The maximum number of members that can share a key. */
const KEY_MEMBERS_MAX = 128;
/**
 * The number of rounds in a dealing's cut-and-choose proof. Each round halves a cheating dealer's chance, so each
 * attempt to forge a proof succeeds with probability 2^-128.
 */
const DEALING_ROUNDS = 128;
/** The maximum length of a key's purpose label. */
const PURPOSE_LENGTH_MAX = 64;

/** The parameters of one distributed key generation. */
export interface KeyInstanceOptions<P> {
  readonly group: Group<P>;
  readonly swarm: Digest;
  /** The hash of the member table whose members will share the key. */
  readonly table: Digest;
  /** An ASCII label for the key's use. A dealing for one purpose is invalid for any other. */
  readonly purpose: string;
  /** The number of faulty members to tolerate. */
  readonly faulty: number;
  /** The number of shares needed to use the key: faulty < threshold <= n - faulty. */
  readonly threshold: number;
  /** Each member's encoded public key for encrypting shares. Member i, from 1 to n, is `encryptionKeys[i - 1]`. */
  readonly encryptionKeys: readonly Uint8Array[];
}

/**
 * The parameters of a key generation, with only the group's id in place of the whole group. Callers that only hash the
 * parameters then need no curve arithmetic.
 */
export type KeyContextOptions = Omit<KeyInstanceOptions<unknown>, 'group'> & {
  readonly group: Pick<Group<unknown>, 'id'>;
};

/** The validated parameters of a key generation. Every hash and proof is bound to all of them. */
export interface KeyInstance<P> extends Omit<KeyInstanceOptions<P>, 'encryptionKeys'> {
  readonly encryptionKeys: readonly P[];
  readonly rounds: number;
  /** The 64-byte hash of all other fields. */
  readonly context: Uint8Array;
}

function checkNumbers(members: number, faulty: number, threshold: number, purpose: string): void {
  if (members > KEY_MEMBERS_MAX)
    throw new RangeError(`${String(members)} members exceed the maximum of ${String(KEY_MEMBERS_MAX)}`);
  if (!Number.isSafeInteger(faulty) || faulty < 0 || members < 3 * faulty + 1)
    throw new RangeError(`${String(members)} members cannot tolerate ${String(faulty)} faulty ones`);
  if (!Number.isSafeInteger(threshold) || threshold <= faulty || threshold > members - faulty)
    throw new RangeError(`threshold ${String(threshold)} must be above f = ${String(faulty)} and at most n - f`);
  if (purpose.length < 1 || purpose.length > PURPOSE_LENGTH_MAX)
    throw new RangeError(`the purpose must have 1 to ${String(PURPOSE_LENGTH_MAX)} characters`);
}

/**
 * Returns the 64-byte hash of all parameters of a key generation. It does not validate the encryption keys, so callers
 * that only verify a transcript can use it without group arithmetic.
 */
export function keyContext(
  { group, swarm, table, purpose, faulty, threshold, encryptionKeys }: KeyContextOptions,
  rounds = DEALING_ROUNDS,
): Uint8Array {
  const members = encryptionKeys.length;
  const numbers = new Writer().u8(group.id).u8(rounds).u16(members).u16(faulty).u16(threshold).text(purpose);
  return thresholdHash('context', digestBytes(swarm), digestBytes(table), numbers.bytes(), ...encryptionKeys);
}

/**
 * Creates the parameters of a key generation with a custom number of proof rounds. Tests use fewer rounds to run
 * faster, which makes the proofs insecure, so the library does not export this function.
 */
export function createInstanceWithRounds<P>(
  options: KeyInstanceOptions<P>,
  rounds: number,
): KeyInstance<P> | ThresholdRefusal {
  const { group, swarm, table, purpose, faulty, threshold, encryptionKeys: encoded } = options;
  checkNumbers(encoded.length, faulty, threshold, purpose);
  const encryptionKeys: P[] = [];
  const seen = new Set<string>();
  for (const [at, bytes] of encoded.entries()) {
    const key = group.decode(bytes, `encryption key of member ${String(at + 1)}`, at + 1);
    if (isThresholdRefusal(key)) return key;
    if (seen.has(bytes.join()))
      return refuse('duplicate', `member ${String(at + 1)} has the same encryption key as another member`, at + 1);
    seen.add(bytes.join());
    // Precompute tables, because each key is multiplied at least once in every round of every dealing.
    group.prepare(key);
    encryptionKeys.push(key);
  }
  const context = keyContext(options, rounds);
  return { group, swarm, table, purpose, faulty, threshold, encryptionKeys, rounds, context };
}

/**
 * Validates the parameters of a key generation, and computes the `context` hash that covers them all. Throws a
 * RangeError if the number of members, `faulty`, `threshold` or `purpose` is out of range. If a member's encryption key
 * is invalid, returns a refusal that names the member.
 */
export function createKeyInstance<P>(options: KeyInstanceOptions<P>): KeyInstance<P> | ThresholdRefusal {
  asciiBytes(options.purpose);
  return createInstanceWithRounds(options, DEALING_ROUNDS);
}
