import {
  type AdmittedClient,
  belongsTo,
  fullName,
  type Invitee,
  keysOf,
  type Policy,
  withoutDeviceNumber,
} from '@concordat/shared-state';
import { usageError } from '@concordat/tooling';

/** The facts from which a person's keys follow. */
export interface KeyDirectory {
  /** The party's clients, and the clients that the policies name. Revoked ones are included. */
  readonly clients: readonly AdmittedClient[];
  readonly policies: readonly Policy[];
}

export interface PersonKeys {
  /** Her keys at this party, including the revoked ones. */
  readonly own: readonly AdmittedClient[];
  /** The ids of the other keys that a policy lets cast her vote. They may be another party's, or a deputy's. */
  readonly sharingVote: readonly string[];
  /** The admitted passkeys of which only the name suggests that they are hers. */
  readonly uncertain: readonly AdmittedClient[];
  /** The names under which she may have an open invitation. They include those of her revoked devices. */
  readonly invitedAs: readonly string[];
}

export const personOf = ({ name, person = name }: AdmittedClient): string => person;

/** Throws a CliError if a name that should be a person's is that of a further device. `purpose` ends the advice. */
export function refuseDeviceName(client: AdmittedClient | null | undefined, purpose: string): void {
  if (client?.state !== 'admitted' || personOf(client) === client.name) return;
  const owner = `${client.party}/${personOf(client)}`;
  throw usageError(`${fullName(client)} is a device of ${owner}: pass ${owner} ${purpose}.`);
}

/**
 * Finds a person's keys. A revocation is permanent, so a similar name alone is not enough, and neither is a shared vote.
 * A key that was not invited under her name is hers only if it has both, as `alice-tablet` has after `--add-key`.
 */
export function keysOfPerson({ party, person }: Invitee, { clients, policies }: KeyDirectory): PersonKeys {
  const ofParty = clients.filter((client) => client.party === party);
  const votingWith = (keys: readonly AdmittedClient[]): string[] =>
    policies
      .flatMap(({ approvers }) => approvers)
      .filter((approver) => keys.some(({ id }) => belongsTo(approver, id)))
      .flatMap(keysOf);
  const linked = votingWith(ofParty.filter((client) => personOf(client) === person));
  const aliases = ofParty.filter((client) => linked.includes(client.id) && personOf(client).startsWith(`${person}-`));
  // The name of a revoked key may belong to another person now.
  const names = [person, ...aliases.filter(({ state }) => state === 'admitted').map(personOf)];
  const own = ofParty.filter((client) => names.includes(personOf(client)));
  const sharingVote = [...new Set(votingWith(own))].filter((key) => !own.some(({ id }) => id === key));
  const invitedAs = [...new Set([...names, ...aliases.flatMap((client) => client.person ?? [])])];
  const uncertain = ofParty
    .filter((client) => client.state === 'admitted' && client.passkey !== undefined && !own.includes(client))
    .filter((client) => invitedAs.includes(client.person ?? withoutDeviceNumber(client.name)));
  return { own, sharingVote, uncertain, invitedAs };
}
