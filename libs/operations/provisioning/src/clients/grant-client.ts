import { existsSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { nativeHash, type StoredKey } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import { type AdmitClient } from '@concordat/shared-state';
import { CliError, EXIT, messageOf, usageError } from '@concordat/tooling';
import { isAdmin } from '../party/admin-client';
import { grantCredentials, hasCredentials } from '../party/credentials';
import { ADMIN } from '../party/party-folder';
import { checkTokenRoom } from '../party/tokens';
import { checkName, type ClientTerms, firstAdmission, idOf, readAdmissionRequest, requestAdmission } from './admission';
import { hasLimits } from './change-client';
import { type AccessForm, ClientDirectory } from './client-directory';
import { clientIdIn, type ClientRecord } from './client-store';
import { isProvisionedDir } from './open-sponsor';
import { canWait, order, orderQueued } from './order-change';
import { replacementOf } from './replaced-keys';
import { type ClientResult, type Sponsor } from './sponsor';
import { isUndecided } from './swarm-access';

/** The options of `concordat client grant`. */
export interface Grant {
  readonly name: string;
  readonly out: string;
  /** Default: a proposer without limits. */
  readonly terms?: ClientTerms | undefined;
  readonly withToken?: boolean;
  readonly withNkey?: boolean;
  /** The file of an existing private key. */
  readonly key?: string | undefined;
  /** The file that `concordat client request` printed. */
  readonly request?: string | undefined;
}

export const PROPOSER: ClientTerms = { role: 'proposer' };

/** Applies an admission locally, and orders it. Undoes the local part if the swarm refuses. */
export async function admit(
  sponsor: Sponsor,
  admission: AdmitClient,
  how: AccessForm,
  { replaced }: Pick<ClientRecord, 'replaced'> = {},
): Promise<ClientResult> {
  const { store, genesis } = sponsor;
  const record = {
    swarm_id: swarmId(nativeHash, genesis),
    admission,
    access_only: how.isAccessOnly,
    only: how.only,
    ...(replaced && { replaced }),
  };
  const id = clientIdIn(record);
  const earlier = store?.record(admission.name);
  // The record comes first, so that `revoke` finds the key after an interruption.
  store?.save(admission.name, record);
  store?.enqueue(admission);
  try {
    if (earlier?.revoked === true) await orderQueued(sponsor, clientIdIn(earlier));
    await order(sponsor, admission);
    return { id };
  } catch (thrown) {
    if (canWait(sponsor, thrown)) return { id, deferred: messageOf(thrown) };
    store?.discard(id, 'admit_client');
    store?.save(admission.name, earlier);
    throw thrown;
  }
}

function checkGrant({ store, folder }: Sponsor, { name, out }: Grant): void {
  const record = store?.record(checkName(name));
  const isTaken = folder !== undefined && (name === ADMIN || hasCredentials(folder, name));
  if (isTaken || (record !== undefined && record.revoked !== true))
    throw usageError(
      `${name} already has access: choose another name, or give it a new key with \`concordat client replace-key\`.`,
    );
  if (isProvisionedDir(dirname(out)))
    throw usageError(`\`concordat setup provision\` would take ${out} for a member's directory: choose another --out.`);
}

/** Throws a CliError if the grant asks for a token or an nkey that the client cannot have. */
function accessFormOf(
  { folder }: Sponsor,
  { terms = PROPOSER, withToken = false, withNkey = false }: Grant,
): AccessForm {
  if (!withToken && !withNkey) return { hasCredentials: false, isAccessOnly: false };
  const asked = withToken ? 'token' : 'nkey';
  const flags = withToken && withNkey ? '--with-token and --with-nkey' : `--with-${asked}`;
  if (folder === undefined)
    throw usageError(
      `only a party issues a token or an nkey with a grant: remove ${flags}, because the client context works without them. In other swarms, tokens are listed in API_TOKENS_FILE, and \`concordat setup provision --client NAME\` creates an nkey.`,
    );
  if (hasLimits({ quota: {}, expires_at: null, ...terms }))
    throw usageError(
      `a token or an nkey would let the client bypass its --role, --quota or --expires: remove ${flags}, or those limits.`,
    );
  if (withToken) checkTokenRoom(folder);
  return { hasCredentials: true, isAccessOnly: false, only: withToken && withNkey ? undefined : asked };
}

/** The swarm would refuse a key that it knows. Without a quorum, that refusal would come after the command has ended. */
export function checkUnused({ store }: Sponsor, key: string): void {
  const holder = store?.records().find(({ admission }) => admission.key === key);
  if (holder !== undefined)
    throw usageError(`this key was already admitted as ${holder.admission.name}: each client needs a new key.`);
}

/** Admits an existing key. That of a departed party's client already has a record, which the admission replaces. */
async function admitExisting(
  sponsor: Sponsor,
  admission: AdmitClient,
  how: AccessForm,
  clientId?: string,
): Promise<ClientResult> {
  const lookUp = sponsor.swarm.call((clients, limits) => clients.get(idOf(admission), limits));
  const known = await (clientId === undefined ? lookUp.catch(() => null) : lookUp);
  if (clientId !== undefined && known?.id !== clientId)
    throw usageError(
      `this key is meant to replace that of the client ${clientId}: use \`concordat client replace-key\`, or a new key.`,
    );
  if (known === null || known.party === sponsor.party) return admit(sponsor, admission, how);
  return admit(sponsor, { ...admission, if_revision: known.revision }, how, replacementOf(known));
}

/** Records a revocation by the operators. `concordat run` does that only for clients with a token or an nkey. */
async function followRevocation({ store, folder, swarm }: Sponsor, name: string): Promise<void> {
  const record = store?.record(checkName(name));
  if (record === undefined || record.revoked === true || hasCredentials(folder, name) || isAdmin(folder, name)) return;
  const client = await swarm.call((clients, limits) => clients.get(clientIdIn(record), limits)).catch(() => null);
  if (client !== null && client.state !== 'admitted') store?.save(name, { ...record, revoked: true });
}

/** Makes a revoked client's name available. Returns that client's id, if its party could still give it a new key. */
export async function releaseName(sponsor: Sponsor, name: string): Promise<string | undefined> {
  const { party, store, swarm } = sponsor;
  await followRevocation(sponsor, name);
  // A grant must not wait for a quorum twice, so a party asks only if it has revoked the name.
  if (store !== undefined && store.record(checkName(name))?.revoked !== true) return undefined;
  const fullName = `${party}/${checkName(name)}`;
  const client = await swarm.call((clients, limits) => clients.get(fullName, limits)).catch(() => null);
  return client?.state === 'revoked' && client.passkey === undefined ? client.id : undefined;
}

/** Admits a new client, and writes its files into the new directory `out`. Removes the directory on failure. */
export async function grantClient(sponsor: Sponsor, grant: Grant): Promise<ClientResult> {
  const { party, genesis, folder } = sponsor;
  const { name, out, terms } = grant;
  checkGrant(sponsor, grant);
  const how = accessFormOf(sponsor, grant);
  const directory = new ClientDirectory(out);
  // An existing directory could contain credentials that were revoked.
  if (existsSync(out) || !directory.create()) throw usageError(`${out} already exists: choose another --out.`);
  const ownRequest = (key: StoredKey) => ({ ...requestAdmission(genesis, party, name, key), clientId: key.clientId });
  let result: ClientResult;
  let keyId: string;
  try {
    const request =
      grant.request === undefined
        ? ownRequest(directory.key(genesis.table.signatureScheme, grant.key))
        : readAdmissionRequest(genesis, party, name, grant.request);
    keyId = idOf(request);
    const isNewKey = (grant.key ?? grant.request) === undefined;
    if (!isNewKey) checkUnused(sponsor, request.key);
    directory.describe(sponsor, how);
    const admission = firstAdmission(request, terms ?? PROPOSER);
    result = await (isNewKey
      ? admit(sponsor, admission, how)
      : admitExisting(sponsor, admission, how, request.clientId));
  } catch (thrown) {
    rmSync(out, { recursive: true, force: true });
    if (!isUndecided(thrown)) throw thrown;
    throw new CliError(
      EXIT.unreachable,
      'NO_QUORUM',
      `the swarm did not confirm the admission: check that a quorum runs, and select a context or pass --member if the members have other addresses. If the name is then taken, revoke it first. The cause: ${messageOf(thrown)}`,
    );
  }
  if (folder !== undefined && how.hasCredentials) grantCredentials(folder, name, keyId, directory, how.only);
  return result;
}
