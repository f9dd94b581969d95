import { generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import { portableHash as hash, toBase64Url } from '@concordat/protocol';
import { p256 } from '@noble/curves/nist.js';
import { verifyAuthenticationResponse } from '@simplewebauthn/server';
import { isoCBOR } from '@simplewebauthn/server/helpers';
import { seededSigner, SoftwarePasskey, type AssertionChanges } from '../testing/software-passkey';
import { assertionProblem } from './assertion';
import { passkeyScheme } from './signatures';
import type { PasskeyAlgorithm, PasskeyAssertion } from './types';

const ORIGIN = 'https://approve.example.com:8443';
const CHALLENGE = hash(Uint8Array.of(1));

/** Returns a passkey that signs with OpenSSL, and a function that verifies its assertions with SimpleWebAuthn. */
function withReference(algorithm: PasskeyAlgorithm, privateKey: KeyObject) {
  const jwk = privateKey.export({ format: 'jwk' });
  const part = (name: 'x' | 'y' | 'n' | 'e') => Uint8Array.from(Buffer.from(jwk[name] ?? '', 'base64url'));
  const { publicKey, cose } = {
    ES256: { publicKey: Uint8Array.of(4, ...part('x'), ...part('y')), cose: [2, -7, 1, part('x'), part('y')] },
    EdDSA: { publicKey: part('x'), cose: [1, -8, 6, part('x')] },
    RS256: { publicKey: part('n'), cose: [3, -257, part('n'), part('e')] },
  }[algorithm];
  const coseKey = isoCBOR.encode(new Map(cose.map((value, at) => [[1, 3, -1, -2, -3][at] ?? 0, value])));
  const passkey = new SoftwarePasskey('n0', ORIGIN, {
    algorithm,
    publicKey,
    sign: (message) => sign(algorithm === 'EdDSA' ? null : 'sha256', message, privateKey),
  });
  const reference = ({ authenticator_data: data, client_data: clientDataJSON, signature }: PasskeyAssertion) =>
    verifyAuthenticationResponse({
      response: {
        ...{ id: 'AA', rawId: 'AA', type: 'public-key', clientExtensionResults: {} },
        response: { authenticatorData: data, clientDataJSON, signature },
      },
      expectedChallenge: toBase64Url(CHALLENGE),
      expectedOrigin: ORIGIN,
      expectedRPID: 'approve.example.com',
      credential: { id: 'AA', publicKey: coseKey, counter: 0 },
    }).then(
      ({ verified }) => verified,
      () => false,
    );
  return { passkey, reference };
}

describe.each([
  ['ES256', generateKeyPairSync('ec', { namedCurve: 'P-256' })],
  ['EdDSA', generateKeyPairSync('ed25519')],
  ['RS256', generateKeyPairSync('rsa', { modulusLength: 2048 })],
] as const)('an %s assertion', (algorithm, { privateKey }) => {
  const { passkey, reference } = withReference(algorithm, privateKey);
  const verdicts = async (assertion: PasskeyAssertion) => [
    assertionProblem(hash, passkey, CHALLENGE, assertion) === undefined,
    await reference(assertion),
  ];

  it.each<[string, AssertionChanges, boolean]>([
    ['no changes', {}, true],
    ['a counter', { counter: 9 }, true],
    ['a synchronized passkey', { flags: 0x1d }, true],
    ['reserved flags', { flags: 0x27 }, true],
    ['no field crossOrigin', { clientData: { crossOrigin: undefined } }, true],
    ['additional client data', { clientData: { androidPackageName: 'com.android.chrome' } }, true],
    ['an extension', { flags: 0x85, extensions: Uint8Array.of(0xa1, 0x61, 0x78, 0xf5) }, true],
    ['a missing extension', { flags: 0x85 }, false],
    ['trailing bytes', { extensions: Uint8Array.of(0) }, false],
    ['a backup that is not allowed', { flags: 0x15 }, false],
    ['no user verification', { flags: 0x01 }, false],
    ['no user presence', { flags: 0x04 }, false],
    ['another challenge', { clientData: { challenge: 'AA' } }, false],
    ['another origin', { clientData: { origin: 'https://approve.example.com' } }, false],
    ['the port in the relying party', { relyingParty: 'approve.example.com:8443' }, false],
    ['the type of a registration', { clientData: { type: 'webauthn.create' } }, false],
  ])('gets the same verdict as from SimpleWebAuthn with %s', async (_, changes, isValid) => {
    expect(await verdicts(passkey.assert(CHALLENGE, changes))).toEqual([isValid, isValid]);
  });

  it('is invalid with the signature of another assertion', async () => {
    const { signature } = passkey.assert(CHALLENGE, { flags: 0x01 });
    expect(await verdicts({ ...passkey.assert(CHALLENGE), signature })).toEqual([false, false]);
  });
});

describe('an ES256 signature', () => {
  it('is valid with either value of s, and with an r that has a leading zero byte', () => {
    const signer = seededSigner('alice');
    const message = Uint8Array.of(4, 27);
    const { r, s } = p256.Signature.fromBytes(signer.sign(message), 'der');
    expect(r).toBeLessThan(2n ** 247n);
    for (const each of [s, p256.Point.Fn.ORDER - s])
      expect(passkeyScheme('ES256').verify(signer.publicKey, message, new p256.Signature(r, each).toBytes('der'))).toBe(
        true,
      );
  });
});
