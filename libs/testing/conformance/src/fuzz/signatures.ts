import { createHash } from 'node:crypto';
import { ed25519, ED25519_TORSION_SUBGROUP } from '@noble/curves/ed25519.js';
import { Random } from '@concordat/simulator';
import { hex } from '../vectors/files';
import type { SignatureCase } from '../vectors/ed25519';

const { BASE, Fp, Fn } = ed25519.Point;
const [P, L] = [Fp.ORDER, Fn.ORDER];
/** The eight points whose order divides 8. The first is the identity. */
const TORSION = ED25519_TORSION_SUBGROUP.map((text) => ed25519.Point.fromBytes(hex(text)));

/**
 * The number of secret scalars from which the fuzzer derives public keys and the R parts of signatures. The number is
 * small, so that every backend soon has all the public keys in its cache.
 */
const POOL = 32;
const MESSAGE_BYTES_MAX = 200;

const number = (bytes: Uint8Array): bigint => BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`);
const littleEndian = (value: bigint): Uint8Array => hex(value.toString(16).padStart(64, '0')).reverse();
const join = (...parts: readonly Uint8Array[]): Uint8Array => new Uint8Array(Buffer.concat(parts));

/**
 * Every encoding of a small-order point, including the non-canonical ones with y >= p, or with x = 0 and the sign bit
 * set.
 */
const SMALL_ORDER = TORSION.map((point) => number(point.toBytes()) & (2n ** 255n - 1n))
  .flatMap((y) => (y + P < 2n ** 255n ? [y, y + P] : [y]))
  .flatMap((y) => [littleEndian(y), littleEndian(y + 2n ** 255n)])
  .filter((bytes, at, all) => all.findIndex((other) => Buffer.compare(other, bytes) === 0) === at);

/** A secret scalar, with the encodings of its public point plus each of the eight torsion points. */
interface Secret {
  readonly value: bigint;
  readonly encodings: readonly Uint8Array[];
}

/**
 * A constructed signature with its scalar S. Some of these invalid signatures are designed to pass a verifier that
 * multiplies by the cofactor, and others to pass a verifier that does not.
 */
interface Made extends SignatureCase {
  readonly s: bigint;
}

/**
 * A fuzzed signature with the verdict that Spec §0.4 requires. The verdict is known from how the
 * signature was built.
 */
export interface FuzzedSignature extends SignatureCase {
  readonly kind: SignatureKind;
  readonly accepted: boolean;
}

/**
 * The ways to corrupt a signature, each with its percentage of all cases. About a third of the cases reach the curve
 * arithmetic, which takes milliseconds in the slowest backend. The rest are rejected earlier.
 */
const KINDS = {
  honest: 4,
  'bits flipped': 7,
  'parts of others': 4,
  'torsion in A or R': 8,
  'A of small order': 4,
  'R of small order': 16,
  'S by multiples of L': 22,
  'S at an edge': 7,
  'y at an edge': 7,
  'random bytes': 14,
  'other lengths': 7,
} as const;
/** A way to corrupt a signature. */
export type SignatureKind = keyof typeof KINDS;
const LOTS = (Object.keys(KINDS) as SignatureKind[]).flatMap((kind) => Array<SignatureKind>(KINDS[kind]).fill(kind));

/** Returns whether two cases have the same key, message and signature. */
const isSame = (a: SignatureCase, b: SignatureCase): boolean =>
  (['publicKey', 'message', 'signature'] as const).every((part) => Buffer.compare(a[part], b[part]) === 0);

/** Generates fuzzed signatures. Each signature depends only on the seed and its index. */
export class SignatureFuzzer {
  private readonly keys: readonly Secret[];
  private readonly nonces: readonly Secret[];

  constructor(private readonly seed: number) {
    const random = new Random(seed);
    const secrets = (): Secret[] =>
      Array.from({ length: POOL }, () => {
        const value = (number(random.bytes(32)) % (L - 1n)) + 1n;
        const point = BASE.multiply(value);
        return { value, encodings: TORSION.map((torsion) => point.add(torsion).toBytes()) };
      });
    this.keys = secrets();
    this.nonces = secrets();
  }

  at(index: number): FuzzedSignature {
    const random = new Random(this.seed * 0x1_0000_0000 + index);
    const kind = random.pick(LOTS);
    const honest = this.made(random);
    const spoiled = this.spoiled(kind, honest, random);
    return { ...spoiled, kind, accepted: isSame(spoiled, honest) };
  }

  /**
   * Builds the Ed25519 signature (R, S = r + k * a), where a is the secret scalar of the public key A, and r is the
   * secret scalar of R. `inA` and `inR` select small-order points to add to A and R. The two sides of the verification
   * equation then differ by at most a small-order point.
   */
  private made(random: Random, inA = 0, inR = 0, key = random.pick(this.keys), nonce = random.pick(this.nonces)): Made {
    return this.madeOf(random, key.encodings[inA]!, key.value, nonce.encodings[inR]!, nonce.value);
  }

  private madeOf(random: Random, publicKey: Uint8Array, a: bigint, r: Uint8Array, nonce: bigint): Made {
    const message = random.bytes(random.below(MESSAGE_BYTES_MAX));
    const k = number(createHash('sha512').update(r).update(publicKey).update(message).digest()) % L;
    const s = (nonce + k * a) % L;
    return { publicKey, message, signature: join(r, littleEndian(s)), s };
  }

  private spoiled(kind: SignatureKind, honest: Made, random: Random): SignatureCase {
    const { publicKey, message, signature, s } = honest;
    const r = signature.subarray(0, 32);
    const withS = (value: bigint): SignatureCase => ({ publicKey, message, signature: join(r, littleEndian(value)) });
    const nonce = random.pick(this.nonces);
    const key = random.pick(this.keys);
    switch (kind) {
      case 'honest':
        return honest;
      case 'bits flipped':
        return flipped(honest, random);
      case 'parts of others': {
        const other = this.made(random);
        const swapped = join(signature.subarray(32), r);
        const mixed = [
          join(r, other.signature.subarray(32)),
          join(other.signature.subarray(0, 32), signature.subarray(32)),
        ];
        return random.pick<SignatureCase>([
          { publicKey: other.publicKey, message, signature },
          { publicKey, message: other.message, signature },
          ...[other.signature, swapped, ...mixed].map((mix) => ({ publicKey, message, signature: mix })),
        ]);
      }
      case 'torsion in A or R': {
        const [inA, inR] = [random.below(8), random.below(8)];
        return this.made(random, inA, inA === 0 && inR === 0 ? 1 : inR);
      }
      case 'A of small order':
        return this.madeOf(random, random.pick(SMALL_ORDER), 0n, nonce.encodings[random.below(8)]!, nonce.value);
      case 'R of small order':
        return this.madeOf(random, key.encodings[random.below(8)]!, key.value, random.pick(SMALL_ORDER), 0n);
      case 'S by multiples of L':
        return withS(s + BigInt(random.between(1, 14)) * L);
      case 'S at an edge': {
        const edge = random.pick([0n, 1n, L - 1n, L, L + 1n, 2n ** 252n, 2n ** 253n, 2n ** 255n, 2n ** 256n - 1n]);
        return withS(random.chance(0.5) ? edge : (edge + BigInt(random.below(256))) % 2n ** 256n);
      }
      case 'y at an edge': {
        const y = littleEndian((P - 3n + BigInt(random.below(22))) % 2n ** 255n);
        const edge = y.with(31, y[31]! | (random.below(2) << 7));
        return random.chance(0.5)
          ? { publicKey: edge, message, signature }
          : { publicKey, message, signature: join(edge, signature.subarray(32)) };
      }
      case 'random bytes':
        return { publicKey: random.chance(0.5) ? publicKey : random.bytes(32), message, signature: random.bytes(64) };
      case 'other lengths': {
        const lengthened = (bytes: Uint8Array): Uint8Array =>
          join(bytes, random.bytes(8)).subarray(
            0,
            random.pick([0, 1, bytes.length - 1, bytes.length + 1, bytes.length + 8]),
          );
        return random.chance(0.5)
          ? { publicKey: lengthened(publicKey), message, signature }
          : { publicKey, message, signature: lengthened(signature) };
      }
    }
  }
}

/** Flips one to four bits in the key, the message or the signature. Two flips of the same bit cancel out. */
function flipped({ publicKey, message, signature }: SignatureCase, random: Random): SignatureCase {
  const parts = {
    publicKey: Uint8Array.from(publicKey),
    message: Uint8Array.from(message),
    signature: Uint8Array.from(signature),
  };
  const part =
    parts[
      random.pick(
        message.length === 0 ? (['publicKey', 'signature'] as const) : (['publicKey', 'message', 'signature'] as const),
      )
    ];
  for (let bits = random.between(1, 4); bits > 0; bits--) {
    const at = random.below(part.length);
    part[at] = part[at]! ^ (1 << random.below(8));
  }
  return parts;
}
