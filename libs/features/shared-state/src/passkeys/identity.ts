import { canonicalJson, fromBase64Url, purposeHash, toBase64Url, utf8Bytes, type Hash } from '@concordat/protocol';
import type { PasskeyCredential } from './types';

// A regular expression parses origins, because the results of `URL` differ between versions of Node.js.
const ORIGIN = /^(https?):\/\/((?:[a-z0-9-]{1,63}\.)*[a-z][a-z0-9-]{0,62})(?::([1-9]\d{0,4}))?$/;
const ORIGIN_LENGTH_MAX = 256;
const PORT_MAX = 65_535;

/** Crockford's base 32, which omits letters that resemble digits. */
const CODE_ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const CODE_LENGTH = 12;

/** Returns the relying party id of a valid origin, which is its host name. */
export const relyingPartyOf = (origin: string): string => ORIGIN.exec(origin)?.[2] ?? '';

/** Returns true if browsers offer WebAuthn at this origin, and write it in exactly this form. */
export function isPasskeyOrigin(origin: string): boolean {
  const [, scheme, host, port = '0'] = (origin.length <= ORIGIN_LENGTH_MAX ? ORIGIN.exec(origin) : null) ?? [];
  if (host === undefined || Number(port) > PORT_MAX) return false;
  return scheme === 'https' ? port !== '443' : port !== '80' && `.${host}`.endsWith('.localhost');
}

/**
 * Returns a passkey's client id (Spec §18.1). The id covers the origin, so a policy that lists it also fixes where the
 * passkey votes. It covers the party, so no party can admit and then revoke the passkey of another.
 */
export const passkeyId = (
  hash: Hash,
  { party, key, passkey }: PasskeyCredential & { readonly party: string },
): string =>
  toBase64Url(purposeHash(hash, 'passkey', utf8Bytes(canonicalJson([party, passkey.origin, passkey.algorithm, key]))));

const codeCharacters = (id: string): string =>
  Array.from(fromBase64Url(id).subarray(0, CODE_LENGTH), (byte) => CODE_ALPHABET[byte % CODE_ALPHABET.length]).join('');

/** Returns the 60 bits of a passkey's id that its owner reads to the operators, as `XXXX-XXXX-XXXX`. */
export const enrolmentCode = (id: string): string => codeCharacters(id).replace(/(.{4})(?=.)/g, '$1-');

/** Compares a code that a person typed. Ignores case and separators, and accepts O for 0, and I or L for 1. */
export function matchesEnrolmentCode(id: string, typed: string): boolean {
  const characters = typed.toUpperCase().replace(/[\s\p{Pd}]/gu, '');
  return characters.replaceAll('O', '0').replace(/[IL]/g, '1') === codeCharacters(id);
}
