import { type AdmittedClient, clientStatus, expiresSoon, POOL } from '@concordat/shared-state';
import type { Client, ClientsAnswer, QuotaReport } from './answers';
import { grouped } from './format';
import { bytesText, type Share, shareOf, visible } from './state-text';

/** A state in words, with the colour that marks it. */
export interface Standing {
  readonly text: string;
  readonly tone: Share['tone'];
}

/** The resources whose use the shared state counts. */
export const RESOURCES = { bytes: 'Size', keys: 'Keys', leases: 'Leases', tickets: 'Open tickets', clients: 'Clients' };
export type Resource = keyof typeof RESOURCES;
/** The resources that one client can hold. */
export const CLIENT_RESOURCES = ['bytes', 'keys', 'leases', 'tickets'] as const;

const ROLES = new Map([
  ['restricted', 'reads and writes only its own items, and those that name it'],
  ['reader', 'reads everything, and writes nothing'],
  ['proposer', 'reads everything, and writes'],
]);

export const clientName = ({ party, name }: Client): string => visible(`${party}/${name}`);

/** Says whether members accept a client. `members` is undefined if the member table is unknown. */
export function standingOf(client: Client, members: readonly string[] | undefined, now: number): Standing {
  const admitted = client as AdmittedClient;
  const status = clientStatus(admitted, now, members?.includes(client.party) ?? true);
  if (status === 'departed') return { text: 'departed: its party is not a member', tone: 'bad' };
  if (status !== 'active') return { text: client.state === 'freed' ? 'revoked and freed' : status, tone: 'bad' };
  return expiresSoon(admitted, now) ? { text: 'active, expires soon', tone: 'care' } : { text: status, tone: 'good' };
}

/** All passkeys have the same role. */
export const roleText = ({ role, passkey }: Client): string => (passkey === undefined ? visible(role) : 'passkey');

export const rightsText = ({ role, passkey }: Client): string | undefined =>
  passkey === undefined ? ROLES.get(role) : 'only votes on tickets';

/** Formats an expiry in UTC. A party can set one beyond the range of a date. */
export function expiryText({ expires_at: at }: Client): string {
  if (at === null) return 'never';
  const date = new Date(at);
  return Number.isNaN(date.getTime()) ? `${at} ms after 1970` : date.toISOString().replace(/T(.{5}).*/, ' $1 UTC');
}

export const holderText = (holder: string): string =>
  holder === POOL ? 'Keys that no party admitted' : visible(holder);

const amountText = (resource: Resource): ((count: number) => string) => (resource === 'bytes' ? bytesText : grouped);

/** Returns the use of a resource, or undefined if only the swarm's limit applies to it. */
export function limitedUse({ used, max }: QuotaReport, resource: Resource): Share | undefined {
  const limit = max[resource];
  return limit === undefined ? undefined : shareOf(RESOURCES[resource], used[resource], limit, amountText(resource));
}

const FULLNESS = { good: '', care: ', nearly full', bad: ', full' };

/** Formats the use of a limit for a table. */
export const briefly = ({ detail, tone }: Share): Standing => ({ text: detail + FULLNESS[tone], tone });

/** Formats the use of a resource, with its limit if it has one. */
export function useOf(report: QuotaReport, resource: Resource): Standing {
  const use = limitedUse(report, resource);
  return use === undefined ? { text: amountText(resource)(report.used[resource]), tone: 'good' } : briefly(use);
}

/** Formats the resource of which a client has used the largest part, or its size if it has no limit. */
export function fullestOf(report: QuotaReport): Standing {
  const percentOf = (resource: Resource): number => limitedUse(report, resource)?.percent ?? -1;
  const fullest = CLIENT_RESOURCES.reduce((a, b) => (percentOf(b) > percentOf(a) ? b : a));
  const { text, tone } = useOf(report, fullest);
  return { text: `${RESOURCES[fullest]}: ${text}`, tone };
}

export const forecastText = ({
  days_left: days,
  tickets_per_day: perDay,
}: NonNullable<QuotaReport['forecast']>): string =>
  `${days === null ? 'lasts' : `${grouped(days)} ${days === 1 ? 'day' : 'days'} left`} at ${grouped(perDay)} per day`;

const DEFAULT_SHARES = new Map([
  ['on', 'A share that the operators have not set has the default limits.'],
  ['off', 'A share that the operators have not set has no limits.'],
  ['after_first_client', 'The default limits apply as soon as a party admits a client.'],
]);

/** States the operators' rules for clients. */
export const rulesText = ({
  closed,
  default_shares: defaults,
}: Pick<ClientsAnswer, 'closed' | 'default_shares'>): string =>
  `Members ${closed ? 'refuse' : 'accept'} keys that no party admitted. ${DEFAULT_SHARES.get(defaults) ?? ''}`;
