import { DAY_MS, type EpochTable, hadFeature, supports } from '@concordat/protocol';
import {
  DEFAULT_LIMITS,
  type AccessRules,
  type AdmittedClient,
  POOL,
  type Limits,
  type Policy,
  type PolicyTerms,
  type Result,
  type Share,
  type StateOperation,
} from '@concordat/shared-state';
import type { ClientEvent } from '../../clients/reach';
import type { MixedEvent } from '../../workloads/reach';
import type { Census } from './census';
import { TicketMemory } from './ticket-memory';

/** The caller of a request, as the reference model sees it. */
export interface Actor {
  /** The client id. It is empty for a gateway and for an approved change. */
  readonly id: string;
  /** The id of the key, which differs from the client's after a replacement. */
  readonly keyId: string;
  /** The party by which the request is made. */
  readonly party: string | undefined;
  readonly isOperator: boolean;
  /** Whether the caller is one operator under a threshold above 1. */
  readonly isLoneOperator: boolean;
  readonly hasOperatorRights: boolean;
}

/** An executed state request, or the request inside an approved change. */
export interface Step<Op extends StateOperation['op'] = StateOperation['op']> {
  readonly actor: Actor;
  readonly request: Extract<StateOperation, { op: Op }>;
  readonly result: Result;
  /** The error code, or `ok`. THRESHOLD_REQUIRED appears as NOT_PERMITTED. */
  readonly status: string;
  readonly before: Census;
  readonly after: Census;
}

/** Receives what the checks find. */
export interface Findings {
  reach(event: ClientEvent | MixedEvent): void;
  /** Reports a violation of `rule` unless both values are equal as JSON. */
  expect(rule: string, subject: string, found: unknown, expected: unknown): void;
}

type Refusal = 'closed' | 'replaced' | 'revoked' | 'departed' | 'expired' | 'reader';

/** The clients and rules that the log implies (Spec §17). The checks update the model, and share no code with members. */
export class ClientModel {
  readonly clients = new Map<string, AdmittedClient>();
  /** The client id for the id of each key that has replaced another. */
  readonly laterKeys = new Map<string, string>();
  readonly memory = new TicketMemory();
  readonly shares = new Map<string, Share>();
  readonly namespaces = new Map<string, { readonly writers: readonly string[]; readonly readers: readonly string[] }>();
  /** All versions of each policy. */
  readonly policies = new Map<string, Policy[]>();
  rules: AccessRules;
  limits: Limits;
  /** The part of its party's bytes that a client may hold by default. */
  readonly clientBytesPart: number;
  time = 0;
  /** The client ids of the operators and members in the newest decided table. */
  reserved: ReadonlySet<string> = new Set();

  /** `table` is that of the current epoch. */
  constructor(public table: EpochTable) {
    this.rules = { closed: false, default_shares: this.isActive ? 'after_first_client' : 'off' };
    this.limits = hadFeature(table, 'largeStateLimit') ? { ...DEFAULT_LIMITS, bytes: 2 ** 30 } : DEFAULT_LIMITS;
    this.clientBytesPart = hadFeature(table, 'largeQuotas') ? 2 / 3 : 1 / 4;
  }

  /** Whether the swarm's protocol has admitted clients. */
  get isActive(): boolean {
    return hadFeature(this.table, 'admittedClients');
  }

  /** Whether the swarm's protocol remembers ticket keys. */
  get hasKeyRecords(): boolean {
    return hadFeature(this.table, 'keyRecords');
  }

  /** Returns the terms that members store for a `set_policy` request (Spec §15.11). */
  storedTerms(terms: PolicyTerms): PolicyTerms {
    const isShort = (terms.keep_ms ?? Infinity) < 30 * DAY_MS;
    return isShort && supports(this.table, 'rememberedKeys') ? { remember_ms: 400 * DAY_MS, ...terms } : terms;
  }

  /** Whether the swarm's protocol finds and keeps rejections. */
  get keepsRejections(): boolean {
    return hadFeature(this.table, 'earlierRejections');
  }

  get parties(): string[] {
    return this.table.members.map(({ nodeId }) => nodeId);
  }

  get currentPolicies(): Policy[] {
    return [...this.policies.keys()].sort().flatMap((name) => this.policies.get(name)?.at(-1) ?? []);
  }

  policyOf(kind: string): Policy | undefined {
    return this.currentPolicies.find(({ kinds }) => kinds.includes(kind));
  }

  /** Returns true if a party or the pool has a share. */
  isLimited(holder: string): boolean {
    return this.rules.default_shares === 'on' || this.shares.has(holder);
  }

  accountOf({ id, party }: Actor): string {
    if (party !== undefined) return this.isLimited(party) ? `@${party}` : POOL;
    return this.clients.has(id) ? id : POOL;
  }

  /** Returns the party against whose share an account counts, or undefined for the pool. */
  partyOf(account: string): string | undefined {
    return /^[@#]/.test(account) ? account.slice(1) : this.clients.get(account)?.party;
  }

  /** Returns the client that has or had the key with this id. */
  clientWithKey(keyId: string): AdmittedClient | undefined {
    return this.clients.get(this.laterKeys.get(keyId) ?? keyId);
  }

  /** Returns the client as which a key acts. A key that has entered the member table acts as no client (Spec §17.2). */
  clientActingWith(keyId: string): AdmittedClient | undefined {
    return this.reserved.has(keyId) ? undefined : this.clientWithKey(keyId);
  }

  /** Returns true if the operators have begun to free a client, and have agreed to all that this request deletes. */
  continuesFreeing(request: StateOperation): boolean {
    if (request.op !== 'free_client') return false;
    const client = this.clients.get(request.id);
    return client?.freeing === true && (request.delete_shared !== true || client.freeing_shared === true);
  }

  isRestricted(id: string): boolean {
    return this.clients.get(id)?.role === 'restricted';
  }

  /** Returns the party to which the new items of a caller without a key belong, while that rule is on (Spec §17.9). */
  ownerPartyOf({ id, party }: Actor): string | undefined {
    return id === '' && this.rules.owners_by_party === true ? party : undefined;
  }

  /** Returns the name under which members store a caller's uploads and cancellations. */
  ownerNameOf(actor: Actor): string {
    const party = this.ownerPartyOf(actor);
    return party === undefined ? actor.id : `@${party}`;
  }

  /** Returns the reason for which members must refuse the key with this id (Spec §17.2). */
  refusalOf(keyId: string, isRead: boolean): Refusal | undefined {
    if (keyId === '' || this.reserved.has(keyId)) return undefined;
    const client = this.clientWithKey(keyId);
    if (client === undefined) return this.rules.closed ? 'closed' : undefined;
    if ((client.key_id ?? client.id) !== keyId) return 'replaced';
    if (client.state !== 'admitted') return 'revoked';
    if (!this.parties.includes(client.party)) return 'departed';
    if (this.time >= (client.expires_at ?? Infinity)) return 'expired';
    return client.role === 'reader' && !isRead ? 'reader' : undefined;
  }

  /** Returns what the prefixes and namespaces give a client on a key or lock. `open` means that no rule applies. */
  rightOf(id: string, name: string): 'write' | 'read' | 'none' | 'open' {
    if (name.startsWith('~')) return name.startsWith(`~${id}/`) ? 'write' : 'none';
    const longest = [...this.namespaces.keys()]
      .filter((prefix) => name.startsWith(prefix))
      .sort()
      .at(-1);
    const namespace = longest === undefined ? undefined : this.namespaces.get(longest);
    if (namespace === undefined) return 'open';
    if (namespace.writers.includes(id)) return 'write';
    return namespace.readers.includes(id) ? 'read' : 'none';
  }
}
