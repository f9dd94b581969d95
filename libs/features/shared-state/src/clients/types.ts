import type { Passkey } from '../passkeys/types';

/** Fixed limits of admitted clients, which are part of the protocol (Spec §17). */
export const CLIENT_BOUNDS = {
  /** The maximum number of clients that are admitted and not yet freed. */
  clients: 100_000,
  /** The maximum number of clients that one request looks up or lists. */
  listed: 256,
  /** The work in tree steps after which `free_client` returns a cursor. */
  freeSteps: 20_000,
} as const;

/** A `restricted` client reads and writes only its own items. A `reader` reads everything, and a `proposer` also writes. */
export const CLIENT_ROLES = ['restricted', 'reader', 'proposer'] as const;
/** One of CLIENT_ROLES. */
export type ClientRole = (typeof CLIENT_ROLES)[number];

/** The resources that a client's quota limits. `tickets` are open tickets, and `records` are in the client table. */
export const QUOTA_NAMES = ['bytes', 'keys', 'leases', 'tickets', 'records'] as const;
/** The resources that a party's share limits. */
export const SHARE_NAMES = [...QUOTA_NAMES, 'clients'] as const;
export type Resource = (typeof SHARE_NAMES)[number];

/** The most that one client may hold. */
export type Quota = Readonly<Partial<Record<(typeof QUOTA_NAMES)[number], number>>>;
/** The most that a party's clients, or all keys that nobody admitted, may hold together. */
export type Share = Readonly<Partial<Record<Resource, number>>>;
/** What a client, a party or the pool holds. The engine counts the records of the client table. */
export type Holdings = Readonly<Record<Exclude<Resource, 'records'>, number>>;

/** The name of the share for keys that nobody admitted. No party can have this name. */
export const POOL = '~pool';

/** A client that a party has admitted. Its full name is `party/name`. */
export interface AdmittedClient {
  /** The client id, which is the hash of its first key. It stays the same when the key is replaced. */
  readonly id: string;
  /** The node id of the member that admitted the client. */
  readonly party: string;
  /** The client's name within its party. A new client can take the name of a revoked one. */
  readonly name: string;
  /** The public key in base64url. */
  readonly key: string;
  /** Present if the operators have replaced the first key: the hash of `key`. */
  readonly key_id?: string;
  /** The revision at which the key was last replaced, if it was. */
  readonly replaced_at?: number;
  /** Present if the key is a WebAuthn credential, which only votes on tickets. `id` then also covers these fields. */
  readonly passkey?: Passkey;
  /** The name under which the passkey's owner was invited. All her devices have it. Absent before protocol 5. */
  readonly person?: string;
  /** What the client may read and write. */
  readonly role: ClientRole;
  /** The limits that the party has set. The others are a part of the party's share. */
  readonly quota: Quota;
  /** The log time from which members refuse the client, in milliseconds since 1970, or null for never. */
  readonly expires_at: number | null;
  /** The key of a `revoked` or `freed` client is never accepted again. A revoked client can continue with a new key. */
  readonly state: 'admitted' | 'revoked' | 'freed';
  /** Present if the operators have begun to free the client. One operator can then continue alone. */
  readonly freeing?: true;
  /** Present if they have begun with `delete_shared`. Only then can one operator continue with it. */
  readonly freeing_shared?: true;
  /** The revision of the last change to this record, or of a passkey's last vote. */
  readonly revision: number;
}

/** Whether members accept a client now. A client has `departed` while its party is not a member. */
export type ClientStatus = 'active' | 'expired' | 'revoked' | 'departed';

/** Admits a client, or replaces the role, quota and expiry of one that the same party admitted under the same name. */
export interface AdmitClient extends Pick<AdmittedClient, 'party' | 'name' | 'key' | 'role' | 'passkey' | 'person'> {
  readonly op: 'admit_client';
  /** The client's signature over `admissionBytes`, in base64url. A passkey or an existing client needs none. */
  readonly proof?: string;
  readonly quota?: Quota;
  readonly expires_at?: number;
  /** Makes a change only if the record has this revision. 0 means only if there is no record. */
  readonly if_revision?: number;
  /** Makes a change only if no record under this name has changed after this revision, so an invitation works once. */
  readonly invited_at?: number;
}

/** The fields of an admission that come from its invitation. */
export type InvitedAdmission = Pick<AdmitClient, 'party' | 'name' | 'person' | 'invited_at'>;

/** Gives a client a new key, and revokes its old one. The client keeps its id, and therefore all its rights and items. */
export interface ReplaceClientKey {
  readonly op: 'replace_client_key';
  readonly id: string;
  /** The new public key in base64url. */
  readonly key: string;
  /** The new key's signature over `replacementBytes`, in base64url. */
  readonly proof: string;
}

/** A person whom a party invites to create passkeys. */
export interface Invitee {
  readonly party: string;
  readonly person: string;
}

/** Changes the listed limits of a party's share, or of `POOL`. Null restores the default. */
export type SetShare = { readonly op: 'set_share'; readonly party: string } & Readonly<
  Partial<Record<Resource, number | null>>
>;

/** The operators' rules for clients. */
export interface AccessRules {
  /** If true, execution refuses keys that nobody admitted. */
  readonly closed: boolean;
  /** Whether shares that the operators have not set are limited. An upgraded swarm starts with `off`. */
  readonly default_shares: 'off' | 'on' | 'after_first_client';
  /**
   * If true, a lease, lock or ticket of a caller without a key belongs to the party whose member signed for the caller.
   * Absent until it is set. A new swarm of parties starts with true.
   */
  readonly owners_by_party?: boolean;
}

/** Changes the listed access rules. */
export interface SetAccess {
  readonly op: 'set_access';
  readonly closed?: boolean;
  readonly default_shares?: boolean;
  readonly owners_by_party?: boolean;
}

/** The operations on admitted clients and quotas. */
export type ClientOperation =
  | AdmitClient
  | ReplaceClientKey
  | ({ readonly op: 'invite_person' } & Invitee)
  | ({ readonly op: 'withdraw_invitations' } & Invitee)
  | { readonly op: 'revoke_client'; readonly id: string }
  /** `after` is the `next` of the previous result. `delete_shared` also deletes keys outside the client's prefix. */
  | { readonly op: 'free_client'; readonly id: string; readonly after?: string; readonly delete_shared?: boolean }
  /** Each item is a client id or a full name. */
  | { readonly op: 'get_clients'; readonly clients: readonly string[] }
  /** Lists the clients that are not freed, by party and name. `after` is the `next` of the previous result. */
  | { readonly op: 'list_clients'; readonly party?: string; readonly after?: string }
  /** Reports the quota of the client with the id `client`, or else the shares of all parties and the pool. */
  | { readonly op: 'get_quotas'; readonly client?: string }
  | SetShare
  | SetAccess;

/** An estimate of how long the bytes of a quota or share last for tickets. */
export interface TicketForecast {
  /** The `done` and `failed` tickets per day, over about the last two weeks and at least one day. */
  readonly tickets_per_day: number;
  /** The number of such tickets that are stored, whole or as a record. */
  readonly remembered_keys: number;
  /** The part of the used bytes that becomes free when it is needed, because tickets may shrink early. */
  readonly reclaimable_bytes: number;
  /** The days until new tickets are refused at this rate, or null if the room lasts. */
  readonly days_left: number | null;
}

/** The limits and holdings of a client, a party or the pool. */
export interface QuotaReport {
  /** A client's full name, a party's name, or `POOL`. */
  readonly holder: string;
  /** The limits in force, including defaults. Only the swarm's own limit applies to a resource that is absent. */
  readonly max: Share;
  /** The current holdings. */
  readonly used: Holdings;
  /** Present from protocol 5 on, if the holder has `done` or `failed` tickets. */
  readonly forecast?: TicketForecast;
}

/** The number of items that `free_client` removed, and of those that it had to keep. */
export type Freed = Readonly<Record<'keys' | 'leases' | 'tickets' | 'kept_keys' | 'kept_tickets', number>>;

/** The result fields of the operations on clients and quotas. */
export interface ClientOutcomes {
  admit_client: { readonly client: AdmittedClient };
  revoke_client: { readonly client: AdmittedClient };
  replace_client_key: { readonly client: AdmittedClient };
  invite_person: { readonly invited_at: number };
  /** `was_invited` is false if no `invite_person` has ever named the person. */
  withdraw_invitations: { readonly was_invited: boolean };
  /** `next` is null when nothing is left to do. */
  free_client: Freed & { readonly next: string | null };
  get_clients: { readonly clients: readonly (AdmittedClient | null)[] };
  list_clients: { readonly clients: readonly AdmittedClient[]; readonly next: string | null };
  get_quotas: AccessRules & { readonly quotas: readonly QuotaReport[] };
  set_share: { readonly quotas: readonly QuotaReport[] };
  set_access: AccessRules;
}

/** Read-only access to one member's current copy of the admitted clients. */
export interface ClientsView {
  readonly rules: AccessRules;
  /** Looks up a client by its id, the id of any key that it has had, or its full name. A name refers to the client that took it last. */
  get(client: string): AdmittedClient | undefined;
  status(client: AdmittedClient, time: number): ClientStatus;
  /** Returns whether members accept a write, such as a vote, of the client with this id. It need not be admitted. */
  mayWrite(id: string, time: number): boolean;
  /** Returns true if the party has withdrawn the invitation for this admission. */
  isWithdrawn(admission: InvitedAdmission): boolean;
  /** Returns whether the session that took a lease may still renew it. A replaced key's session may not. */
  mayRenew(lease: { readonly id: number; readonly owner: string }, time: number): boolean;
  list(question: { readonly party?: string; readonly after?: string }): ClientOutcomes['list_clients'];
  /** Returns the quota of one client, or else the shares of all parties and the pool. With `time`, they have forecasts. */
  quotas(client?: AdmittedClient, time?: number): QuotaReport[];
  /** Returns how long the limit `bytes` lasts for the tickets of all accounts, or undefined if none has run. */
  forecast(time: number): TicketForecast | undefined;
}
