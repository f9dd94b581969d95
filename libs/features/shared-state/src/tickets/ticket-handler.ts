import { hadFeature, supports } from '@concordat/protocol';
import type { Basis } from '../callers';
import { POOL_ACCOUNT, type Account } from '../clients/accounts';
import { excessOf } from '../clients/quotas';
import type { Caller } from '../namespaces';
import type { Renewal } from '../expiry';
import { fail, isFailure, type Failure } from '../results';
import { Retention } from '../retention/retention';
import { UNRESTRICTED, type Scope } from '../scopes/scope';
import type { Parts } from '../parts';
import { answerBytes } from '../work-limit';
import { Budgets } from './budgets';
import { EqualSearch } from './equal-search';
import { Halts } from './halts';
import { LargeArguments } from './large-arguments';
import { isReplaceable, Lifecycle, wrongState } from './lifecycle';
import { Policies } from './policies';
import { withRememberMs } from './policy-defaults';
import { searchRejections } from './rejection-search';
import { hasRejection } from './rejections';
import type { Ask, EqualTickets, FindTicket, TicketOperation } from './requests';
import type { TicketParts } from './named-store';
import type { StoredArguments } from './stored-arguments';
import { TicketLookup } from './ticket-lookup';
import { BYTES_PER_STEP, TicketRegistry } from './ticket-registry';
import type { PolicyTerms, Ticket } from './types';

/** Read-only access to one member's current tickets, policies, budgets and halts. */
export interface TicketView {
  readonly registry: Pick<TicketRegistry, 'open' | 'get' | 'find' | 'list' | 'timed' | 'ended'>;
  readonly policies: Pick<Policies, 'get' | 'list' | 'all' | 'recordedIn'>;
  readonly budgets: Pick<Budgets, 'all'>;
  readonly halts: Pick<Halts, 'all'>;
  readonly large: { readonly stored: Pick<StoredArguments, 'read'> };
}

/** The work of finding one ticket, in tree steps. */
const LOOK_UP_STEPS = 8;
/** The maximum number of old tickets that are deleted before the first write of a batch. */
const DROPPED_PER_BATCH = 256;
/** From protocol 5 on, that is repeated after this many ticket requests, so that a large batch frees more than it adds. */
const ASKS_PER_DROP = 128;
/** The numbers of tickets that shrink before each further attempt at a request for which there was no room. */
const SHRUNK_PER_ATTEMPT = [2, 8, 32, 128, 512] as const;

type Request = Exclude<TicketOperation, { op: 'expire_tickets' }>;

/** Dispatches each ticket request to the component that executes it (Spec §15.3). */
export class TicketHandler implements TicketView {
  readonly registry: TicketRegistry;
  readonly policies: Policies;
  readonly budgets: Budgets;
  readonly halts: Halts;
  readonly large: LargeArguments;
  readonly retention: Retention;
  /** The revision at which an ended ticket or a record was last deleted. It is not part of the agreed state. */
  lastDeletion = 0;
  private readonly lookup: TicketLookup;
  private lifecycle: Lifecycle;
  private hasRecords: boolean;
  private remembersByDefault: boolean;
  private asksInBatch = 0;

  constructor(
    private readonly parts: TicketParts & Pick<Parts, 'quotas'>,
    basis: Pick<Basis, 'hash' | 'committee'>,
  ) {
    const [registry, budgets, halts] = [new TicketRegistry(parts), new Budgets(parts), new Halts(parts)];
    const policies = new Policies(parts, budgets);
    [this.registry, this.policies, this.budgets, this.halts] = [registry, policies, budgets, halts];
    this.large = new LargeArguments(parts.store, basis.hash, registry.open.values(), parts.quotas);
    const storedArguments = this.large.stored;
    this.retention = new Retention({ store: parts.store, hash: basis.hash, registry, policies, storedArguments });
    this.lookup = new TicketLookup(registry, this.retention.records);
    this.hasRecords = hadFeature(basis.committee.table, 'keyRecords');
    this.retention.keepsRejections = hadFeature(basis.committee.table, 'earlierRejections');
    this.remembersByDefault = supports(basis.committee.table, 'rememberedKeys');
    this.lifecycle = this.lifecycleOf(basis);
  }

  /** Continues in the next epoch, whose members vote on expiry. */
  beginEpoch(basis: Pick<Basis, 'hash' | 'committee'>): void {
    this.hasRecords = hadFeature(basis.committee.table, 'keyRecords');
    this.retention.keepsRejections = hadFeature(basis.committee.table, 'earlierRejections');
    this.remembersByDefault = supports(basis.committee.table, 'rememberedKeys');
    this.lifecycle = this.lifecycleOf(basis);
  }

  endBatch(): void {
    this.asksInBatch = 0;
    this.retention.groups.flush();
  }

  /** Records a member's expiry vote for each of the tickets. */
  expire(node: string, tickets: readonly Renewal[], time: number): object {
    for (const each of tickets) this.lifecycle.expire(node, each, time);
    return {};
  }

  /**
   * Deletes old tickets and expired uploads, which would otherwise use their clients' quotas until the next ticket
   * request (Spec §15.6). Readers can observe that a ticket was deleted, so that takes a new revision.
   */
  dropExpired(time: number): void {
    if (this.dropTickets(time)) this.lastDeletion = ++this.parts.store.revision;
    this.large.uploads.dropExpired(time);
  }

  /** Executes a write. If it fails for lack of bytes, shrinks the account's oldest tickets and repeats it (Spec §15.11). */
  withRoom({ account = POOL_ACCOUNT }: Caller, time: number, execute: () => object): object {
    let outcome = execute();
    for (const count of SHRUNK_PER_ATTEMPT) {
      if (!isFailure(outcome) || outcome.limit !== 'bytes') break;
      // Tickets would lose their arguments and votes for a write that fails anyway.
      if (excessOf(outcome) > this.reclaimableBytes(account)) break;
      if (!this.retention.shrinkEarly(account, time, count)) break;
      this.lastDeletion = ++this.parts.store.revision;
      outcome = execute();
    }
    return outcome;
  }

  /**
   * Frees the ticket of an entry in the key space `open` or `dropping`, if a revoked client requested it (Spec §17.5). A
   * ticket that may have run is kept, because its ticket key prevents a second run. From protocol 6 on, so is a ticket
   * with a rejection, which a party could otherwise erase by replacing its client.
   */
  free(client: Caller, storageKey: Uint8Array, time: number): 'tickets' | 'kept_tickets' | undefined {
    const { registry, parts } = this;
    const id = registry.idOfIndex(storageKey);
    parts.store.steps += LOOK_UP_STEPS;
    const ticket = registry.accountOf(id) === client.id ? registry.get(id) : registry.open.get(id);
    if (ticket?.requester !== client.id) return undefined;
    parts.store.steps += Math.ceil(answerBytes(ticket) / BYTES_PER_STEP);
    if (ticket.state === 'asked' || ticket.state === 'granted') {
      // Operator rights exempt the reason from the quotas.
      this.lifecycle.revoke({ ...client, isOperator: true }, ticket, 'its requester was revoked', time);
      return undefined;
    }
    if (!isReplaceable(ticket, time)) return 'kept_tickets';
    if (this.retention.keepsRejections && hasRejection(ticket)) return 'kept_tickets';
    parts.store.revision++;
    this.retention.delete(ticket, storageKey);
    return 'tickets';
  }

  run(caller: Caller, request: Request, time: number, scope: Scope): object {
    const { registry, policies, budgets, halts } = this;
    switch (request.op) {
      case 'ask':
        return this.kindRefusal(scope, request.kind) ?? this.ask(caller, request, time, scope);
      case 'upload_arguments':
        return this.kindRefusal(scope, request.kind) ?? this.lifecycle.upload(caller, request, time) ?? {};
      case 'set_policy':
        return this.setPolicy(request, time);
      case 'set_budget':
        return budgets.set(request.name, request.limit, request.window_ms, time);
      case 'restart_budget':
        return budgets.restart(request.name, time);
      case 'halt':
        return halts.set(request, request.reason ?? '', caller.id);
      case 'resume':
        return halts.resume(request);
      case 'find_ticket':
        return { ticket: this.find(request, scope) ?? null };
      case 'equal_tickets':
        return this.kindRefusal(scope, request.kind) ?? this.findEqual(request, scope);
      case 'list_tickets':
        return registry.list(request, scope);
      case 'get_policy': {
        const policy = policies.get(request.name, request.version);
        return policy === undefined || !scope.hasPolicy(policy)
          ? fail('NO_POLICY', 'no_such_policy', { policy: request.name })
          : { policy };
      }
      case 'list_policies':
        return policies.list(request.after, scope);
      case 'list_budgets':
        return { budgets: budgets.all(time).filter(({ name }) => scope.hasBudget(name)) };
      case 'list_halts':
        return { halts: halts.all.filter((halt) => scope.hasHalt(halt)) };
      default:
        return this.runOn(caller, request, time, scope);
    }
  }

  /** Returns the failure with which an operator's request to end a ticket would fail, if any. Changes nothing. */
  checkEnd(operator: Caller, request: Extract<Request, { op: 'revoke_ticket' | 'finish' }>, time: number): object {
    const ticket = this.registry.get(request.ticket);
    if (ticket === undefined) return this.unknown(request, UNRESTRICTED);
    return request.op === 'finish'
      ? this.lifecycle.checkFinish(operator, ticket, request, time)
      : this.lifecycle.checkRevoke(operator, ticket, '');
  }

  /** Returns the terms that a `set_policy` request stands for in this epoch. */
  termsOf<Terms extends PolicyTerms>(request: Terms): Terms {
    return this.remembersByDefault ? withRememberMs(request) : request;
  }

  /** Returns true if `withRoom` may overcome this failure of a write. */
  canMakeRoom({ account = POOL_ACCOUNT }: Caller, failure: Failure): boolean {
    return failure.limit === 'bytes' && this.reclaimableBytes(account) > 0;
  }

  /** A restricted client gets the same failure for a hidden policy as for a missing one. */
  private kindRefusal(scope: Scope, kind: string): Failure | undefined {
    const { client } = scope;
    const policy = this.policies.of(kind);
    if (client === undefined || (policy !== undefined && scope.hasPolicy(policy))) return undefined;
    return fail('NO_POLICY', 'kind_outside_scope', { kind, client });
  }

  /** Returns the most that an account's tickets can free by shrinking early. */
  private reclaimableBytes(account: Account): number {
    const groups = [...this.retention.groups.of(account)];
    this.parts.store.steps += groups.length;
    const allowed = groups.filter(({ kind }) => this.policies.of(kind)?.shrink_early === true);
    return allowed.reduce((sum, { shrinkableBytes }) => sum + shrinkableBytes, 0);
  }

  private dropTickets(time: number): boolean {
    const { registry, policies, large, parts } = this;
    if (this.hasRecords) return policies.size > 0 && this.retention.maintain(time, DROPPED_PER_BATCH);
    const { bytes } = parts.store;
    registry.drop(time, (old) => large.stored.drop(old), DROPPED_PER_BATCH);
    return parts.store.bytes < bytes;
  }

  private setPolicy(request: Extract<Request, { op: 'set_policy' }>, time: number): object {
    const before = this.policies.get(request.name);
    const outcome = this.policies.set(this.termsOf(request));
    if (isFailure(outcome) || !this.hasRecords) return outcome;
    if (before !== undefined) this.retention.periods.onReplaced(before);
    // A ticket of the first policy can end in this batch, and needs the clock.
    else if (this.policies.size === 1) this.retention.maintain(time, 0);
    return outcome;
  }

  private find(request: FindTicket, scope: Scope): Ticket | undefined {
    if (this.hasRecords && this.kindRefusal(scope, request.kind) === undefined)
      return this.lookup.byKey(request, scope);
    const found = this.registry.find(request.kind, request.key);
    return found !== undefined && scope.hasTicket(found) ? found : undefined;
  }

  private findEqual(request: EqualTickets, scope: Scope): object {
    const { registry, lookup, large, retention, parts } = this;
    const own = request.ticket === undefined ? undefined : registry.get(request.ticket);
    if (request.ticket !== undefined && (own === undefined || !scope.hasTicket(own)))
      return fail('UNKNOWN_TICKET', 'no_such_ticket', { ticket: request.ticket });
    const searched = { store: parts.store, registry, lookup, storedArguments: large.stored };
    const found = { ...new EqualSearch(searched, request, own, scope).run(), indexed: retention.isIndexed };
    if (own === undefined || found.next !== null || !retention.hasAllRejections) return found;
    return { ...found, rejections: searchRejections({ ...searched, index: retention.rejections }, own, scope) };
  }

  private ask(caller: Caller, request: Ask, time: number, scope: Scope): object {
    if (!this.hasRecords) return this.askWithoutLookup(caller, request, time, scope);
    if (++this.asksInBatch % ASKS_PER_DROP === 0) this.dropExpired(time);
    return this.lifecycle.ask(caller, request, time, scope);
  }

  /** Before protocol 5, a hidden ticket keeps its action from running twice by a failure that tells nothing about it. */
  private askWithoutLookup(caller: Caller, request: Ask, time: number, scope: Scope): object {
    const { kind, key } = request;
    const known = scope.client === undefined ? undefined : this.registry.find(kind, key);
    if (known === undefined || scope.hasTicket(known)) return this.lifecycle.ask(caller, request, time, scope);
    if (!isReplaceable(known, time)) return fail('NOT_PERMITTED', 'ticket_key_hidden', { key });
    // The client cannot learn the id with which any other requester would replace this ticket.
    return this.lifecycle.ask(caller, { ...request, again: known.id }, time, scope);
  }

  private runOn(caller: Caller, request: Extract<Request, { ticket: number }>, time: number, scope: Scope): object {
    const { lifecycle } = this;
    const ticket = this.registry.get(request.ticket);
    if (ticket === undefined || !scope.hasTicket(ticket)) return this.unknown(request, scope);
    switch (request.op) {
      case 'get_ticket':
        return { ticket };
      case 'get_arguments':
        return this.large.stored.read(ticket, request.part ?? 0);
      case 'vote':
        return lifecycle.vote(caller, ticket, request, time);
      case 'revoke_ticket':
        return lifecycle.revoke(caller, ticket, request.reason ?? '', time);
      case 'start':
        return lifecycle.start(caller, ticket, request, time);
      case 'finish':
        return lifecycle.finish(caller, ticket, request, time);
    }
  }

  /** An executor that presents the action of a ticket that has run learns the outcome, also if that ticket has shrunk. */
  private unknown(request: Extract<Request, { ticket: number }>, scope: Scope): Failure {
    const isPresented =
      this.hasRecords && request.op === 'start' && this.kindRefusal(scope, request.kind) === undefined;
    const ran = isPresented ? this.lookup.byRun(request, request.ticket, scope) : undefined;
    return ran === undefined ? fail('UNKNOWN_TICKET', 'no_such_ticket', { ticket: request.ticket }) : wrongState(ran);
  }

  private lifecycleOf({ hash, committee }: Pick<Basis, 'hash' | 'committee'>): Lifecycle {
    const { registry, policies, budgets, halts, large } = this;
    const { store, quotas } = this.parts;
    const retention = this.hasRecords ? this.retention : undefined;
    const lookup = this.hasRecords ? this.lookup : undefined;
    const parts = { store, quotas, registry, policies, budgets, halts, large, retention, lookup };
    return new Lifecycle({ ...parts, hash, committee });
  }
}
