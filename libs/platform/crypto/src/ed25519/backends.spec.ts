import { createPublicKey } from 'node:crypto';
import * as fc from 'fast-check';
import { laxVerify, TORSION_ENCODINGS } from '../testing/edwards';
import { RFC_8032 } from '../testing/rfc8032';
import { SIGNATURE_ROWS } from '../testing/signatures';
import type { Ed25519Backend } from './backend';
import { fastestEd25519 } from './fastest';
import { nodeBackend } from './node';
import { isPrimeOrderPoint } from './point';
import { portableBackend } from './portable';
import { isAcceptableSignature, isCanonicalY, isSmallOrder } from './rule';
import { sodiumBackend } from './sodium';

function sodium(): Ed25519Backend {
  const backend = sodiumBackend();
  if (backend === undefined) throw new Error('sodium-native does not load here');
  return backend;
}

const backends = [sodium(), nodeBackend(), portableBackend()];
const hex = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text, 'hex'));

describe.each(backends)('Ed25519 backend $name', (backend) => {
  it.each(RFC_8032)('signs and accepts RFC 8032 $name', ({ seed, publicKey, message, signature }) => {
    expect(backend.publicKeyOf(hex(seed))).toEqual(hex(publicKey));
    expect(backend.sign(hex(seed), hex(message))).toEqual(hex(signature));
    expect(backend.prepareSigner(hex(seed))(hex(message))).toEqual(hex(signature));
    expect(backend.acceptsKey(hex(publicKey))).toBe(true);
    expect(backend.verify(hex(publicKey), hex(message), hex(signature))).toBe(true);
  });

  it.each(SIGNATURE_ROWS)(
    'accepts a signature only if it passes strict verification (case: $name, accepted: $accepted)',
    ({ publicKey, message, signature, accepted }) => {
      expect(backend.verify(publicKey, message, signature)).toBe(accepted);
      // Verify a second time to test the cached path. The first successful verification stored the parsed public key in a
      // cache.
      if (accepted) expect(backend.verify(publicKey, message, signature)).toBe(accepted);
    },
  );

  it.each([0, 31, 33, 64])('refuses a private key of %i bytes', (length) => {
    const seed = new Uint8Array(length);
    expect(() => backend.sign(seed, seed)).toThrow(RangeError);
    expect(() => backend.prepareSigner(seed)).toThrow(RangeError);
    expect(() => backend.publicKeyOf(seed)).toThrow(RangeError);
  });

  it('verifies correctly after the buffer of a cached public key is overwritten', () => {
    const seed = new Uint8Array(32).fill(7);
    const publicKey = backend.publicKeyOf(seed);
    const message = hex('00');
    const signature = backend.sign(seed, message);
    const reused = Uint8Array.from(publicKey);
    expect(backend.verify(reused, message, signature)).toBe(true);
    reused.fill(0);
    expect(backend.verify(publicKey, message, signature)).toBe(true);
    expect(backend.verify(reused, message, signature)).toBe(false);
  });

  it('accepts exactly the public keys that are points of prime order', async () => {
    for (const { publicKey } of SIGNATURE_ROWS)
      expect(backend.acceptsKey(publicKey)).toBe(isPrimeOrderPoint(publicKey));
    await fc.assert(
      fc.property(
        fc.uint8Array({ minLength: 32, maxLength: 32 }),
        (key) => backend.acceptsKey(key) === isPrimeOrderPoint(key),
      ),
      { numRuns: 100 },
    );
  });

  it('returns public keys and signatures as plain Uint8Arrays, not Node.js Buffers', () => {
    const seed = new Uint8Array(32).fill(9);
    for (const bytes of [backend.publicKeyOf(seed), backend.sign(seed, seed)])
      expect(Buffer.isBuffer(bytes)).toBe(false);
  });
});

it('each Ed25519 test vector correctly states whether a verifier without strict checks accepts its signature', () => {
  for (const { name, publicKey, message, signature, lax } of SIGNATURE_ROWS) {
    if (publicKey.length !== 32 || signature.length !== 64) continue;
    expect([name, laxVerify(publicKey, message, signature)]).toEqual([name, lax]);
  }
});

it('the Ed25519 signature format check rejects an invalid R or S component without calling a crypto library', () => {
  const refused = SIGNATURE_ROWS.filter(({ signature }) => !isAcceptableSignature(signature)).map(({ name }) => name);
  const R_AND_S = /^(S |R of small order|R with y|a signature of zeros|6[35] bytes|an empty signature)/;
  expect(refused).toEqual(SIGNATURE_ROWS.map(({ name }) => name).filter((name) => R_AND_S.test(name)));
});

it('recognises all encodings of small-order Ed25519 points', () => {
  const canonical = TORSION_ENCODINGS.filter(isCanonicalY);
  expect(TORSION_ENCODINGS).toHaveLength(14);
  expect(TORSION_ENCODINGS.filter((encoding) => isCanonicalY(encoding) && isSmallOrder(encoding))).toEqual(canonical);
  expect(canonical).toHaveLength(10); // 8 points, two of which also have a "-0" encoding
  expect(isSmallOrder(hex('03'.padEnd(64, '0')))).toBe(false);
});

it('all Ed25519 backends agree on randomly corrupted signatures', async () => {
  const seeds = fc.uint8Array({ minLength: 32, maxLength: 32 });
  await fc.assert(
    fc.property(seeds, fc.uint8Array({ maxLength: 64 }), fc.nat(63), fc.nat(255), (seed, message, at, bits) => {
      const [first] = backends;
      if (first === undefined) throw new Error('no backend');
      const publicKey = first.publicKeyOf(seed);
      const good = first.sign(seed, message);
      const signature = good.with(at, (good[at] ?? 0) ^ bits);
      const verdicts = backends.map((backend) => backend.verify(publicKey, message, signature));
      expect(verdicts).toEqual(backends.map(() => bits === 0));
    }),
    { numRuns: 20 },
  );
});

it('Ed25519 backend selection picks sodium-native if it loads, and returns the same instance on each call', () => {
  expect(fastestEd25519().name).toBe('sodium-native');
  expect(fastestEd25519()).toBe(fastestEd25519());
});

it('an Ed25519 public key derived with node:crypto has the same bytes after OpenSSL imports and exports it', () => {
  const publicKey = nodeBackend().publicKeyOf(new Uint8Array(32));
  const key = createPublicKey({
    key: { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(publicKey).toString('base64url') },
    format: 'jwk',
  });
  expect(Uint8Array.from(key.export({ format: 'der', type: 'spki' }).subarray(-32))).toEqual(publicKey);
});
