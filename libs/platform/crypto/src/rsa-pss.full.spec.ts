import { constants, createPublicKey, generateKeyPairSync, sign } from 'node:crypto';
import { createRsaPssSuite } from './rsa-pss';
import { isPortableRsaPssSignature } from './rsa-pss-portable';

const suite = createRsaPssSuite();
const { publicKey, privateKey } = suite.generate();
const message = Uint8Array.from(Buffer.from('COMMIT'));
const good = suite.sign(privateKey, message);

const spki = (key: ReturnType<typeof createPublicKey>): Uint8Array =>
  Uint8Array.from(key.export({ format: 'der', type: 'spki' }));
const rsa = (modulusLength: number, publicExponent = 65537) =>
  generateKeyPairSync('rsa', { modulusLength, publicExponent });

/** Returns a signature made with one parameter that differs from the scheme. */
function signedWith(change: { hash?: string; saltLength?: number; padding?: number }): Uint8Array {
  const { hash = 'sha256', saltLength = 32, padding = constants.RSA_PKCS1_PSS_PADDING } = change;
  const key = { key: Buffer.from(privateKey), format: 'der', type: 'pkcs8', padding, saltLength } as const;
  return Uint8Array.from(sign(hash, message, key));
}

/**
 * The test's public key, changed to have an even modulus. The encoding is well-formed, but no private key matches it.
 */
const evenModulus = publicKey.with(288, (publicKey[288] ?? 0) & 0xfe);
/** The test's public key with a non-minimal encoding of the outer length, which is valid BER but not DER. */
const longLength = Uint8Array.from([0x30, 0x83, 0x00, ...publicKey.subarray(2)]);

/**
 * A non-DER encoding that OpenSSL accepts and that has the same length as the DER. It omits the NULL after the
 * algorithm, and encodes the outer length in 4 bytes instead of 2.
 */
const otherEncoding = Uint8Array.from([
  ...[0x30, 0x84, 0x00, 0x00, 0x01, 0x20],
  ...[0x30, 0x0b, ...publicKey.subarray(6, 17)],
  ...publicKey.subarray(19),
]);

const numberOf = (bytes: Uint8Array): bigint => BigInt(`0x${Buffer.from(bytes).toString('hex')}`);
/**
 * Returns a public key, a valid signature s, and the altered signature s + n, where n is the RSA modulus. Both
 * signatures are equal modulo n. Generates new keys until s + n fits into 256 bytes.
 */
function shifted(): { readonly key: Uint8Array; readonly honest: Uint8Array; readonly signature: Uint8Array } {
  for (;;) {
    const pair = suite.generate();
    const honest = suite.sign(pair.privateKey, message);
    const sum = numberOf(honest) + numberOf(pair.publicKey.subarray(33, 33 + 256));
    const bytes = Buffer.from(sum.toString(16).padStart(512, '0'), 'hex');
    if (bytes.length === 256) return { key: pair.publicKey, honest, signature: Uint8Array.from(bytes) };
  }
}

/** Verifies with OpenSSL, and asserts that the pure JavaScript implementation agrees. */
function verify(key: Uint8Array, signed: Uint8Array, signature: Uint8Array): boolean {
  const verdict = suite.verify(key, signed, signature);
  expect(isPortableRsaPssSignature(key, signed, signature)).toBe(verdict);
  return verdict;
}

describe('the RSA-PSS signature scheme with 2048-bit keys', () => {
  it('verifies its own signatures, which differ on every call', () => {
    expect(publicKey).toHaveLength(294);
    expect(good).toHaveLength(256);
    expect(suite.publicKeyOf(privateKey)).toEqual(publicKey);
    expect(suite.acceptsKey(publicKey)).toBe(true);
    expect(verify(publicKey, message, good)).toBe(true);
    expect(suite.prepareSigner(privateKey)(message)).not.toEqual(good);
    expect(verify(publicKey, message, suite.prepareSigner(privateKey)(message))).toBe(true);
  });

  const other = suite.generate();
  const signatures = [
    { name: 'another message', message: Uint8Array.from([...message, 0]), signature: good },
    { name: 'a flipped bit', message, signature: good.with(100, (good[100] ?? 0) ^ 1) },
    { name: 'another key', message, signature: suite.sign(other.privateKey, message) },
    { name: 'a salt of 20 bytes', message, signature: signedWith({ saltLength: 20 }) },
    { name: 'no salt', message, signature: signedWith({ saltLength: 0 }) },
    { name: 'the longest salt', message, signature: signedWith({ saltLength: 222 }) },
    { name: 'SHA-512', message, signature: signedWith({ hash: 'sha512' }) },
    { name: 'PKCS #1 v1.5', message, signature: signedWith({ padding: constants.RSA_PKCS1_PADDING }) },
    { name: '255 bytes', message, signature: good.subarray(1) },
    { name: '257 bytes', message, signature: Uint8Array.from([0, ...good]) },
    { name: 'no bytes', message, signature: new Uint8Array(0) },
    { name: 'zeros', message, signature: new Uint8Array(256) },
    { name: 'all bits set', message, signature: new Uint8Array(256).fill(0xff) },
  ];
  it.each(signatures)('rejects an invalid signature: $name', (row) => {
    expect(verify(publicKey, row.message, row.signature)).toBe(false);
  });

  it('rejects a signature that was made by adding the RSA modulus to a valid signature', () => {
    const { key, honest, signature } = shifted();
    expect(verify(key, message, honest)).toBe(true);
    expect(verify(key, message, signature)).toBe(false);
  });

  const keys = [
    { name: 'a modulus of 2047 bits', key: spki(rsa(2047).publicKey) },
    { name: 'a modulus of 2056 bits', key: spki(rsa(2056).publicKey) },
    { name: 'exponent 65539', key: spki(rsa(2048, 65539).publicKey) },
    { name: 'exponent 3', key: spki(rsa(2048, 3).publicKey) },
    { name: 'an RSASSA-PSS key', key: spki(generateKeyPairSync('rsa-pss', { modulusLength: 2048 }).publicKey) },
    { name: 'an Ed25519 key', key: spki(generateKeyPairSync('ed25519').publicKey) },
    { name: 'a byte after the end', key: Uint8Array.from([...publicKey, 0]) },
    { name: 'another encoding of the same key', key: otherEncoding },
    { name: 'a non-minimal DER length', key: longLength },
    {
      name: 'PKCS #1',
      key: Uint8Array.from(
        createPublicKey({ key: Buffer.from(publicKey), format: 'der', type: 'spki' }).export({
          format: 'der',
          type: 'pkcs1',
        }),
      ),
    },
    {
      name: 'PEM',
      key: Uint8Array.from(
        Buffer.from(
          `-----BEGIN PUBLIC KEY-----\n${Buffer.from(publicKey).toString('base64')}\n-----END PUBLIC KEY-----\n`,
        ),
      ),
    },
    { name: 'zeros', key: new Uint8Array(294) },
    { name: 'no bytes', key: new Uint8Array(0) },
  ];
  it.each(keys)('rejects an unsupported public key: $name', ({ key }) => {
    expect(suite.acceptsKey(key)).toBe(false);
    expect(verify(key, message, good)).toBe(false);
  });

  it('reports a signature as invalid, without throwing, if the public key has an even modulus', () => {
    expect(verify(evenModulus, message, good)).toBe(false);
  });

  it('rejects unsupported or malformed private keys', () => {
    const small = Uint8Array.from(rsa(1024).privateKey.export({ format: 'der', type: 'pkcs8' }));
    for (const bad of [small, new Uint8Array(32).fill(0x41), new Uint8Array(0), publicKey]) {
      expect(() => suite.sign(bad, message)).toThrow(RangeError);
      expect(() => suite.publicKeyOf(bad)).toThrow(/^not an RSA private key in PKCS #8/);
    }
  });
});
