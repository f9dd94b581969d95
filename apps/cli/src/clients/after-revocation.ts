import { type AdmittedClient, type CallOptions, type Policy, type SwarmTickets } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { keysOfPerson, personOf, readKeyDirectory } from '@concordat/provisioning';
import { canBeGranted, fullName, type Invitee, keysOf } from '@concordat/shared-state';
import { messageOf, pagesOf } from '@concordat/tooling';
import { unmetRuleWarnings, unusableAmong } from '../ticket/unmet-rules';
import { readmissionWarnings } from './key-replacement';

type Reader = Pick<StateClient, 'clients' | 'tickets' | 'changes'>;

/** What is left of a person's access after some or all of her keys were revoked. */
export interface Remains {
  /** The keys that members still accept, and that are hers or cast her vote. Each is a full name or an id. */
  readonly keys: readonly string[];
  /** The policies that list her as an approver, each with a name or id that selects her there. */
  readonly listings: readonly { readonly policy: string; readonly key: string }[];
  readonly warnings: readonly string[];
}

const LISTED_MAX = 20;

/** Returns the ids of a policy's waiting tickets that cannot get enough votes. */
async function strandedTickets(
  tickets: SwarmTickets,
  current: Policy,
  unusable: readonly string[],
  limits: CallOptions,
): Promise<number[]> {
  const versions = new Map<string, Policy>();
  const ids: number[] = [];
  for (const kind of current.kinds)
    for await (const page of pagesOf(tickets, { state: 'asked', kind }, limits))
      for (const ticket of page.tickets) {
        const { policy, policy_version: version } = ticket;
        const recorded = versions.get(`${policy} ${version}`) ?? (await tickets.policy(policy, { ...limits, version }));
        versions.set(`${policy} ${version}`, recorded);
        if (!canBeGranted(ticket, recorded, current, unusable)) ids.push(ticket.id);
      }
  return ids;
}

function ticketWarnings({ name }: Policy, ids: readonly number[]): string[] {
  const more = ids.length > LISTED_MAX ? ` and ${ids.length - LISTED_MAX} more` : '';
  const listed = ids.slice(0, LISTED_MAX).join(', ') + more;
  return ids.length === 0 ? [] : [`these waiting tickets of the policy ${name} can no longer be approved: ${listed}.`];
}

function listingsIn(
  { name: policy, approvers }: Policy,
  own: readonly AdmittedClient[],
  all: readonly AdmittedClient[],
): Remains['listings'] {
  return approvers.flatMap((approver) => {
    const key = own.find(({ id }) => keysOf(approver).includes(id));
    if (key === undefined) return [];
    const isReused = all.some((other) => other !== key && fullName(other) === fullName(key));
    return { policy, key: isReused ? key.id : fullName(key) };
  });
}

export async function remainsOf(swarm: Reader, invitee: Invitee, limits: CallOptions): Promise<Remains> {
  const [directory, pending] = await Promise.all([
    readKeyDirectory(swarm, invitee.party, limits),
    swarm.changes.list(limits),
  ]);
  const { own, sharingVote, uncertain } = keysOfPerson(invitee, directory);
  const unusable = unusableAmong(directory.clients, swarm.clients);
  const ids = own.map(({ id }) => id);
  const policies = directory.policies.filter(({ approvers }) =>
    approvers.flatMap(keysOf).some((key) => ids.includes(key)),
  );
  const warnings = [
    ...own.flatMap(({ id, state }) => (state === 'admitted' ? [] : readmissionWarnings(pending.changes, id))),
    ...uncertain.map(
      (client) =>
        `${fullName(client)} is not revoked. It was invited ${client.person === undefined ? 'before protocol 5' : "under a revoked device's name"}, so the swarm does not know its owner. If that is ${invitee.person}, run \`concordat party revoke ${fullName(client)}\`.`,
    ),
    ...unmetRuleWarnings(policies, directory.clients, swarm.clients),
  ];
  for (const policy of policies)
    warnings.push(...ticketWarnings(policy, await strandedTickets(swarm.tickets, policy, unusable, limits)));
  const names = new Map(directory.clients.map((client) => [client.id, fullName(client)]));
  const keys = [...ids, ...sharingVote].filter((id) => !unusable.includes(id)).map((id) => names.get(id) ?? id);
  return { keys, listings: policies.flatMap((policy) => listingsIn(policy, own, directory.clients)), warnings };
}

export const otherKeysWarning = ({ party, person }: Invitee, keys: readonly string[]): string =>
  `${party}/${person} can still vote with ${keys.join(', ')}. To end all devices and invitations of this person, run \`concordat client remove-person ${party}/${person}\`.`;

/** Returns the warnings after the revocation of one key. It never rejects, because that revocation has succeeded. */
export async function revocationWarnings(swarm: Reader, id: string, limits: CallOptions): Promise<readonly string[]> {
  try {
    const client = await swarm.clients.get(id, limits);
    if (client === null) return [];
    const invitee = { party: client.party, person: personOf(client) };
    const { keys, warnings } = await remainsOf(swarm, invitee, limits);
    return keys.length === 0 ? warnings : [otherKeysWarning(invitee, keys), ...warnings];
  } catch (thrown) {
    return [`the client's other keys and its policies could not be checked: ${messageOf(thrown)}`];
  }
}
