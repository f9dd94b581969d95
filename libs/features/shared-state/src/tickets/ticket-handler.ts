import type { Basis } from '../callers';
import type { Caller } from '../namespaces';
import type { Renewal } from '../expiry';
import { fail, type Failure } from '../results';
import type { Scope } from '../scopes/scope';
import type { Parts } from '../parts';
import { answerBytes } from '../work-limit';
import { Budgets } from './budgets';
import { Halts } from './halts';
import { LargeArguments } from './large-arguments';
import { isReplaceable, Lifecycle } from './lifecycle';
import { Policies } from './policies';
import type { Ask, TicketOperation } from './requests';
import type { TicketParts } from './named-store';
import type { StoredArguments } from './stored-arguments';
import { BYTES_PER_STEP, TicketRegistry } from './ticket-registry';

/** Read-only access to one member's current tickets, policies, budgets and halts. */
export interface TicketView {
  readonly registry: Pick<TicketRegistry, 'open' | 'get' | 'find' | 'list' | 'timed' | 'ended'>;
  readonly policies: Pick<Policies, 'get' | 'list'>;
  readonly budgets: Pick<Budgets, 'all'>;
  readonly halts: Pick<Halts, 'all'>;
  readonly large: { readonly stored: Pick<StoredArguments, 'read'> };
}

/** The work of finding one ticket, in tree steps. */
const LOOK_UP_STEPS = 8;
/** The maximum number of old tickets that are deleted before the first write of a batch. */
const DROPPED_PER_BATCH = 256;

type Request = Exclude<TicketOperation, { op: 'expire_tickets' }>;

/** Dispatches each ticket request to the component that executes it (Spec §15.3). */
export class TicketHandler implements TicketView {
  readonly registry: TicketRegistry;
  readonly policies: Policies;
  readonly budgets: Budgets;
  readonly halts: Halts;
  readonly large: LargeArguments;
  private lifecycle: Lifecycle;

  constructor(
    private readonly parts: TicketParts & Pick<Parts, 'quotas'>,
    basis: Pick<Basis, 'hash' | 'committee'>,
  ) {
    const [registry, budgets, halts] = [new TicketRegistry(parts), new Budgets(parts), new Halts(parts)];
    const policies = new Policies(parts, budgets);
    [this.registry, this.policies, this.budgets, this.halts] = [registry, policies, budgets, halts];
    this.large = new LargeArguments(parts.store, basis.hash, registry.open.values(), parts.quotas);
    this.lifecycle = this.lifecycleOf(basis);
  }

  /** Continues in the next epoch, whose members vote on expiry. */
  beginEpoch(basis: Pick<Basis, 'hash' | 'committee'>): void {
    this.lifecycle = this.lifecycleOf(basis);
  }

  /** Records a member's expiry vote for each of the tickets. */
  expire(node: string, tickets: readonly Renewal[], time: number): object {
    for (const each of tickets) this.lifecycle.expire(node, each, time);
    return {};
  }

  /**
   * Deletes old tickets and expired uploads, which would otherwise use their clients' quotas until the next ticket
   * request (Spec §15.6). Returns true if it deleted a ticket. Readers can observe that, so it takes a new revision.
   */
  dropExpired(time: number): boolean {
    const { registry, large, parts } = this;
    const { bytes } = parts.store;
    registry.drop(time, (old) => large.stored.drop(old), DROPPED_PER_BATCH);
    const hasDropped = parts.store.bytes < bytes;
    if (hasDropped) parts.store.revision++;
    large.uploads.dropExpired(time);
    return hasDropped;
  }

  /**
   * Frees the ticket of an entry in the key space `open` or `dropping`, if a revoked client requested it (Spec §17.5). A
   * ticket that may have run is kept, because its ticket key prevents a second run.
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
    parts.store.revision++;
    registry.delete(ticket, storageKey);
    this.large.stored.drop(ticket);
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
        return policies.set(request);
      case 'set_budget':
        return budgets.set(request.name, request.limit, request.window_ms, time);
      case 'restart_budget':
        return budgets.restart(request.name, time);
      case 'halt':
        return halts.set(request, request.reason ?? '', caller.id);
      case 'resume':
        return halts.resume(request);
      case 'find_ticket': {
        const found = registry.find(request.kind, request.key);
        return { ticket: found !== undefined && scope.hasTicket(found) ? found : null };
      }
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

  /** A restricted client gets the same failure for a hidden policy as for a missing one. */
  private kindRefusal(scope: Scope, kind: string): Failure | undefined {
    const { client } = scope;
    const policy = this.policies.of(kind);
    if (client === undefined || (policy !== undefined && scope.hasPolicy(policy))) return undefined;
    return fail('NO_POLICY', 'kind_outside_scope', { kind, client });
  }

  /** A hidden ticket still keeps its action from running twice. The failure does not depend on its arguments. */
  private ask(caller: Caller, request: Ask, time: number, scope: Scope): object {
    const { kind, key } = request;
    const known = scope.client === undefined ? undefined : this.registry.find(kind, key);
    if (known === undefined || scope.hasTicket(known)) return this.lifecycle.ask(caller, request, time);
    if (!isReplaceable(known, time)) return fail('NOT_PERMITTED', 'ticket_key_hidden', { key });
    // The client cannot learn the id with which any other requester would replace this ticket.
    return this.lifecycle.ask(caller, { ...request, again: known.id }, time);
  }

  private runOn(caller: Caller, request: Extract<Request, { ticket: number }>, time: number, scope: Scope): object {
    const { lifecycle } = this;
    const ticket = this.registry.get(request.ticket);
    if (ticket === undefined || !scope.hasTicket(ticket))
      return fail('UNKNOWN_TICKET', 'no_such_ticket', { ticket: request.ticket });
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

  private lifecycleOf({ hash, committee }: Pick<Basis, 'hash' | 'committee'>): Lifecycle {
    const { registry, policies, budgets, halts, large } = this;
    const { store, quotas } = this.parts;
    return new Lifecycle({ store, quotas, hash, committee, registry, policies, budgets, halts, large });
  }
}
