import { utf8Length } from '@concordat/protocol';
import { BOUNDS } from '../limits';
import type { Action } from '../retention/key-records';
import type { Scope } from '../scopes/scope';
import type { Store } from '../store';
import { answerBytes } from '../work-limit';
import { TICKET_BOUNDS } from './bounds';
import type { EqualTickets, TicketOutcomes } from './requests';
import { similarTo } from './similar-arguments';
import type { StoredArguments } from './stored-arguments';
import { isFor, shownTo, type TicketLookup } from './ticket-lookup';
import type { TicketRegistry } from './ticket-registry';
import type { Ticket } from './types';

/** The components in which equal actions are found. */
export interface SearchParts {
  readonly store: Pick<Store, 'steps'>;
  readonly registry: Pick<TicketRegistry, 'runningOn' | 'waitingWith'>;
  readonly lookup: TicketLookup;
  readonly storedArguments: Pick<StoredArguments, 'textOf'>;
}

/** The number of compared characters that count as one step toward the work limits. */
const CHARACTERS_PER_STEP = 16;

/** One `equal_tickets` request (Spec §15.12). `own` is the ticket that the request names, which is not its own equal. */
export class EqualSearch {
  private readonly action: Action;
  private readonly bytes: number;
  private isSimilar: ((other: string) => boolean) | undefined;

  constructor(
    private readonly parts: SearchParts,
    private readonly request: EqualTickets,
    private readonly own: Ticket | undefined,
    private readonly scope: Scope,
  ) {
    const { kind, resource = '', digest } = request;
    this.action = { kind, resource, digest };
    this.bytes = own?.arguments_bytes ?? utf8Length(own?.arguments ?? request.arguments ?? '');
  }

  run(): Omit<TicketOutcomes['equal_tickets'], 'indexed'> {
    const { store, registry } = this.parts;
    const { before = Infinity } = this.request;
    const lastStep = store.steps + TICKET_BOUNDS.scanSteps;
    const tickets: Ticket[] = [];
    let resultBytes = 0;
    let next: number | null = null;
    for (const ticket of this.othersAmong(registry.runningOn(this.action.resource))) {
      if (ticket.id >= before) continue;
      if (next !== null && (store.steps >= lastStep || resultBytes > BOUNDS.answerBytes))
        return { tickets, next, more: false };
      next = ticket.id;
      if (!this.isEqual(ticket)) continue;
      tickets.push(this.shown(ticket));
      resultBytes += answerBytes(tickets.at(-1));
    }
    const { exact, more } = this.newestExact();
    return { tickets: [...tickets, ...exact].sort((a, b) => b.id - a.id), next: null, more };
  }

  /** Tickets that have run and tickets that wait have separate limits, so that new requests cannot hide a run. */
  private newestExact(): { readonly exact: Ticket[]; readonly more: boolean } {
    const { registry, lookup } = this.parts;
    const { action, own } = this;
    const max = TICKET_BOUNDS.equalListed;
    const ran = lookup.runs(action, max + 2, this.scope).filter(({ id }) => id !== own?.id);
    const waiting = this.othersAmong(registry.waitingWith(action.digest)).filter((each) => isFor(each, action));
    const exact = [...ran.slice(0, max), ...waiting.slice(0, max).map((ticket) => this.shown(ticket))];
    return { exact, more: ran.length > max || waiting.length > max };
  }

  /** Returns the other tickets of the kind, newest first. */
  private othersAmong(tickets: readonly Ticket[]): Ticket[] {
    this.parts.store.steps += Math.ceil(tickets.length / 4);
    return tickets
      .filter(({ id, kind }) => kind === this.action.kind && id !== this.own?.id)
      .sort((a, b) => b.id - a.id);
  }

  private isEqual(ticket: Ticket): boolean {
    const { store, storedArguments } = this.parts;
    const { request, own, bytes } = this;
    if (ticket.digest === request.digest) return true;
    const difference = Math.abs((ticket.arguments_bytes ?? bytes) - bytes);
    const text = bytes === 0 || difference > TICKET_BOUNDS.surroundingsBytes ? null : storedArguments.textOf(ticket);
    if (text === null) return false;
    if (this.isSimilar === undefined) {
      const ownText = own === undefined ? request.arguments : storedArguments.textOf(own);
      this.isSimilar = typeof ownText === 'string' ? similarTo(ownText, request) : () => false;
    }
    store.steps += Math.ceil((text.length + bytes) / CHARACTERS_PER_STEP);
    return this.isSimilar(text);
  }

  private shown(ticket: Ticket): Ticket {
    const { resource, digest } = this.action;
    return shownTo(this.scope, ticket, ticket.digest === digest ? { resource, digest } : { resource });
  }
}
