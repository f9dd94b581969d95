import { randomUUID } from 'node:crypto';
import { nativeHash as hash } from '@concordat/crypto';
import { DAY_MS } from '@concordat/protocol';
import { argumentsDigest, canonicalArguments, type QuotaReport, resultDigest } from '@concordat/shared-state';
import { type Caller, PARTIES, VirtualSwarm } from './virtual-swarm';

export const KIND = 'pay';
const FIRST_INVOICE = 20_000_001;
/** Larger payments need a vote. Every tenth payment is one. */
const FREE_CENTS = 5000;
/** The log time between two requests for one ticket. */
const STEP_MS = 20;

/** A rate of tickets, and the bytes that the operators and the party allow for it. Absent sizes keep their defaults. */
export interface Load {
  readonly perDay: number;
  readonly limit?: number;
  readonly share?: number;
  readonly quota?: number;
  readonly shrinksEarly?: boolean;
}

/** The parts of a payment that the agent computes. */
export interface Payment {
  readonly time: number;
  readonly key: string;
  readonly text: string;
  readonly cents: number;
  readonly digest: string;
  readonly result: string;
}

/** Returns the arguments of the README's function for the `index`th payment. */
export const invoiceOf = (index: number): { readonly invoice: number; readonly cents: number } => ({
  invoice: FIRST_INVOICE + index,
  cents: 1000 + (index % 3989) + (index % 10 === 9 ? 100_000 : 0),
});

/** A restricted agent that pays invoices with the requests of `requireApproval`, under the approvers' guide's policy. */
export class Payer {
  readonly swarm: VirtualSwarm;
  readonly agent: Caller;
  /** The number of payments that have run. */
  paid = 0;
  private readonly approver: Caller;
  private readonly store = randomUUID();

  constructor(
    private readonly load: Load,
    private readonly startTime: number,
  ) {
    const { limit, share, quota, shrinksEarly = false } = load;
    const swarm = new VirtualSwarm(startTime);
    const { operator } = swarm;
    if (limit !== undefined) swarm.write(operator, { op: 'set_limits', bytes: limit });
    if (share !== undefined) swarm.write(operator, { op: 'set_share', party: PARTIES[0], bytes: share });
    this.swarm = swarm;
    this.agent = swarm.admit('payer', 'restricted', quota === undefined ? {} : { bytes: quota });
    this.approver = swarm.admit('alice', 'proposer');
    swarm.write(operator, { op: 'set_budget', name: 'payments', limit: 10 ** 12, window_ms: DAY_MS });
    swarm.write(operator, {
      op: 'set_policy',
      name: KIND,
      kinds: [KIND],
      requesters: [this.agent.id],
      executors: [this.agent.id],
      approvers: [{ id: this.approver.id, name: 'alice' }],
      budget: 'payments',
      cost_from: '/cents',
      unit: { name: 'EUR', decimals: 2 },
      tiers: [{ up_to: FREE_CENTS, rule: 0 }],
      rule: 1,
      shrink_early: shrinksEarly,
    });
  }

  /** The agent's quota, with its forecast. */
  get report(): QuotaReport | undefined {
    const { state, time } = this.swarm;
    return state.clients.quotas(state.clients.get(this.agent.id), time)[0];
  }

  /** Returns `count` payments from the `first`th on. They are spread evenly over each day. */
  payments(count: number, first = this.paid): Payment[] {
    return Array.from({ length: count }, (_, offset) => {
      const index = first + offset;
      const { invoice, cents } = invoiceOf(index);
      const text = canonicalArguments({ invoice, cents });
      return {
        time: this.startTime + Math.floor((index * DAY_MS) / this.load.perDay),
        key: `invoice-${invoice}`,
        text,
        cents,
        digest: argumentsDigest(hash, { kind: KIND, resource: '', arguments: text, salt: '' }),
        result: resultDigest(hash, JSON.stringify(`paid invoice ${invoice}`)),
      };
    });
  }

  /** Takes a new payment from its first read to its outcome. Throws Refused if a request fails. */
  pay(payment: Payment): void {
    const { swarm, agent, store } = this;
    const { key, text, cents, digest, result } = payment;
    const action = { kind: KIND, resource: '', digest };
    swarm.time = payment.time;
    swarm.read(agent, { op: 'find_ticket', ...action, key });
    swarm.read(agent, { op: 'equal_tickets', ...action, arguments: text });
    const { id: ticket, state } = this.ask(payment);
    if (state === 'asked') {
      swarm.read(agent, { op: 'get_policy', name: KIND });
      swarm.time += STEP_MS;
      swarm.write(this.approver, { op: 'vote', ticket, digest, cost_max: cents, approve: true });
    }
    swarm.read(agent, { op: 'equal_tickets', ...action, ticket });
    swarm.time += STEP_MS;
    swarm.write(agent, { op: 'start', ticket, ...action, cost: cents, store });
    swarm.time += STEP_MS;
    swarm.write(agent, { op: 'finish', ticket, outcome: 'done', cost: cents, result });
    this.paid++;
  }

  /** Requests the first `count` payments again, and returns how many of them the members know as `done`. */
  retry(count: number): number {
    return this.payments(count, 0).filter((payment) => this.ask(payment).state === 'done').length;
  }

  private ask({ key, text, cents }: Payment): { readonly id: number; readonly state: string } {
    return this.swarm.write(this.agent, { op: 'ask', kind: KIND, key, arguments: text, cost_max: cents }).ticket;
  }
}
