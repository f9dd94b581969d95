import { keyFileText, nativeHash, type StoredKey } from '@concordat/crypto';
import { type Genesis, swarmId } from '@concordat/protocol';
import { type AdmittedClient } from '@concordat/shared-state';
import { readMemberKey } from '@concordat/tooling';
import { type Files } from '../files';
import { hasCredentials, revokeCredentials } from '../party/credentials';
import { type PartyFolder } from '../party/party-folder';
import { clientIdIn, type ClientRecord } from './client-store';
import { type Sponsor } from './sponsor';

// The last operator can apply a replacement anywhere, so a party's own files follow it afterwards.

/** Returns what a party's record keeps of a client's last replacement. */
export const replacementOf = ({ id, replaced_at: revision }: AdmittedClient): Pick<ClientRecord, 'replaced'> =>
  revision === undefined ? {} : { replaced: { client_id: id, revision } };

/** Returns true if a member has not yet executed the replacement that the party's record knows. */
export const isBehind = (client: AdmittedClient, { replaced }: ClientRecord): boolean =>
  (client.replaced_at ?? 0) < (replaced?.revision ?? 0);

/** Returns true if the operators have replaced the key in a party's record. */
export const isReplaced = (client: AdmittedClient, record: ClientRecord): boolean =>
  client.replaced_at !== undefined && client.key !== record.admission.key;

/** Saves a record, and then removes its client's token and nkey. The record notes that a new key needs new ones. */
export function endCredentials(folder: PartyFolder, record: ClientRecord): ClientRecord {
  const { name } = record.admission;
  const noted = hasCredentials(folder, name) ? { ...record, needs_token: true } : record;
  // The record comes first, because a round after a crash finds only clients that still have credentials.
  try {
    folder.clients.save(name, noted);
  } finally {
    revokeCredentials(folder, name);
  }
  return noted;
}

/** If the operators have replaced a client's key, withdraws the credentials of the old key, and records the new one. */
export function followReplacement(
  { store, folder, genesis }: Pick<Sponsor, 'store' | 'folder' | 'genesis'>,
  client: AdmittedClient,
): void {
  const { party, name, key, role, quota, expires_at: expiresAt, state, revision } = client;
  const record = store?.record(name);
  if (store === undefined || record === undefined || !isReplaced(client, record)) return;
  const isSame = clientIdIn(record) === client.id;
  // A client that continues with a new key takes its name back from a later, revoked client.
  if (!isSame && (record.revoked !== true || state !== 'admitted')) return;
  const { needs_token: needsToken } = folder === undefined ? record : endCredentials(folder, record);
  const terms = { role, quota, ...(expiresAt !== null && { expires_at: expiresAt }) };
  store.save(name, {
    swarm_id: swarmId(nativeHash, genesis),
    admission: { op: 'admit_client', party, name, key, ...terms, if_revision: revision },
    ...replacementOf(client),
    ...(state !== 'admitted' && { revoked: true }),
    ...(isSame && needsToken === true && { needs_token: true, only: record.only }),
  });
}

/** Reads a key for its admission to another swarm. A swarm without a predecessor gives each key an id of its own. */
export function keyForNewSwarm(files: Files, file: string, genesis: Genesis): StoredKey {
  const key = readMemberKey(file);
  if (key.clientId === undefined || genesis.predecessor !== undefined) return key;
  const alone = { ...key, clientId: undefined };
  files.write(file, keyFileText(alone));
  return alone;
}
