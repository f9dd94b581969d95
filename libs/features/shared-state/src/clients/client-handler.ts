import { type EpochTable, supports } from '@concordat/protocol';
import { bytesOf } from '../callers';
import type { Caller } from '../namespaces';
import type { StateOperation } from '../requests';
import { fail, isFailure, type Failure } from '../results';
import { admissionsAccount } from './accounts';
import { Admissions, unknownClient } from './admissions';
import { ClientAccess } from './client-access';
import { withClientIds } from './client-ids';
import type { ClientParts } from './client-parts';
import { currentKeyId, fullName } from './client-record';
import { ClientRegistry, RECORD_STEPS } from './client-registry';
import { Forecasts } from './forecasts';
import { ClientCleanup, type HoldingParts } from './free-client';
import { Invitations } from './invitations';
import { checkReplacement, replaceClientKey } from './key-replacement';
import { Quotas } from './quotas';
import { Rules } from './rules';
import { Shares } from './shares';
import {
  POOL,
  type AccessRules,
  type AdmittedClient,
  type ClientOperation,
  type ClientOutcomes,
  type ClientStatus,
  type ClientsView,
  type Holdings,
  type InvitedAdmission,
  type QuotaReport,
  type TicketForecast,
} from './types';

type RequestOf<Op> = Extract<ClientOperation, { op: Op }>;

/** Dispatches each request about clients and quotas to the component that executes it (Spec §17). */
export class ClientHandler implements ClientsView {
  readonly parts: ClientParts;
  readonly access: ClientAccess;
  private readonly admissions: Admissions;
  private readonly invitations: Invitations;

  /** `genesis` is passed only for an empty state. `holders` is a function, because those components are created later: they need the quotas. */
  constructor(
    base: Pick<ClientParts, 'store' | 'basis' | 'signers'>,
    genesis: EpochTable | undefined,
    private readonly holders: () => HoldingParts,
  ) {
    const { store, basis } = base;
    const [registry, rules] = [new ClientRegistry(store), new Rules(store, genesis)];
    const shares = new Shares(store, rules, () => basis().committee.table);
    const quotas = new Quotas(store, shares, registry, (resource) => this.totalOf(resource));
    this.parts = { ...base, registry, rules, shares, quotas };
    this.access = new ClientAccess(this.parts);
    this.invitations = new Invitations(this.parts);
    this.admissions = new Admissions(this.parts, this.invitations);
  }

  get rules(): AccessRules {
    const { closed, default_shares: defaults, owners_by_party: byParty } = this.parts.rules.terms;
    return { closed, default_shares: defaults, ...(byParty !== undefined && { owners_by_party: byParty }) };
  }

  get(client: string): AdmittedClient | undefined {
    const { registry } = this.parts;
    return client.includes('/') ? registry.byName(client) : registry.byKey(client);
  }

  mayRenew({ id, owner }: { readonly id: number; readonly owner: string }, time: number): boolean {
    const client = this.parts.registry.byId(owner);
    if (id < (client?.replaced_at ?? 0)) return false;
    return this.mayWrite(owner, time);
  }

  mayWrite(id: string, time: number): boolean {
    const client = this.parts.registry.byId(id);
    return this.access.refusal(client === undefined ? id : currentKeyId(client), true, time) === undefined;
  }

  isWithdrawn(admission: InvitedAdmission): boolean {
    return this.invitations.isWithdrawn(admission);
  }

  withClientIds<Request extends StateOperation>(request: Request): Request {
    const { registry } = this.parts;
    return registry.hasReplacedKeys ? withClientIds(request, (keyId) => registry.byKey(keyId)?.id ?? keyId) : request;
  }

  status(client: AdmittedClient, time: number): ClientStatus {
    return this.access.status(client, time);
  }

  list(question: Omit<RequestOf<'list_clients'>, 'op'>): ClientOutcomes['list_clients'] {
    return this.parts.registry.list(question);
  }

  quotas(client?: AdmittedClient, time?: number): QuotaReport[] {
    const { quotas, basis, store } = this.parts;
    const forecasts = time === undefined ? undefined : new Forecasts(this.parts, this.holders().tickets, time);
    if (client !== undefined) {
      const report = quotas.reportOfClient(client);
      return [forecasts?.ofClient(report, client) ?? report];
    }
    const members = basis().committee.table.members.map(({ nodeId }) => nodeId);
    const holders = [...new Set([...members, ...store.accounts.parties, POOL])];
    const reports = holders.map((holder) => quotas.reportOfShare(holder));
    return forecasts?.ofShares(reports) ?? reports;
  }

  forecast(time: number): TicketForecast | undefined {
    return new Forecasts(this.parts, this.holders().tickets, time).ofState();
  }

  /** Returns true if the request continues one that the operators have approved. */
  isContinuation(request: StateOperation): boolean {
    if (request.op !== 'free_client') return false;
    const client = this.get(request.id);
    return (request.delete_shared === true ? client?.freeing_shared : client?.freeing) === true;
  }

  endBatch(): void {
    this.parts.rules.endBatch();
    this.parts.store.accounts.flush();
  }

  run(caller: Caller, request: ClientOperation, time: number): object {
    switch (request.op) {
      case 'admit_client':
        return this.admissions.admit(caller, request);
      case 'revoke_client':
        return this.admissions.revoke(caller, request.id);
      case 'replace_client_key':
        return replaceClientKey(this.parts, this.holders().tickets, request);
      case 'invite_person':
        return this.invitations.invite(caller, request);
      case 'withdraw_invitations':
        return this.invitations.withdraw(caller, request);
      case 'free_client':
        return this.free(caller, request, time);
      case 'get_clients':
        this.parts.store.steps += RECORD_STEPS * request.clients.length;
        return { clients: request.clients.map((client) => this.get(client) ?? null) };
      case 'list_clients':
        return this.list(request);
      case 'get_quotas':
        return this.getQuotas(request.client, time);
      case 'set_share':
        return this.setShare(request);
      case 'set_access':
        return this.setAccess(request);
    }
  }

  /** Returns the failure that `run` would return, if there is one. Changes nothing. */
  check(caller: Caller, request: RequestOf<'revoke_client' | 'free_client' | 'replace_client_key'>): object {
    if (request.op === 'replace_client_key') return checkReplacement(this.parts, this.holders().tickets, request);
    return request.op === 'free_client'
      ? this.freeable(caller, request.id)
      : this.admissions.managed(caller, request.id);
  }

  private getQuotas(id: string | undefined, time: number): ClientOutcomes['get_quotas'] | Failure {
    const client = id === undefined ? undefined : this.get(id);
    return id !== undefined && client === undefined
      ? unknownClient(id)
      : { ...this.rules, quotas: this.quotas(client, time) };
  }

  private setShare(request: RequestOf<'set_share'>): ClientOutcomes['set_share'] | Failure {
    const refusal = this.parts.shares.set(request);
    if (refusal !== undefined) return refusal;
    this.parts.store.revision++;
    return { quotas: this.quotas() };
  }

  private setAccess(request: RequestOf<'set_access'>): AccessRules {
    const { closed = this.rules.closed, default_shares: defaults, owners_by_party: byParty } = request;
    const { rules, store } = this.parts;
    rules.set({
      closed,
      ...(defaults !== undefined && { default_shares: defaults ? 'on' : 'off' }),
      ...(byParty !== undefined && { owners_by_party: byParty }),
    });
    store.revision++;
    return this.rules;
  }

  private freeable(caller: Caller, id: string): AdmittedClient | Failure {
    const client = this.admissions.managed(caller, id);
    if (isFailure(client)) return client;
    if (client.state === 'admitted') return fail('WRONG_STATE', 'client_not_revoked', { client: fullName(client) });
    // Members accept such a key although it is revoked, so the party could delete its new items at any time.
    if (this.access.isInMemberTable(id))
      return fail('WRONG_STATE', 'client_in_member_table', { client: fullName(client) });
    return client;
  }

  private free(caller: Caller, request: RequestOf<'free_client'>, time: number): object {
    const { id, after, delete_shared: deletesShared = false } = request;
    const client = this.freeable(caller, id);
    if (isFailure(client)) return client;
    const { registry, basis } = this.parts;
    // The keys stay in the party's share. Otherwise a party could fill the pool by freeing one client after another.
    const shared = supports(basis().committee.table, 'keptSharedKeys')
      ? { areDeleted: deletesShared, heir: admissionsAccount(client.party) }
      : { areDeleted: true, heir: undefined };
    const cleanup = new ClientCleanup(this.holders(), id, shared, time);
    const freed = cleanup.run(after === undefined ? undefined : bytesOf(after));
    if (client.state === 'freed') return freed;
    if (freed.next === null) registry.write({ ...client, state: 'freed' });
    else if (caller.isOperator && !this.isContinuation(request))
      registry.write({ ...client, freeing: true, ...(deletesShared && { freeing_shared: true }) });
    return freed;
  }

  private totalOf(resource: keyof Holdings): number {
    const { store, leases, tickets } = this.holders();
    switch (resource) {
      case 'bytes':
        return store.bytes - tickets.large.stored.retainedBytes;
      case 'keys':
        return store.keys;
      case 'leases':
        return leases.all.size;
      case 'tickets':
        return tickets.registry.open.size;
      case 'clients':
        return store.accounts.total.clients;
    }
  }
}
