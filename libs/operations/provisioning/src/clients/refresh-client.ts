import { existsSync, rmSync } from 'node:fs';
import { nativeHash } from '@concordat/crypto';
import { swarmId, toBase64Url } from '@concordat/protocol';
import { readMemberKey, usageError } from '@concordat/tooling';
import { isAdmin } from '../party/admin-client';
import { grantCredentials, hasCredentials } from '../party/credentials';
import { bindToken, checkTokenRoom } from '../party/tokens';
import { checkName, firstAdmission, idOf, requestAdmission } from './admission';
import { currentClient, hasLimits } from './change-client';
import { ClientDirectory } from './client-directory';
import { clientIdIn, type ClientRecord } from './client-store';
import { admit, checkUnused, type Grant, PROPOSER } from './grant-client';
import { isPartyDir } from './open-sponsor';
import { keyForNewSwarm } from './replaced-keys';
import { type ClientResult, type Sponsor } from './sponsor';

async function checkNoPasskey({ party, swarm }: Sponsor, name: string): Promise<void> {
  const client = (await swarm.ownView()).find((each) => each.name === name && each.state === 'admitted');
  if (client?.passkey !== undefined)
    throw usageError(
      `${party}/${name} is a passkey, which has no directory: for another device or address, run \`concordat client invite\`.`,
    );
}

/**
 * Returns the admission of a client that one organisation's directory has no record of. A provisioned directory keeps
 * no records, and a successor inherits its clients without them.
 */
async function lookUp(sponsor: Sponsor, name: string): Promise<{ readonly key: string } | undefined> {
  const client = await currentClient(sponsor, name);
  return client?.state === 'admitted' && client.passkey === undefined ? client : undefined;
}

/** A provisioned directory has no record of a revocation. A refresh must also work while the swarm is down. */
async function checkNotRevoked(sponsor: Sponsor, name: string): Promise<void> {
  const client = await currentClient(sponsor, name).catch(() => null);
  if (client !== null && client.state !== 'admitted')
    throw usageError(
      `${sponsor.party}/${name} is ${client.state}: give it a new key with \`concordat client replace-key\`.`,
    );
}

const hasOtherKey = ({ keyFile }: ClientDirectory, key: string): boolean =>
  existsSync(keyFile) && toBase64Url(readMemberKey(keyFile).publicKey) !== key;

/** Returns a client's record, which is first compared with the swarm's if the operators may have replaced the key. */
async function currentRecord(
  sponsor: Sponsor,
  name: string,
  directory: ClientDirectory,
): Promise<ClientRecord | undefined> {
  const record = sponsor.store?.record(checkName(name));
  if (record === undefined) return undefined;
  const isOutdated = record.revoked === true || hasOtherKey(directory, record.admission.key);
  if (isOutdated) await currentClient(sponsor, name).catch(() => null);
  return sponsor.store?.record(name);
}

/** Gives a replaced key its own token and nkey. The directory may still have those that were withdrawn. */
function renewCredentials({ folder }: Sponsor, record: ClientRecord | undefined, directory: ClientDirectory): void {
  if (folder === undefined || record?.needs_token !== true || record.replaced === undefined) return;
  const { needs_token: _, ...settled } = record;
  const { admission, only } = record;
  if (!hasLimits({ quota: {}, expires_at: null, ...admission })) {
    if (only !== 'nkey') checkTokenRoom(folder);
    for (const file of [directory.tokenFile, directory.nkeyFile]) rmSync(file, { force: true });
    grantCredentials(folder, admission.name, idOf(admission), directory, only);
  }
  folder.clients.save(admission.name, settled);
}

/** Throws a CliError unless the directory can be that of an active client with this name. */
async function checkRefresh(sponsor: Sponsor, name: string, directory: ClientDirectory): Promise<void> {
  const { party, genesis, store, folder } = sponsor;
  const { dir, keyFile } = directory;
  const record = store?.record(checkName(name));
  if (isPartyDir(dir) || isAdmin(folder, name))
    throw usageError("this command is for a client's directory: `concordat party renew` updates the party's own.");
  // An inherited client has no record, and no token. A mistyped name must not remove the token from a context.
  const context = directory.context();
  const isInherited =
    context?.swarmId === swarmId(nativeHash, genesis) &&
    (folder === undefined || (context.tokenFile ?? context.nkey) === undefined);
  const isKnown = record === undefined ? hasCredentials(folder, name) || isInherited : record.revoked !== true;
  if (isKnown && store === undefined) await checkNotRevoked(sponsor, name);
  const needsLookup = !isKnown && record === undefined && folder === undefined;
  const found = needsLookup ? await lookUp(sponsor, name) : undefined;
  if (!isKnown && found === undefined)
    throw usageError(
      `${party} has no record of an active client ${name}: pass the client's directory for this swarm with --out, or use \`concordat client grant\`.`,
    );
  const key = (record?.admission ?? found)?.key;
  // The party may have left the swarm before it learnt that the operators had replaced the key there.
  const isMoving = record !== undefined && record.swarm_id !== swarmId(nativeHash, genesis);
  const isOfClient = isMoving && existsSync(keyFile) && readMemberKey(keyFile).clientId === clientIdIn(record);
  if (key !== undefined && !isOfClient && hasOtherKey(directory, key))
    throw usageError(`${keyFile} is not the key of ${party}/${name}: choose another --out.`);
}

/**
 * Writes the current genesis, addresses and certificate authorities into a client's directory. Also admits a client
 * that has only a token, or that was admitted before its party founded another swarm.
 */
export async function refreshClient(
  sponsor: Sponsor,
  grant: Pick<Grant, 'name' | 'out' | 'key'>,
): Promise<ClientResult> {
  const { party, genesis, folder } = sponsor;
  const { name } = grant;
  const directory = new ClientDirectory(grant.out);
  const record = await currentRecord(sponsor, name, directory);
  if (record === undefined) await checkNoPasskey(sponsor, name);
  await checkRefresh(sponsor, name, directory);
  directory.create();
  renewCredentials(sponsor, record, directory);
  const isIssued = hasCredentials(folder, name);
  const hasOnlyToken = record === undefined && isIssued;
  if (grant.key !== undefined && !hasOnlyToken) throw usageError(`${party}/${name} already has a key: remove --key.`);
  // Policies and namespaces name the key with which the client has signed so far, so a new key must not replace it.
  const isAccessOnly = hasOnlyToken
    ? grant.key === undefined
    : (record?.access_only ?? directory.context()?.accessKey !== undefined);
  const how = { hasCredentials: isIssued, only: record?.only, isAccessOnly };
  let result: ClientResult = { id: record && clientIdIn(record) };
  let keyId = record && idOf(record.admission);
  if (hasOnlyToken || (record !== undefined && record.swarm_id !== swarmId(nativeHash, genesis))) {
    const key = hasOnlyToken
      ? directory.key(genesis.table.signatureScheme, grant.key)
      : keyForNewSwarm(directory.files, directory.keyFile, genesis);
    const request = requestAdmission(genesis, party, name, key);
    if (hasOnlyToken) checkUnused(sponsor, request.key);
    keyId = idOf(request);
    const admission = firstAdmission(request, record?.admission ?? PROPOSER);
    result = await admit(sponsor, admission, how, key.clientId === undefined ? {} : record);
  }
  if (folder !== undefined && isIssued) bindToken(folder, name, keyId);
  directory.describe(sponsor, how);
  return result;
}
