import {
  asciiBytes,
  concatBytes,
  equalBytes,
  fromBase64Url,
  isRecord,
  toBase64Url,
  utf8Text,
  type Hash,
} from '@concordat/protocol';
import { bytesOf } from '../callers';
import { relyingPartyOf } from './identity';
import { passkeyScheme } from './signatures';
import type { PasskeyAssertion, PasskeyCredential } from './types';

/** Why an assertion is invalid. Each value is a reason of the error NOT_PERMITTED. */
export type AssertionProblem =
  | 'assertion_malformed'
  | 'assertion_for_other_vote'
  | 'assertion_for_other_origin'
  | 'user_not_verified'
  | 'invalid_assertion_signature';

/** The layout and flags of authenticator data (WebAuthn Level 3, section 6.1). */
const FLAGS_OFFSET = 32;
const HEADER_BYTES = 37;
const FLAGS = { present: 0x01, verified: 0x04, mayBackUp: 0x08, backedUp: 0x10, credential: 0x40, extensions: 0x80 };

function parseJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(utf8Text(bytes));
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Browsers may add fields and change their order, so the text is parsed and not compared with a template. */
function clientDataProblem(bytes: Uint8Array, origin: string, challenge: Uint8Array): AssertionProblem | undefined {
  const data = parseJson(bytes);
  if (!isRecord(data) || data['type'] !== 'webauthn.get') return 'assertion_malformed';
  if (data['challenge'] !== toBase64Url(challenge)) return 'assertion_for_other_vote';
  const isFramed = (data['crossOrigin'] ?? false) !== false || data['topOrigin'] !== undefined;
  return data['origin'] !== origin || isFramed ? 'assertion_for_other_origin' : undefined;
}

/** Ignores the signature counter, which is always 0 for synchronized passkeys, and the data after it. */
function authenticatorDataProblem(hash: Hash, bytes: Uint8Array, origin: string): AssertionProblem | undefined {
  const has = (flag: keyof typeof FLAGS): boolean => ((bytes[FLAGS_OFFSET] ?? 0) & FLAGS[flag]) !== 0;
  // Some authenticators also include their credential in an assertion.
  const hasValidLength =
    has('extensions') || has('credential') ? bytes.length > HEADER_BYTES : bytes.length === HEADER_BYTES;
  if (!hasValidLength || (has('backedUp') && !has('mayBackUp'))) return 'assertion_malformed';
  const relyingParty = hash(asciiBytes(relyingPartyOf(origin)));
  if (!equalBytes(bytes.subarray(0, FLAGS_OFFSET), relyingParty)) return 'assertion_for_other_origin';
  return has('present') && has('verified') ? undefined : 'user_not_verified';
}

/** Verifies an assertion by an admitted passkey (Spec §18.2). Returns undefined if it is valid, and never throws. */
export function assertionProblem(
  hash: Hash,
  { key, passkey: { origin, algorithm } }: PasskeyCredential,
  challenge: Uint8Array,
  assertion: PasskeyAssertion,
): AssertionProblem | undefined {
  const clientData = bytesOf(assertion.client_data);
  const authenticatorData = bytesOf(assertion.authenticator_data);
  const signature = bytesOf(assertion.signature);
  if (clientData === undefined || authenticatorData === undefined || signature === undefined)
    return 'assertion_malformed';
  const problem =
    clientDataProblem(clientData, origin, challenge) ?? authenticatorDataProblem(hash, authenticatorData, origin);
  if (problem !== undefined) return problem;
  const message = concatBytes(authenticatorData, hash(clientData));
  const isSigned = passkeyScheme(algorithm).verify(fromBase64Url(key), message, signature);
  return isSigned ? undefined : 'invalid_assertion_signature';
}
