import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { swarmId, toBase64Url } from '@concordat/protocol';
import { type AdmittedClient, fullName, type ReplaceClientKey } from '@concordat/shared-state';
import { makeKey, readMemberKey, usageError } from '@concordat/tooling';
import { isAdmin } from '../party/admin-client';
import { hasCredentials } from '../party/credentials';
import { readReplacement, signReplacement } from './admission';
import { CLIENT_ID, currentClient, unknownClient } from './change-client';
import { ClientDirectory } from './client-directory';
import { isProvisionedDir } from './open-sponsor';
import { orderQueued } from './order-change';
import { refreshClient } from './refresh-client';
import { followReplacement } from './replaced-keys';
import { type Sponsor } from './sponsor';

/** The options of `concordat client replace-key`. */
export interface NewKey {
  readonly out: string;
  /** The file that `concordat client request` printed. Without it, the key is generated. */
  readonly request?: string | undefined;
}

/** Returns the party's client with this name or id, after the party's waiting changes of it. Needs a quorum. */
export async function clientToReplace(sponsor: Sponsor, nameOrId: string): Promise<AdmittedClient> {
  const { party, swarm, store } = sponsor;
  if (CLIENT_ID.test(nameOrId)) await orderQueued(sponsor, nameOrId);
  const client = CLIENT_ID.test(nameOrId)
    ? await swarm.call((clients, limits) => clients.get(nameOrId, limits))
    : await currentClient(sponsor, nameOrId);
  if (client === null) throw unknownClient(sponsor, nameOrId);
  if (client.party !== party)
    throw usageError(`${nameOrId} is the client ${fullName(client)}: only ${client.party} can make its new key.`);
  if (store?.record(client.name)?.access_only === true)
    throw usageError(
      `${fullName(client)} signs with another key than its admitted one: revoke it, and admit its signing key with \`concordat client grant --key\`.`,
    );
  return client;
}

/** A directory is used again only for the same replacement, so that a repeated command keeps the new key. */
function checkDirectory({ genesis }: Sponsor, client: AdmittedClient, directory: ClientDirectory, key?: string): void {
  const { dir, keyFile } = directory;
  if (isProvisionedDir(dirname(dir)))
    throw usageError(`\`concordat setup provision\` would take ${dir} for a member's directory: choose another --out.`);
  if (!existsSync(dir) || (statSync(dir).isDirectory() && readdirSync(dir).length === 0)) return;
  const stored = existsSync(keyFile) ? readMemberKey(keyFile) : undefined;
  const isSame =
    stored === undefined
      ? key !== undefined && directory.context()?.swarmId === swarmId(nativeHash, genesis)
      : stored.clientId === client.id && (key === undefined || key === toBase64Url(stored.publicKey));
  if (!isSame) throw usageError(`${dir} already exists, with other files than this new key's: choose another --out.`);
}

/**
 * Writes the client's new directory, and returns the request that the operators must approve. The key is on disk before
 * any approval exists. Throws a CliError on failure.
 */
export function prepareReplacement(
  sponsor: Sponsor,
  client: AdmittedClient,
  { out, request }: NewKey,
): ReplaceClientKey {
  const { genesis, store } = sponsor;
  const directory = new ClientDirectory(out);
  const requested = request === undefined ? undefined : readReplacement(genesis, client, request);
  checkDirectory(sponsor, client, directory, requested?.key);
  directory.create();
  if (requested === undefined && !existsSync(directory.keyFile)) {
    makeKey(directory.keyFile, genesis.table.signatureScheme, client.id);
    directory.files.adopt(directory.keyFile);
  }
  if (directory.context()?.swarmId !== swarmId(nativeHash, genesis))
    directory.describe(sponsor, { hasCredentials: false, isAccessOnly: false });
  // The swarm has executed these. A member that was down would order them again, and so revoke the new key.
  store?.discard(client.id, 'revoke_client');
  store?.discard(client.id, 'admit_client');
  return requested ?? signReplacement(genesis, client.id, readMemberKey(directory.keyFile));
}

/** Returns true if the client's new directory gets a token and an nkey once the replacement is applied. */
export const getsNewToken = ({ store, folder }: Sponsor, { name }: AdmittedClient): boolean =>
  hasCredentials(folder, name) || store?.record(name)?.needs_token === true;

/** Updates the party's files and the client's directory after the replacement was applied. It can be repeated. */
export async function finishReplacement(sponsor: Sponsor, client: AdmittedClient, out: string): Promise<void> {
  followReplacement(sponsor, client);
  if (!isAdmin(sponsor.folder, client.name)) await refreshClient(sponsor, { name: client.name, out });
}
