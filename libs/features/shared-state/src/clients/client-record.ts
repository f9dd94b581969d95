import type { PageTree } from '@concordat/page-tree';
import { asciiBytes, concatBytes, digestBytes, type Digest } from '@concordat/protocol';
import { decodeJson, storageKeyOf } from '../layout';
import type { AdmittedClient, ClientStatus } from './types';

const ADMISSION_DOMAIN = asciiBytes('concordat/1 admit client\n');

/** Returns `party/name`. Neither part can contain a slash, so no party can form the name of another party's client. */
export const fullName = ({ party, name }: Pick<AdmittedClient, 'party' | 'name'>): string => `${party}/${name}`;

/** Returns the bytes that a client signs to agree to its admission (Spec §17.1). */
export const admissionBytes = (swarmId: Digest, party: string, name: string): Uint8Array =>
  concatBytes(ADMISSION_DOMAIN, digestBytes(swarmId), asciiBytes(fullName({ party, name })));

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
