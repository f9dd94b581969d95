import { type Digest } from '@concordat/protocol';
import { TaggedTokens } from './tagged-token';

/** Permission to enrol one passkey (Spec §13.7). */
export interface Invitation {
  /** The client's name, without its party. */
  readonly name: string;
  /** The name of the passkey's owner, with which `name` begins. Absent before protocol 5. */
  readonly person?: string;
  /** A revision. A later record of the name, or a later withdrawal, ends the invitation. */
  readonly invitedAt: number;
  /** In seconds since 1970. */
  readonly expiresAtSeconds: number;
}

/** The only member, swarm and web origin at which an invitation is valid. */
export interface InvitationScope {
  /** The member's signing key. */
  readonly privateKey: Uint8Array;
  readonly swarmId: Digest;
  readonly origin: string;
}

const RADIX = 36;

const tokensOf = ({ privateKey, swarmId, origin }: InvitationScope): TaggedTokens =>
  new TaggedTokens(privateKey, ['concordat/1 invitation', swarmId, origin]);

/** The token ends with a letter or digit, because chat programs drop punctuation from the end of a link. */
export const createInvitation = (
  scope: InvitationScope,
  { name, person, invitedAt, expiresAtSeconds }: Invitation,
): string =>
  tokensOf(scope).create([
    name,
    invitedAt.toString(RADIX),
    expiresAtSeconds.toString(RADIX),
    ...(person === undefined ? [] : [person.length.toString(RADIX)]),
  ]);

/** Returns undefined unless the token was created for this scope. The caller checks the expiry. */
export function verifyInvitation(scope: InvitationScope, token: string): Invitation | undefined {
  const [name, revision, expiry, personLength] = tokensOf(scope).verify(token) ?? [];
  if (name === undefined || revision === undefined || expiry === undefined) return undefined;
  const owner = personLength !== undefined && { person: name.slice(0, parseInt(personLength, RADIX)) };
  return { name, ...owner, invitedAt: parseInt(revision, RADIX), expiresAtSeconds: parseInt(expiry, RADIX) };
}
