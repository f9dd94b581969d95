import { type Check, flag, list, object } from '@concordat/protocol/checks';
import { base64Url, clientIdText, count, matching, must, oneOfWords, text } from '../checks';
import { CLIENT_BOUNDS, CLIENT_ROLES, POOL, QUOTA_NAMES, SHARE_NAMES } from '../clients/types';
import { isPasskeyOrigin } from '../passkeys/identity';
import { PASSKEY_ALGORITHMS } from '../passkeys/types';
import type { OperationTable } from './entry';

const party = matching(/^[\w-]{1,63}$/, 'not_node_id');
const name = matching(/^[a-z][a-z0-9-]{0,39}$/, 'not_client_name');
const idOrName = matching(/^([\w-]{43}|[\w-]{1,63}\/[a-z0-9-]{1,40})$/, 'not_client');
const quota = object({}, Object.fromEntries(QUOTA_NAMES.map((resource) => [resource, count])));
const origin: Check = (value) => must(typeof value === 'string' && isPasskeyOrigin(value), 'not_passkey_origin');
const passkey = object({ origin, algorithm: oneOfWords(PASSKEY_ALGORITHMS) });
const countOrNull: Check = (value) => (value === null ? undefined : count(value));

const BY_PARTY = { since: 4, permission: 'party', affects: 'all', repeat: 'idempotent' } as const;
const BY_OPERATORS = {
  since: 4,
  permission: 'operator',
  changesReadRules: false,
  affects: 'other',
  repeat: 'never',
  onFullDisk: 'refuse',
  audited: 'request',
  inChangeSince: 4,
  checkInChange: 'cheap',
} as const;

/** The operations on admitted clients and quotas (Spec §17). */
export const CLIENT_OPERATIONS = {
  admit_client: {
    ...BY_PARTY,
    shape: [
      { party, name, key: base64Url, role: oneOfWords(CLIENT_ROLES) },
      { proof: base64Url, quota, expires_at: count, if_revision: count, passkey, invited_at: count },
    ],
    added: { 5: { person: name } },
    onFullDisk: 'refuse',
    audited: 'request',
  },
  // Unmetered, so that a client cannot delay its own revocation by using up the work limit.
  revoke_client: {
    ...BY_PARTY,
    shape: [{ id: clientIdText }],
    onFullDisk: 'accept',
    audited: 'request',
    inChangeSince: 4,
    checkInChange: 'cheap',
    unmetered: true,
    reserved: true,
  },
  free_client: {
    ...BY_PARTY,
    shape: [{ id: clientIdText }, { after: base64Url }],
    added: { 7: { delete_shared: flag } },
    onFullDisk: 'accept',
    audited: 'request',
    inChangeSince: 4,
    checkInChange: 'cheap',
    bulk: true,
  },
  get_clients: {
    since: 4,
    shape: [{ clients: list(CLIENT_BOUNDS.listed, idOrName) }],
    permission: 'anybody',
    restricted: 'open',
    read: 'unordered',
    view: 'get_clients',
    bulk: true,
  },
  list_clients: {
    since: 4,
    shape: [{}, { party, after: text(256) }],
    permission: 'anybody',
    read: 'unordered',
    view: 'list_clients',
    bulk: true,
  },
  // Ordered, because holdings also change without a new revision.
  get_quotas: {
    since: 4,
    shape: [{}, { client: clientIdText }],
    permission: 'anybody',
    restricted: 'self',
    read: 'ordered',
    view: 'get_quotas',
  },
  set_share: {
    ...BY_OPERATORS,
    shape: [
      { party: (value) => (value === POOL ? undefined : party(value)) },
      Object.fromEntries(SHARE_NAMES.map((resource) => [resource, countOrNull])),
    ],
  },
  set_access: {
    ...BY_OPERATORS,
    shape: [{}, { closed: flag, default_shares: flag }],
    added: { 5: { owners_by_party: flag } },
  },
  // A full disk must not keep a stolen key's client from continuing.
  replace_client_key: {
    ...BY_OPERATORS,
    since: 5,
    inChangeSince: 5,
    checkInChange: 'costly',
    shape: [{ id: clientIdText, key: base64Url, proof: base64Url }],
    affects: 'all',
    repeat: 'idempotent',
    onFullDisk: 'accept',
  },
  invite_person: {
    ...BY_PARTY,
    since: 5,
    shape: [{ party, person: name }],
    affects: 'other',
    onFullDisk: 'refuse',
    audited: 'request',
  },
  withdraw_invitations: {
    ...BY_PARTY,
    since: 5,
    shape: [{ party, person: name }],
    affects: 'other',
    onFullDisk: 'accept',
    audited: 'request',
    reserved: true,
  },
} as const satisfies Partial<OperationTable>;
