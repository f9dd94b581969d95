import { canonicalJson, invariant } from '@concordat/protocol';
import type { StateRequest } from '../requests';
import { isFailure, type Failure, type Result } from '../results';
import type { Ask, Finish, Start, Vote } from '../tickets/requests';
import type { PolicyTerms, Ticket, TicketBudget, TicketState } from '../tickets/types';
import { basisOf, Bench, idOf } from './bench';

/**
 * The test policy. Two of the three approvers ann, bob and cat must approve a ticket. The clients named `payer` and
 * `spare` may execute it.
 */
export const TERMS: PolicyTerms = {
  name: 'payments',
  kinds: ['pay'],
  requesters: 'anybody',
  approvers: ['ann', 'bob', 'cat'].map((name) => ({ id: idOf(name), name })),
  rule: 2,
  executors: [idOf('payer'), idOf('spare')],
  budget: 'money',
  life_ms: 10_000,
  settle_ms: 5000,
  receipt_ms: 1000,
  keep_ms: 60_000,
};

export const ASK: Ask = {
  op: 'ask',
  kind: 'pay',
  key: 'invoice-17',
  resource: 'bank',
  arguments: '{"amount":90}',
  cost_max: 100,
};

/** A result, with the failure fields that tests inspect. */
export type Answer = Result & Partial<Failure>;

/**
 * Runs each request on two copies of the shared state, which have the policy TERMS and a budget of 250. One copy is
 * restarted after every request. Throws if the copies' results or states differ, or if a rejected request changed the
 * state.
 */
export class TicketBench {
  /** The current log time. */
  time = 1_000_000;
  /**
   * Whether a rejected request may change the state. After time has passed, a write first advances the age clock and
   * deletes old tickets, and may then still be rejected.
   */
  refusalsMayDrop = false;
  private epoch = 0;
  private members: string[] | undefined;
  private keys = 0;
  private readonly steady: Bench;
  private readonly restarting: Bench;

  constructor(terms: Partial<PolicyTerms> = {}, basis = basisOf()) {
    [this.steady, this.restarting] = [new Bench(basis), new Bench(basis)];
    this.run('operator', { op: 'set_budget', name: 'money', limit: 250 });
    invariant(this.policy(terms).error === undefined, 'the terms of a bench are valid');
  }

  get state(): Bench['state'] {
    return this.steady.state;
  }

  get written(): string {
    return this.steady.written;
  }

  get budget(): TicketBudget | undefined {
    return this.state.tickets.budgets.all(this.time).find(({ name }) => name === 'money');
  }

  run(name: string, request: StateRequest): Answer {
    const before = this.written;
    const [result, other] = [this.steady, this.restarting].map((bench) => {
      bench.time = this.time;
      return bench.ask(name, request);
    });
    this.restarting.restart(this.epoch, this.members);
    invariant(result !== undefined && canonicalJson(result) === canonicalJson(other), 'a restart changes no result');
    invariant(this.written === this.restarting.written, 'a restart changes no byte');
    invariant(!isFailure(result) || this.refusalsMayDrop || this.written === before, 'a refusal changes nothing');
    return result as Answer;
  }

  nextEpoch(members?: string[]): void {
    this.members = members;
    this.epoch++;
    for (const bench of [this.steady, this.restarting]) bench.restart(this.epoch, this.members);
  }

  upgrade(): void {
    this.epoch = 1;
    for (const bench of [this.steady, this.restarting]) bench.upgrade();
  }

  /** Continues as a successor that starts now. */
  succeed(): void {
    for (const bench of [this.steady, this.restarting]) bench.succeed(this.time);
  }

  policy(terms: Partial<PolicyTerms> = {}): Answer {
    return this.run('operator', { op: 'set_policy', ...TERMS, ...terms });
  }

  get(id: number): Ticket {
    const ticket = this.state.tickets.registry.get(id);
    invariant(ticket !== undefined, 'the ticket is there');
    return ticket;
  }

  ask(fields: Partial<Ask> = {}, name = 'agent'): Answer {
    return this.run(name, { ...ASK, ...fields });
  }

  vote(id: number, name: string, fields: Partial<Vote> = {}): Answer {
    const { digest, cost_max: costMax } = this.get(id);
    return this.run(name, { op: 'vote', ticket: id, digest, cost_max: costMax, approve: true, ...fields });
  }

  revoke(id: number, name = 'agent'): Answer {
    return this.run(name, { op: 'revoke_ticket', ticket: id });
  }

  start(id: number, fields: Partial<Start> = {}, name = 'payer'): Answer {
    const { kind, resource, digest } = this.get(id);
    return this.run(name, { op: 'start', ticket: id, kind, resource, digest, store: 'disk', ...fields });
  }

  finish(id: number, outcome: Finish['outcome'], fields: Partial<Finish> = {}, name = 'payer'): Answer {
    return this.run(name, { op: 'finish', ticket: id, outcome, ...fields });
  }

  /** Executes expiry votes for the ticket from the given members. */
  expire(id: number, members = ['n0', 'n1'], fence = this.get(id).fence ?? 0): void {
    for (const member of members) this.run(member, { op: 'expire_tickets', tickets: [[id, fence]] });
  }

  /**
   * Creates a ticket in the given state and returns its id. The ticket gets a new ticket key unless `fields` contains
   * one.
   */
  ticketIn(state: TicketState, fields: Partial<Ask> = {}): number {
    const id = this.ask({ key: `key-${this.keys++}`, ...fields }).ticket?.id ?? 0;
    if (state === 'revoked') this.revoke(id);
    else if (state === 'lapsed') this.expire(id);
    else if (state !== 'asked') {
      for (const name of ['ann', 'bob']) this.vote(id, name, { approve: state !== 'refused' });
      if (state !== 'refused' && state !== 'granted') this.start(id);
      if (state !== 'refused' && state !== 'granted' && state !== 'started') this.finish(id, state);
    }
    invariant(this.get(id).state === state, `the ticket is ${state}`);
    return id;
  }
}

/** Returns the error code, or the ticket's state if there was no error. */
export const outcomeOf = ({ error, ticket }: Answer): string | undefined => error ?? ticket?.state;
