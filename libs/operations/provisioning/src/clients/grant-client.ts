import { existsSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { swarmId, toBase64Url } from '@concordat/protocol';
import { type AdmitClient } from '@concordat/shared-state';
import { CliError, EXIT, messageOf, readMemberKey, usageError } from '@concordat/tooling';
import { isAdmin } from '../party/admin-client';
import { grantCredentials, hasCredentials } from '../party/credentials';
import { ADMIN } from '../party/party-folder';
import { bindToken, checkTokenRoom } from '../party/tokens';
import { checkName, type ClientTerms, firstAdmission, idOf, readAdmissionRequest, requestAdmission } from './admission';
import { currentClient } from './change-client';
import { type AccessForm, ClientDirectory } from './client-directory';
import { isPartyDir, isProvisionedDir } from './open-sponsor';
import { canWait, order, orderQueued } from './order-change';
import { type ClientResult, type Sponsor } from './sponsor';
import { isUndecided, needsUpgrade } from './swarm-access';

/** The options of `concordat party grant`. */
export interface Grant {
  readonly name: string;
  readonly out: string;
  /** Without terms, a party's client is a proposer with a token and an nkey. Those would bypass any terms. */
  readonly terms?: ClientTerms | undefined;
  /** The file of an existing private key. */
  readonly key?: string | undefined;
  /** The file that `concordat party request` printed. */
  readonly request?: string | undefined;
}

const PROPOSER: ClientTerms = { role: 'proposer' };

/** Applies an admission locally, and orders it. Undoes the local part if the swarm refuses. */
async function admit(sponsor: Sponsor, admission: AdmitClient, how: AccessForm): Promise<ClientResult> {
  const { store, genesis } = sponsor;
  const id = idOf(admission);
  const earlier = store?.record(admission.name);
  // The record comes first, so that `revoke` finds the key after an interruption.
  store?.save(admission.name, { swarm_id: swarmId(nativeHash, genesis), admission, access_only: how.isAccessOnly });
  store?.enqueue(admission);
  try {
    if (earlier?.revoked === true) await orderQueued(sponsor, idOf(earlier.admission));
    await order(sponsor, admission);
    return { id };
  } catch (thrown) {
    if (canWait(sponsor, thrown) && (how.hasToken || !needsUpgrade(thrown))) return { id, deferred: messageOf(thrown) };
    store?.discard(id, 'admit_client');
    store?.save(admission.name, earlier);
    throw thrown;
  }
}

function checkGrant({ store, folder }: Sponsor, { name, out }: Grant): void {
  const record = store?.record(checkName(name));
  const isTaken = folder !== undefined && (name === ADMIN || hasCredentials(folder, name));
  if (isTaken || (record !== undefined && record.revoked !== true))
    throw usageError(`${name} already has access: choose another name, or run \`concordat party revoke\` first.`);
  if (isProvisionedDir(dirname(out)))
    throw usageError(`\`concordat provision\` would take ${out} for a member's directory: choose another --out.`);
}

/** The swarm would refuse a key that it knows. Without a quorum, that refusal would come after the command has ended. */
function checkUnused({ store }: Sponsor, key: string): void {
  const holder = store?.records().find(({ admission }) => admission.key === key);
  if (holder !== undefined)
    throw usageError(`this key was already admitted as ${holder.admission.name}: each client needs a new key.`);
}

/** The key of a departed party's client already has a record, which the admission replaces. */
async function takingOver({ party, swarm }: Sponsor, admission: AdmitClient): Promise<AdmitClient> {
  const known = await swarm.call((clients, limits) => clients.get(idOf(admission), limits)).catch(() => null);
  return known === null || known.party === party ? admission : { ...admission, if_revision: known.revision };
}

/** Admits a new client, and writes its files into the new directory `out`. Removes the directory on failure. */
export async function grantClient(sponsor: Sponsor, grant: Grant): Promise<ClientResult> {
  const { party, genesis, folder } = sponsor;
  const { name, out, terms } = grant;
  checkGrant(sponsor, grant);
  const hasToken = folder !== undefined && terms === undefined;
  if (hasToken) checkTokenRoom(folder);
  const directory = new ClientDirectory(out);
  // An existing directory could contain credentials that were revoked.
  if (existsSync(out) || !directory.files.folder(out)) throw usageError(`${out} already exists: choose another --out.`);
  const how = { hasToken, isAccessOnly: false };
  let result: ClientResult;
  try {
    const request =
      grant.request === undefined
        ? requestAdmission(genesis, party, name, directory.key(genesis.table.signatureScheme, grant.key))
        : readAdmissionRequest(genesis, party, name, grant.request);
    const isNewKey = (grant.key ?? grant.request) === undefined;
    if (!isNewKey) checkUnused(sponsor, request.key);
    directory.describe(sponsor, how);
    const admission = firstAdmission(request, terms ?? PROPOSER);
    result = await admit(sponsor, isNewKey ? admission : await takingOver(sponsor, admission), how);
  } catch (thrown) {
    rmSync(out, { recursive: true, force: true });
    if (!isUndecided(thrown) || needsUpgrade(thrown)) throw thrown;
    throw new CliError(
      EXIT.unreachable,
      'NO_QUORUM',
      `the swarm did not confirm the admission: check that a quorum runs, and select a context or pass --member if the members have other addresses. If the name is then taken, revoke it first. The cause: ${messageOf(thrown)}`,
    );
  }
  if (hasToken) grantCredentials(folder, name, result.id, directory);
  return result;
}

async function checkNoPasskey({ party, swarm }: Sponsor, name: string): Promise<void> {
  const client = (await swarm.ownView()).find((each) => each.name === name && each.state === 'admitted');
  if (client?.passkey !== undefined)
    throw usageError(
      `${party}/${name} is a passkey, which has no directory: for another device or address, run \`concordat party invite\`.`,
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
    throw usageError(`${sponsor.party}/${name} is ${client.state}: admit a new key with \`concordat party grant\`.`);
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
    context?.swarmId === swarmId(nativeHash, genesis) && (folder === undefined || context.tokenFile === undefined);
  const isKnown = record === undefined ? hasCredentials(folder, name) || isInherited : record.revoked !== true;
  if (isKnown && store === undefined) await checkNotRevoked(sponsor, name);
  const needsLookup = !isKnown && record === undefined && folder === undefined;
  const found = needsLookup ? await lookUp(sponsor, name) : undefined;
  if (!isKnown && found === undefined)
    throw usageError(
      `${party} has no record of an active client ${name}: pass the client's directory for this swarm with --out, or use \`concordat party grant\`.`,
    );
  const key = (record?.admission ?? found)?.key;
  if (key !== undefined && existsSync(keyFile) && toBase64Url(readMemberKey(keyFile).publicKey) !== key)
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
  const { party, genesis, store, folder } = sponsor;
  const { name } = grant;
  const directory = new ClientDirectory(grant.out);
  const record = store?.record(checkName(name));
  if (record === undefined) await checkNoPasskey(sponsor, name);
  await checkRefresh(sponsor, name, directory);
  const hasToken = hasCredentials(folder, name);
  const hasOnlyToken = record === undefined && hasToken;
  if (grant.key !== undefined && !hasOnlyToken) throw usageError(`${party}/${name} already has a key: remove --key.`);
  // Policies and namespaces name the key with which the client has signed so far, so a new key must not replace it.
  const isAccessOnly = hasOnlyToken
    ? grant.key === undefined
    : (record?.access_only ?? directory.context()?.accessKey !== undefined);
  const how = { hasToken, isAccessOnly };
  let result: ClientResult = { id: record && idOf(record.admission) };
  if (hasOnlyToken || (record !== undefined && record.swarm_id !== swarmId(nativeHash, genesis))) {
    const key = hasOnlyToken
      ? directory.key(genesis.table.signatureScheme, grant.key)
      : readMemberKey(directory.keyFile);
    const request = requestAdmission(genesis, party, name, key);
    if (hasOnlyToken) checkUnused(sponsor, request.key);
    result = await admit(sponsor, firstAdmission(request, record?.admission ?? PROPOSER), how);
  }
  if (folder !== undefined && hasToken) bindToken(folder, name, result.id);
  directory.describe(sponsor, how);
  return result;
}
