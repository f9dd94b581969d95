import { randomBytes } from 'node:crypto';
import { ApiError } from '@concordat/api';
import { readJson } from '@concordat/client/internal';
import { type Digest, digestBytes } from '@concordat/protocol';

// The parts of WebAuthn that enrolment and sign-in share (Spec §13.7).

/** How long a browser shows its passkey prompt. */
export const PROMPT_MS = 5 * 60_000;
/** With the longest name, a user handle has the 64 bytes that WebAuthn allows. */
const HANDLE_BYTES = { swarm: 16, random: 8 } as const;
/** An authenticator may drop the rest of a label (WebAuthn Level 3, section 6.4.1). */
const LABEL_BYTES_KEPT = 64;

const handlePrefix = (swarmId: Digest): Uint8Array => digestBytes(swarmId).subarray(0, HANDLE_BYTES.swarm);

export const invalidPasskey = (message: string): ApiError => new ApiError(403, 'INVALID_PASSKEY', message);

/** The random part is necessary, because an authenticator overwrites a passkey that has the same handle. */
export const createUserHandle = (swarmId: Digest, name: string): string =>
  Buffer.concat([handlePrefix(swarmId), randomBytes(HANDLE_BYTES.random), Buffer.from(name)]).toString('base64url');

/**
 * Returns the text by which a device lists a passkey. A revoked passkey or a failed attempt can have the same name, so
 * the time shows which is newer. On localhost, the list includes the passkeys of other swarms.
 */
export function createLabel(name: string, swarm: string, timeMs: number): string {
  const minute = new Date(timeMs).toISOString().slice(0, 16).replace('T', ' ');
  const stamp = `, ${minute} UTC, ${randomBytes(3).toString('hex')}`;
  return `${name.slice(stamp.length - LABEL_BYTES_KEPT)}${stamp} (${swarm})`;
}

/** Returns the client's name, or undefined for a handle of another swarm. Authenticators do not sign the handle. */
export function nameInUserHandle(swarmId: Digest, handle: string): string | undefined {
  const bytes = Buffer.from(handle, 'base64url');
  if (!bytes.subarray(0, HANDLE_BYTES.swarm).equals(handlePrefix(swarmId))) return undefined;
  const name = bytes.toString('latin1', HANDLE_BYTES.swarm + HANDLE_BYTES.random);
  return /^[a-z0-9-]{1,40}$/.test(name) ? name : undefined;
}

/** Returns the WebAuthn challenge that consists of a token. */
export const challengeOf = (token: string): string => Buffer.from(token).toString('base64url');

/** Returns the token in the challenge of a response, which is not verified yet. Throws an ApiError if it has none. */
export function challengeTokenIn({ clientDataJSON }: { readonly clientDataJSON: string }): string {
  const reading = readJson(Buffer.from(clientDataJSON, 'base64url'));
  const challenge = reading.ok ? (reading.value as { readonly challenge?: unknown } | null)?.challenge : undefined;
  if (typeof challenge !== 'string') throw invalidPasskey("the passkey's response has no challenge: start again");
  return Buffer.from(challenge, 'base64url').toString();
}
