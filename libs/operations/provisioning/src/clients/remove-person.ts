import { type CallOptions, type SwarmClient } from '@concordat/client';
import { type AdmittedClient, keysOf } from '@concordat/shared-state';
import { CliError, EXIT, messageOf, usageError } from '@concordat/tooling';
import { isAdmin } from '../party/admin-client';
import { hasCredentials } from '../party/credentials';
import { checkName } from './admission';
import { currentClient, revokeClient, revokeLocally } from './change-client';
import { canWait } from './order-change';
import { type KeyDirectory, keysOfPerson, type PersonKeys, personOf, refuseDeviceName } from './person-keys';
import { type Sponsor } from './sponsor';

/** What the removal of a person has ended. */
export interface Removal {
  /** The names of the keys that this call has revoked. */
  readonly revoked: readonly string[];
  /** Why the swarm has not executed the removal, if it has not. */
  readonly deferred?: string;
}

const admittedNames = (keys: readonly AdmittedClient[]): string[] =>
  keys.filter(({ state }) => state === 'admitted').map(({ name }) => name);

const unknownPerson = ({ party }: Sponsor, person: string): CliError =>
  usageError(
    `${party} has no key and no recorded invitation of ${person}: pass the name that you gave to \`concordat client invite\`, without a device's number.`,
  );

/** Reads a party's clients, the policies, and the records of their approvers. */
export async function readKeyDirectory(
  { clients, tickets }: Pick<SwarmClient, 'clients' | 'tickets'>,
  party: string,
  limits: CallOptions,
): Promise<KeyDirectory> {
  const [listed, policies] = await Promise.all([clients.list({ party }, limits), tickets.policies(limits)]);
  const others = new Set(policies.flatMap(({ approvers }) => approvers.flatMap((each) => [each.id, ...keysOf(each)])));
  for (const { id } of listed) others.delete(id);
  const found = await clients.getMany([...others], limits);
  return { policies, clients: [...listed, ...found.filter((client) => client !== null)] };
}

async function readKeys({ party, swarm }: Sponsor, person: string): Promise<PersonKeys> {
  const directory = await swarm.withClient((client, limits) => readKeyDirectory(client, party, limits));
  return keysOfPerson({ party, person }, directory);
}

/** Returns false if the swarm has recorded no invitation of the person. */
async function withdrawAll(sponsor: Sponsor, person: string): Promise<boolean> {
  const { party, swarm } = sponsor;
  const { invitedAs } = await readKeys(sponsor, person);
  const results = await swarm.withClient(({ clients }, limits) =>
    Promise.all(invitedAs.map((name) => clients.withdrawInvitations(party, name, limits))),
  );
  return results.includes(true);
}

/** Ends a person's open invitations, which needs a quorum. Returns the names of the keys that she keeps. */
export async function withdrawInvitations(sponsor: Sponsor, person: string): Promise<string[]> {
  refuseDeviceName(await currentClient(sponsor, checkName(person)), "to withdraw that person's invitations");
  const wasInvited = await withdrawAll(sponsor, person);
  const { own: keys } = await readKeys(sponsor, person);
  if (!wasInvited && keys.length === 0) throw unknownPerson(sponsor, person);
  return admittedNames(keys);
}

const namesToRevoke = ({ folder }: Sponsor, person: string, keys: readonly AdmittedClient[]): string[] => [
  ...new Set([...admittedNames(keys), ...(hasCredentials(folder, person) ? [person] : [])]),
];

async function removeInSwarm(sponsor: Sponsor, person: string): Promise<Removal> {
  const named = await currentClient(sponsor, person);
  refuseDeviceName(named, 'to remove that person, or run `concordat party revoke` for one key');
  const wasInvited = await withdrawAll(sponsor, person);
  // The keys are read after the withdrawal, so that no device can enrol unnoticed.
  const { own: keys } = await readKeys(sponsor, person);
  const revoked = namesToRevoke(sponsor, person, keys);
  const isKnown = wasInvited || (named !== null && personOf(named) === person);
  if (!isKnown && keys.length + revoked.length === 0) throw unknownPerson(sponsor, person);
  for (const name of revoked) {
    const { deferred } = await revokeClient(sponsor, name);
    if (deferred !== undefined) throw new CliError(EXIT.unreachable, 'UNREACHABLE', deferred);
  }
  return { revoked };
}

/**
 * Withdraws a person's invitations, and revokes all her keys. It can be repeated. Without a quorum, it revokes the keys
 * that the party's own member knows at that member, and returns the reason as `deferred`.
 */
export async function removePerson(sponsor: Sponsor, person: string): Promise<Removal> {
  const { party, folder, swarm } = sponsor;
  if (isAdmin(folder, checkName(person)))
    throw usageError(`${person} is the party's own client: run \`concordat client replace-key ${person}\`.`);
  try {
    return await removeInSwarm(sponsor, person);
  } catch (thrown) {
    if (!canWait(sponsor, thrown)) throw thrown;
    const { own } = keysOfPerson({ party, person }, { clients: await swarm.ownView(), policies: [] });
    const revoked = namesToRevoke(sponsor, person, own);
    if (revoked.length === 0) throw thrown;
    for (const name of revoked) await revokeLocally(sponsor, name);
    return { revoked, deferred: messageOf(thrown) };
  }
}
