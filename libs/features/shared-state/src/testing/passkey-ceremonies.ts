import { concatBytes, fromBase64Url, toBase64Url, utf8Bytes } from '@concordat/protocol';
import type { AssertionChanges, PasskeySigner, SoftwarePasskey } from './software-passkey';

type Cbor = number | string | Uint8Array | Cbor[] | Map<Cbor, Cbor>;

/** The parts in which a registration differs from that of an ordinary browser and authenticator. */
export interface RegistrationChanges extends AssertionChanges {
  readonly format?: string;
  readonly statement?: Readonly<Record<string, Cbor>>;
  readonly coseKey?: Uint8Array;
}

const CREDENTIAL_ID = new Uint8Array(16).fill(7);
const AAGUID = new Uint8Array(16);

function head(type: number, count: number): Uint8Array {
  if (count < 24) return Uint8Array.of(32 * type + count);
  return count < 256 ? Uint8Array.of(32 * type + 24, count) : Uint8Array.of(32 * type + 25, count >> 8, count);
}

function cbor(value: Cbor): Uint8Array {
  if (typeof value === 'number') return value < 0 ? head(1, -1 - value) : head(0, value);
  if (typeof value === 'string') return concatBytes(head(3, value.length), utf8Bytes(value));
  if (value instanceof Map) return concatBytes(head(5, value.size), ...[...value].flat().map(cbor));
  return Array.isArray(value)
    ? concatBytes(head(4, value.length), ...value.map(cbor))
    : concatBytes(head(2, value.length), value);
}

function coseKeyOf({ algorithm, publicKey }: PasskeySigner): Uint8Array {
  const pairs = {
    ES256: [1, 2, 3, -7, -1, 1, -2, publicKey.slice(1, 33), -3, publicKey.slice(33)],
    EdDSA: [1, 1, 3, -8, -1, 6, -2, publicKey],
    RS256: [1, 3, 3, -257, -1, publicKey, -2, Uint8Array.of(1, 0, 1)],
  }[algorithm];
  return concatBytes(head(5, pairs.length / 2), ...pairs.map(cbor));
}

/** Returns the JSON form of the result of `navigator.credentials.create`. */
export function registrationBy(passkey: SoftwarePasskey, challenge: string, changes: RegistrationChanges = {}): object {
  const { format = 'none', statement = {}, coseKey = coseKeyOf(passkey.signer) } = changes;
  const { authenticator_data: data, client_data: clientDataJSON } = passkey.assert(fromBase64Url(challenge), {
    flags: 0x45,
    ...changes,
    clientData: { type: 'webauthn.create', ...changes.clientData },
  });
  const authData = concatBytes(
    fromBase64Url(data),
    AAGUID,
    Uint8Array.of(0, CREDENTIAL_ID.length),
    CREDENTIAL_ID,
    coseKey,
  );
  const fields = { fmt: format, attStmt: new Map(Object.entries(statement)), authData };
  const attestationObject = toBase64Url(cbor(new Map(Object.entries<Cbor>(fields))));
  return { id: toBase64Url(CREDENTIAL_ID), type: 'public-key', response: { clientDataJSON, attestationObject } };
}

/** Returns the JSON form of the result of `navigator.credentials.get`. */
export function signInBy(
  passkey: SoftwarePasskey,
  challenge: string,
  userHandle: string | null,
  changes?: AssertionChanges,
): object {
  const {
    authenticator_data: authenticatorData,
    client_data: clientDataJSON,
    signature,
  } = passkey.assert(fromBase64Url(challenge), changes);
  return {
    id: toBase64Url(CREDENTIAL_ID),
    type: 'public-key',
    response: { clientDataJSON, authenticatorData, signature, userHandle },
  };
}
