import { nativeHash } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import {
  type AdmitClient,
  type AdmittedClient,
  type ClientRole,
  type Freed,
  type Quota,
} from '@concordat/shared-state';
import { type CliError, messageOf, usageError } from '@concordat/tooling';
import { isAdmin } from '../party/admin-client';
import { hasCredentials, revokeCredentials } from '../party/credentials';
import { checkName } from './admission';
import { clientIdIn } from './client-store';
import { canWait, order, orderQueued } from './order-change';
import { endCredentials, followReplacement, replacementOf } from './replaced-keys';
import { type ClientResult, type Sponsor } from './sponsor';

/** The options of `concordat client update`. An absent field keeps its value, and null removes a limit. */
export interface ClientUpdate {
  readonly role?: ClientRole | undefined;
  readonly quota?: Readonly<Partial<Record<keyof Quota, number | null>>> | undefined;
  readonly expiresAt?: number | null | undefined;
}

export const CLIENT_ID = /^[\w-]{43}$/;

export const unknownClient = ({ party }: Sponsor, name: string): CliError =>
  usageError(
    `${name} is not a client of ${party}: \`concordat client list\` lists the admitted clients, and \`concordat client uninvite\` withdraws an invitation.`,
  );

/** Returns true if a token or an nkey would let a client bypass its terms. */
export const hasLimits = ({
  role,
  quota,
  expires_at,
}: Pick<AdmittedClient, 'role' | 'quota' | 'expires_at'>): boolean =>
  role !== 'proposer' || Object.keys(quota).length > 0 || expires_at !== null;

/** Returns the terms after an update. */
export function updatedTerms(
  before: Pick<AdmittedClient, 'role' | 'quota' | 'expires_at'>,
  { role = before.role, quota, expiresAt = before.expires_at }: ClientUpdate,
): Pick<AdmitClient, 'role' | 'quota' | 'expires_at'> {
  const limits = Object.entries({ ...before.quota, ...quota }).filter(([, max]) => max !== null);
  return {
    role,
    ...(limits.length === 0 ? {} : { quota: Object.fromEntries(limits) }),
    ...(expiresAt === null ? {} : { expires_at: expiresAt }),
  };
}

/** Orders the waiting changes of a name, and returns the client that has the name afterwards. */
export async function currentClient(sponsor: Sponsor, name: string): Promise<AdmittedClient | null> {
  const record = sponsor.store?.record(checkName(name));
  if (record !== undefined) await orderQueued(sponsor, clientIdIn(record));
  const client = await sponsor.swarm.call((clients, limits) => clients.get(`${sponsor.party}/${name}`, limits));
  if (client !== null) followReplacement(sponsor, client);
  return client;
}

/** Makes the party's own services reject a client. Returns the client's id if they know it. */
export async function revokeLocally({ store, folder, swarm }: Sponsor, name: string): Promise<string | undefined> {
  if (store === undefined) return undefined;
  const record = store.record(name);
  const id = record && clientIdIn(record);
  if (id !== undefined) store.enqueue({ op: 'revoke_client', id });
  if (record !== undefined && folder !== undefined) endCredentials(folder, { ...record, revoked: true });
  else if (record !== undefined) store.save(name, { ...record, revoked: true });
  else if (folder !== undefined) revokeCredentials(folder, name);
  // This directory has no record of passkeys, or of the clients that a successor swarm has inherited.
  const known = (await swarm.ownView()).find((client) => client.name === name && client.state === 'admitted');
  if (known !== undefined && known.id !== id) store.enqueue({ op: 'revoke_client', id: known.id });
  return known?.id ?? id;
}

/** Returns true if both this directory and the party's own member already reject a client. */
async function isRevokedAtParty({ store, swarm }: Sponsor, name: string): Promise<boolean> {
  if (store === undefined) return true;
  const record = store.record(name);
  if (record !== undefined && record.revoked !== true) return false;
  const named = (await swarm.ownView()).filter((client) => client.name === name);
  return named.length > 0 && named.every(({ state }) => state !== 'admitted');
}

/**
 * Ends a client's access, first at the party's own services and then in the swarm. It can be repeated. `changed` is
 * false if the access had already ended everywhere, and absent otherwise.
 */
export async function revokeClient(
  sponsor: Sponsor,
  name: string,
): Promise<ClientResult & { readonly changed?: false }> {
  const { store, folder, genesis } = sponsor;
  if (isAdmin(folder, checkName(name)))
    throw usageError(
      `${name} is the party's own client: run \`concordat client replace-key ${name}\`. To revoke its key at once, delete admin/key.json and run \`concordat party renew\`.`,
    );
  const hadCredentials = hasCredentials(folder, name);
  const wasRevoked = !hadCredentials && (await isRevokedAtParty(sponsor, name));
  const id = await revokeLocally(sponsor, name);
  if (id === undefined && hadCredentials) return { id };
  let client: AdmittedClient | null;
  try {
    client = await currentClient(sponsor, name);
    if (client?.state === 'admitted') await order(sponsor, { op: 'revoke_client', id: client.id });
  } catch (thrown) {
    if (!canWait(sponsor, thrown)) throw thrown;
    if (id !== undefined) return { id, deferred: messageOf(thrown) };
    if (folder === undefined || genesis.predecessor !== undefined) throw thrown;
    throw usageError(
      `${name} is not a client of ${sponsor.party} in this directory, and no quorum responds. If it is a passkey, start your member and repeat the command.`,
    );
  }
  if (id === undefined && client === null) throw unknownClient(sponsor, name);
  if (id !== undefined) store?.discard(id, 'admit_client');
  // The swarm has refused the admission, so it would refuse the revocation too.
  if (id !== undefined && client === null) store?.discard(id, 'revoke_client');
  return { id: client?.id ?? id, ...(wasRevoked && client?.state !== 'admitted' && { changed: false }) };
}

/** Changes a client's role, quota or expiry, which needs a quorum. A client that gets a limit loses its token and nkey. */
export async function updateClient(
  sponsor: Sponsor,
  name: string,
  update: ClientUpdate,
): Promise<ClientResult & { readonly hasLostToken: boolean }> {
  const { party, store, folder, genesis } = sponsor;
  const client = await currentClient(sponsor, name);
  if (client === null && hasCredentials(folder, name))
    throw usageError(`${name} has a token, but no admitted key: run \`concordat client refresh ${name}\` first.`);
  if (client === null) throw unknownClient(sponsor, name);
  const { id, key, passkey, revision } = client;
  if (passkey !== undefined && (update.role ?? update.quota) !== undefined)
    throw usageError(`${party}/${name} is a passkey, which only votes on tickets: pass only --expires.`);
  const terms = updatedTerms(client, update);
  const admission: AdmitClient = {
    op: 'admit_client',
    party,
    name,
    key,
    ...(passkey && { passkey }),
    ...terms,
    if_revision: revision,
  };
  await order(sponsor, admission);
  // The party's own member may be behind the others.
  store?.discard(id, 'admit_client');
  store?.enqueue(admission);
  // A passkey has no directory, token or nkey, and therefore no record.
  if (passkey !== undefined) return { id, hasLostToken: false };
  store?.save(name, {
    ...store.record(name),
    ...replacementOf(client),
    swarm_id: swarmId(nativeHash, genesis),
    admission,
  });
  const isLimited = hasLimits({ quota: {}, expires_at: null, ...terms });
  const hasLostToken = isLimited && hasCredentials(folder, name);
  if (folder !== undefined && isLimited) revokeCredentials(folder, name);
  return { id, hasLostToken };
}

/** Removes what a revoked client holds, which needs a quorum. An id selects a client whose name was taken again. */
export async function freeClient(
  sponsor: Sponsor,
  nameOrId: string,
  deleteShared = false,
): Promise<Freed & { readonly id: string }> {
  const id = CLIENT_ID.test(nameOrId) ? nameOrId : (await currentClient(sponsor, nameOrId))?.id;
  if (id === undefined) throw unknownClient(sponsor, nameOrId);
  const freed = await sponsor.swarm.call((clients, limits) => clients.free(id, { ...limits, deleteShared }));
  // A client that the operators have revoked keeps its nkey while the party's member is down.
  const record = sponsor.store?.records().find((each) => clientIdIn(each) === id);
  if (record !== undefined && (record.revoked !== true || hasCredentials(sponsor.folder, record.admission.name)))
    await revokeLocally(sponsor, record.admission.name);
  return { id, ...freed };
}
