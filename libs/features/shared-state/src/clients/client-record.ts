import type { PageTree } from '@concordat/page-tree';
import {
  asciiBytes,
  clientId,
  concatBytes,
  digestBytes,
  fromBase64Url,
  type Digest,
  type Hash,
} from '@concordat/protocol';
import { decodeJson, storageKeyOf } from '../layout';
import { passkeyId } from '../passkeys/identity';
import type { AdmitClient, AdmittedClient, ClientStatus } from './types';

const ADMISSION_DOMAIN = asciiBytes('concordat/1 admit client\n');
const REPLACEMENT_DOMAIN = asciiBytes('concordat/1 replace client key\n');

/** Returns `party/name`. Neither part can contain a slash, so no party can form the name of another party's client. */
export const fullName = ({ party, name }: Pick<AdmittedClient, 'party' | 'name'>): string => `${party}/${name}`;

/** Removes the number that the name of a person's further device has, as in `alice-2`. */
export const withoutDeviceNumber = (name: string): string => name.replace(/-\d+$/, '');

/** Returns the id of the client that a request admits. Throws a RangeError if the key is not base64url. */
export const admittedId = (hash: Hash, { party, key, passkey }: AdmitClient): string =>
  passkey === undefined ? clientId(hash, fromBase64Url(key)) : passkeyId(hash, { party, key, passkey });

/** Returns the bytes that a client signs to agree to its admission (Spec §17.1). */
export const admissionBytes = (swarmId: Digest, party: string, name: string): Uint8Array =>
  concatBytes(ADMISSION_DOMAIN, digestBytes(swarmId), asciiBytes(fullName({ party, name })));

/** Returns the bytes that a new key signs to agree that it acts for the client with this id (Spec §17.10). */
export const replacementBytes = (swarmId: Digest, id: string): Uint8Array =>
  concatBytes(REPLACEMENT_DOMAIN, digestBytes(swarmId), asciiBytes(id));

/** Returns the id of the only key that members accept for a client. */
export const currentKeyId = ({ id, key_id: keyId = id }: AdmittedClient): string => keyId;

/** Returns whether members accept a client at a time. `isMember` is true if its party is in the member table. */
export function clientStatus(
  { state, expires_at: expiresAt }: AdmittedClient,
  time: number,
  isMember: boolean,
): ClientStatus {
  if (state !== 'admitted') return 'revoked';
  if (!isMember) return 'departed';
  return expiresAt !== null && time >= expiresAt ? 'expired' : 'active';
}

export function readClient(tree: PageTree, id: string): AdmittedClient | undefined {
  const stored = tree.get(storageKeyOf('client', id));
  return stored && (decodeJson(stored) as AdmittedClient);
}
