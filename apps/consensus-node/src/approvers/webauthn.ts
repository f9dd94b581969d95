import type { InputOf } from '@concordat/api';
import type { PasskeyAlgorithm, PasskeyCredential } from '@concordat/shared-state';
import { verifyAuthenticationResponse, verifyRegistrationResponse } from '@simplewebauthn/server';
import { decodeAttestationObject, decodeClientDataJSON, isoCBOR } from '@simplewebauthn/server/helpers';

// This module and the library are a separate file of the bundle, which a member loads for its first approver. Import it
// only with `import()`. All functions throw for an invalid response, and their messages contain the caller's text.

type Cbor = Parameters<typeof isoCBOR.encode>[0];

/** The labels of a COSE key (RFC 9053, section 7; RFC 8230, section 4). */
const LABEL = { type: 1, algorithm: 3, curve: -1, x: -2, y: -3, modulus: -1, exponent: -2 } as const;
/** In order of preference. */
const COSE = {
  ES256: { type: 2, algorithm: -7, curve: 1 },
  EdDSA: { type: 1, algorithm: -8, curve: 6 },
  RS256: { type: 3, algorithm: -257 },
} as const;
const RSA_EXPONENT = Buffer.of(1, 0, 1);
const UNCOMPRESSED_POINT = Buffer.of(4);

export const ALGORITHM_IDS: readonly number[] = Object.values(COSE).map(({ algorithm }) => algorithm);

/** The library needs arrays that do not share their memory, as small Buffers do. */
const decoded = (text: string): Uint8Array<ArrayBuffer> => new Uint8Array(Buffer.from(text, 'base64url'));

const withoutLeadingZeros = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.subarray(bytes.findIndex((byte) => byte !== 0)));

/** Converts a COSE key to the form of Spec §18.1. The caller checks that the result is a key of the algorithm. */
function fromCose(encoded: Uint8Array<ArrayBuffer>): { readonly algorithm: PasskeyAlgorithm; readonly key: Buffer } {
  const fields = isoCBOR.decodeFirst<Map<number, Cbor>>(encoded);
  const bytes = (label: keyof typeof LABEL): Uint8Array => {
    const value = fields.get(LABEL[label]);
    if (value instanceof Uint8Array) return value;
    throw new Error(`the public key has no ${label}`);
  };
  const algorithm = fields.get(LABEL.algorithm);
  if (algorithm === COSE.ES256.algorithm)
    return { algorithm: 'ES256', key: Buffer.concat([UNCOMPRESSED_POINT, bytes('x'), bytes('y')]) };
  if (algorithm === COSE.EdDSA.algorithm) return { algorithm: 'EdDSA', key: Buffer.from(bytes('x')) };
  if (!withoutLeadingZeros(bytes('exponent')).equals(RSA_EXPONENT)) throw new Error('the RSA exponent is not 65537');
  return { algorithm: 'RS256', key: withoutLeadingZeros(bytes('modulus')) };
}

function toCose({ key, passkey: { algorithm } }: PasskeyCredential): Uint8Array<ArrayBuffer> {
  const raw = decoded(key);
  const parts = {
    ES256: { x: raw.slice(1, 33), y: raw.slice(33) },
    EdDSA: { x: raw },
    RS256: { modulus: raw, exponent: new Uint8Array(RSA_EXPONENT) },
  }[algorithm];
  const fields = Object.entries<Cbor>({ ...COSE[algorithm], ...parts });
  return isoCBOR.encode(new Map(fields.map(([label, value]) => [LABEL[label as keyof typeof LABEL], value])));
}

/**
 * Some browsers send an attestation although none was requested. The library would download the revocation lists that
 * its certificates name, so the statement is removed.
 */
function withoutAttestation(attestationObject: string): string {
  const authData = decodeAttestationObject(decoded(attestationObject)).get('authData');
  const fields = { fmt: 'none', attStmt: new Map<string, Cbor>(), authData };
  return Buffer.from(isoCBOR.encode(new Map(Object.entries<Cbor>(fields)))).toString('base64url');
}

/** Returns the options that both ceremonies share. */
function expectations<Response extends { readonly clientDataJSON: string }>(
  origin: string,
  id: string,
  response: Response,
) {
  if (decodeClientDataJSON(response.clientDataJSON).crossOrigin === true) throw new Error('the page is inside a frame');
  return {
    response: { id, rawId: id, type: 'public-key', clientExtensionResults: {}, response },
    expectedOrigin: origin,
    expectedRPID: new URL(origin).hostname,
    requireUserVerification: true,
  } as const;
}

/** Verifies the response of `navigator.credentials.create`, and returns the new key. */
export async function verifyRegistration(
  { origin, credential: { id, response } }: InputOf<'enrol_passkey'>,
  expectedChallenge: string,
): Promise<PasskeyCredential> {
  const attestationObject = withoutAttestation(response.attestationObject);
  const { registrationInfo } = await verifyRegistrationResponse({
    ...expectations(origin, id, { ...response, attestationObject }),
    expectedChallenge,
    supportedAlgorithmIDs: [...ALGORITHM_IDS],
  });
  if (registrationInfo === undefined) throw new Error('the response is invalid');
  const { algorithm, key } = fromCose(registrationInfo.credential.publicKey);
  return { key: key.toString('base64url'), passkey: { origin, algorithm } };
}

/** Verifies the response of `navigator.credentials.get`. Like a vote, it ignores the signature counter. */
export async function verifySignIn(
  { id, response: { clientDataJSON, authenticatorData, signature } }: InputOf<'sign_in'>['credential'],
  expectedChallenge: string,
  admitted: PasskeyCredential,
): Promise<boolean> {
  const { verified } = await verifyAuthenticationResponse({
    ...expectations(admitted.passkey.origin, id, { clientDataJSON, authenticatorData, signature }),
    expectedChallenge,
    credential: { id, publicKey: toCose(admitted), counter: 0 },
  });
  return verified;
}
