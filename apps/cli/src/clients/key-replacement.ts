import { type AdmittedClient, type CallOptions, type OperatorChange } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { nativeHash } from '@concordat/crypto';
import { clientId, fromBase64Url } from '@concordat/protocol';
import { fullName, type PendingChange, type ReplaceClientKey } from '@concordat/shared-state';
import { clientIdsIn } from '@concordat/shared-state/display-names';
import { cellText } from '@concordat/tooling';
import { type ChangeDetails } from '../changes/change-text';

// Explains a change that replaces a client's key, and finds the reasons for which its last approval would fail.

type Reader = Pick<StateClient, 'clients' | 'tickets' | 'changes'>;

/** Returns the request of a change that replaces a client's key. */
export const replacementIn = (change: OperatorChange): ReplaceClientKey | undefined =>
  change.kind === 'state' && change.request.op === 'replace_client_key'
    ? (change.request as unknown as ReplaceClientKey)
    : undefined;

const idOf = (key: Uint8Array): string => clientId(nativeHash, key);

/** Returns why no key can replace that of a client, if there is a reason. */
export async function clientProblem(
  { clients }: Reader,
  client: AdmittedClient,
  limits: CallOptions,
): Promise<string | undefined> {
  if (client.passkey !== undefined) return 'it is a passkey, so invite its owner again with `concordat client invite`';
  if (client.state === 'freed' || client.freeing === true)
    return 'its items were freed, so admit a new client with `concordat client grant`';
  const named = await clients.get(fullName(client), limits);
  const isTaken = named?.state === 'admitted' && named.id !== client.id;
  return isTaken ? 'a newer client has its name, so revoke that one first with `concordat party revoke`' : undefined;
}

/** Returns why a key cannot become that of a client, if there is a reason. */
export async function keyProblem(swarm: Reader, key: string, limits: CallOptions): Promise<string | undefined> {
  const { clients, tickets, changes } = swarm;
  const keyId = idOf(fromBase64Url(key));
  const [holder, { operators }, policies, open] = await Promise.all([
    clients.get(keyId, limits),
    changes.list(limits),
    tickets.policies(limits),
    tickets.list({ party: keyId, state: 'open' }, limits),
  ]);
  if (holder !== null) return `the new key is or was already a key of ${fullName(holder)}`;
  const inTable = [...operators.map((each) => fromBase64Url(each.key)), ...(clients.memberKeys ?? [])];
  if (inTable.some((each) => idOf(each) === keyId)) return 'the new key belongs to an operator or a member';
  const policy = policies.find((each) => clientIdsIn(each).includes(keyId));
  if (policy !== undefined) return `the policy ${cellText(policy.name)} lists the new key under its own id`;
  const [ticket] = open.tickets;
  return ticket && `the new key takes part in the open ticket ${ticket.id} under its own id`;
}

/** Returns the warning for a client that its party must extend, because a new key does not change the expiry. */
export const expiryProblem = (client: AdmittedClient): string | undefined =>
  (client.expires_at ?? Infinity) <= Date.now()
    ? `${fullName(client)} has expired, also with a new key: its party extends it with \`concordat client update --expires\``
    : undefined;

/** Returns a warning for each pending change that would admit a revoked client again. */
export const readmissionWarnings = (pending: readonly PendingChange[], client: string): string[] =>
  pending
    .filter(({ change }) => replacementIn(change)?.id === client)
    .map(
      ({ id }) =>
        `a pending change would admit this client again, with a new key. If that key must not act either, run \`concordat operator change withdraw ${id}\`, and tell the other operators.`,
    );

/** Describes a pending replacement for the operators who are asked to approve it. */
export async function replacementDetails(
  swarm: Reader,
  { id, key }: ReplaceClientKey,
  { missing }: Pick<PendingChange, 'missing'>,
  limits: CallOptions,
): Promise<ChangeDetails> {
  const client = await swarm.clients.get(id, limits);
  if (client === null) return { names: {}, effects: [], warnings: ['the change will fail: no such client exists'] };
  const name = fullName(client);
  const problem = (await clientProblem(swarm, client, limits)) ?? (await keyProblem(swarm, key, limits));
  const isUnconfirmed = missing.some((each) => each.role === 'operator' && each.name === client.party);
  return {
    names: { [id]: name },
    effects: [
      `gives the new key all rights, tickets and data of the ${client.role} client ${client.id}`,
      client.state === 'admitted' ? `revokes its key ${client.key}` : 'admits this revoked client again',
    ],
    warnings: [
      problem && `the change will fail: ${problem}`,
      isUnconfirmed ? `${client.party} has not approved this change: ask it whether the new key is its own` : undefined,
      expiryProblem(client),
    ].filter((each) => each !== undefined),
  };
}
