import { concatBytes, type Digest, fromBase64Url, portableHash, toBase64Url } from '@concordat/protocol';
import { type PasskeyAlgorithm, passkeyId } from '@concordat/shared-state';
import { decodePartialCBOR } from '@levischuck/tiny-cbor';
import { ProblemError } from './problems';

/** The position of the credential id's length in authenticator data (WebAuthn Level 3, section 6.5.1). */
const ID_LENGTH_OFFSET = 53;
const SWARM_PREFIX_BYTES = 16;
/** The labels and algorithms of COSE keys (RFC 9053, RFC 8230). */
const COSE = { algorithm: 3, modulus: -1, x: -2, y: -3, ES256: -7, EdDSA: -8, RS256: -257 };

type CborMap = ReadonlyMap<string | number, unknown>;

const mapAt = (bytes: Uint8Array, offset: number): CborMap =>
  decodePartialCBOR(new Uint8Array(bytes), offset)[0] as CborMap;

function rawKey(cose: CborMap): [PasskeyAlgorithm, Uint8Array] {
  const part = (label: number): Uint8Array => cose.get(label) as Uint8Array;
  switch (cose.get(COSE.algorithm)) {
    case COSE.ES256:
      return ['ES256', concatBytes(Uint8Array.of(4), part(COSE.x), part(COSE.y))];
    case COSE.EdDSA:
      return ['EdDSA', part(COSE.x)];
    case COSE.RS256:
      return ['RS256', part(COSE.modulus).subarray(part(COSE.modulus).findIndex((byte) => byte !== 0))];
    default:
      throw new ProblemError('unsuitable_device');
  }
}

/**
 * Returns the client id of a new credential. It reads the attestation object, because some password managers do not
 * implement `getPublicKey()`.
 */
export function createdPasskeyId(attestationObject: string, party: string, origin: string): string {
  const data = new Uint8Array(mapAt(fromBase64Url(attestationObject), 0).get('authData') as Uint8Array);
  const idBytes = new DataView(data.buffer).getUint16(ID_LENGTH_OFFSET);
  const [algorithm, key] = rawKey(mapAt(data, ID_LENGTH_OFFSET + 2 + idBytes));
  return passkeyId(portableHash, { party, key: toBase64Url(key), passkey: { origin, algorithm } });
}

/** The authenticator has stored the user handle since the enrolment, so a server cannot present another genesis later. */
export const isHandleOf = (swarmId: Digest, userHandle: string): boolean =>
  fromBase64Url(userHandle).subarray(0, SWARM_PREFIX_BYTES).toHex() === swarmId.slice(0, 2 * SWARM_PREFIX_BYTES);
