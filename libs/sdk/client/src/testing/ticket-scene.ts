import { DAY_MS } from '@concordat/protocol';
import type { PolicyTerms, Ticket } from '@concordat/shared-state';
import type { SwarmClient } from '../swarm/swarm-client';
import type { TicketRequest } from '../tickets/types';
import type { TicketTable } from '../tickets/transaction-store';
import { StateLink } from './state-link';

export interface Payment {
  readonly invoice: number;
  readonly amount: number;
}

export const PAYMENT: Payment = { invoice: 17, amount: 90 };

/** Matches the error of a repeated call whose action is done, and whose message gives the reason `why`. */
export const unavailable = (why = ''): object => ({
  code: 'RESULT_UNAVAILABLE',
  message: expect.stringContaining(why) as unknown,
  ticket: { state: 'done' },
});

/** A swarm with an agent and an executor (`payer`). Tickets need no votes, and are granted if the budget allows. */
export class TicketScene {
  readonly agent: SwarmClient;
  readonly payer: SwarmClient;

  constructor(readonly link = new StateLink()) {
    this.agent = link.client();
    this.payer = link.client();
    this.link.operate({ op: 'set_budget', name: 'money', limit: 1000 });
    this.policy();
  }

  policy(terms: Partial<PolicyTerms> = {}): void {
    this.link.operate({
      ...{ op: 'set_policy', name: 'payments', kinds: ['pay'], requesters: 'anybody', rule: 0, budget: 'money' },
      ...{ executors: [this.payer.tickets.id ?? ''], receipt_ms: 60_000 },
      ...terms,
    });
  }

  ask(fields: Partial<TicketRequest> = {}): Promise<Ticket> {
    return this.agent.tickets.request({ kind: 'pay', key: 'invoice-17', arguments: PAYMENT, costMax: 100, ...fields });
  }

  /** Moves log time beyond the default `keep_ms` for one batch, so that the ended tickets shrink or are deleted. */
  shrink(): void {
    this.link.aheadMs += 31 * DAY_MS;
    this.link.operate({ op: 'put', key: 'month', value: '' });
    this.link.aheadMs -= 31 * DAY_MS;
  }

  /** Returns the ticket's current value in the swarm's state. */
  now({ id }: Pick<Ticket, 'id'>): Ticket | undefined {
    return this.link.state.tickets.registry.get(id);
  }
}

/** An in-memory database that runs transactions serially, each on a copy of the rows. */
export class MemoryTable implements TicketTable<Map<string, string>> {
  readonly id = 'memory';
  rows = new Map<string, string>();
  /** The fault to inject into the next commit that adds a row. */
  fault: 'fails' | 'answer lost' | undefined;
  private last: Promise<unknown> = Promise.resolve();

  transaction<T>(work: (rows: Map<string, string>) => Promise<T>): Promise<T> {
    const running = this.last.then(async () => {
      const rows = new Map(this.rows);
      const result = await work(rows);
      const fault = rows.size > this.rows.size ? this.fault : undefined;
      if (fault !== undefined) this.fault = undefined;
      if (fault !== 'fails') this.rows = rows;
      if (fault !== undefined) throw new Error('the connection is lost');
      return result;
    });
    this.last = running.catch(() => undefined);
    return running;
  }

  get(rows: Map<string, string>, key: string): string | undefined {
    return rows.get(key);
  }

  put(rows: Map<string, string>, key: string, value: string): void {
    rows.set(key, value);
  }
}
