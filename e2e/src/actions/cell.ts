import { join } from 'node:path';
import type { PolicyTerms, SwarmTickets, Ticket } from '@concordat/client';
import { Bank } from './bank';
import type { Driver, Refusal, Reply, Settings } from './drivers/driver';
import type { EntryPoint, Family } from './entry-points';
import type { Installation } from './installation';
import type { Role, ScenarioSwarm } from './scenario-swarm';

/**
 * The result of a call. Only `ran` reaches the bank, and only `ran` and `stored` contain a receipt.
 *
 * - `ran`: the bank made one payment with the call's value, and the caller has its receipt.
 * - `stored`: the caller has the receipt of the earlier payment with that value.
 * - `done`: the caller learns that the action has run, without its receipt.
 */
export type Outcome = 'ran' | 'stored' | 'done' | Refusal;

/** What all scenarios of a suite share. */
export interface Shared {
  readonly folder: string;
  readonly swarm: ScenarioSwarm;
  /** The version with which each scenario begins. */
  readonly first: Installation;
  readonly current: Installation;
}

export interface PendingCall {
  readonly value: string;
  readonly paymentsBefore: number;
  readonly reply: Promise<Reply>;
}

const DEFAULTS: Settings = {
  value: 'on',
  cost: 10,
  callId: 'call-0',
  session: 'first',
  token: 'first',
  code: 'original',
  disk: 'first',
  replica: 1,
};

/** One scenario with one entry point. It has its own kind of ticket, policy, bank and disks. */
export class Cell {
  readonly bank = new Bank();
  readonly driver: Driver;
  readonly family: Family;
  swarm: ScenarioSwarm;
  installation: Installation;
  settings = DEFAULTS;
  approver: Role = 'alice';
  background: PendingCall | undefined;
  /** The text of the latest reply. */
  text = '';

  constructor(
    readonly shared: Shared,
    entryPoint: EntryPoint,
    readonly kind: string,
    private readonly policyName: string,
  ) {
    this.driver = entryPoint.driver();
    this.family = entryPoint.family;
    this.swarm = shared.swarm;
    this.installation = shared.first;
  }

  as(role: Role): SwarmTickets {
    return this.swarm.clients[role].tickets;
  }

  async setPolicy(terms: Partial<PolicyTerms> = {}): Promise<void> {
    const executors = [this.as('executor').id!];
    const approvers = [{ id: this.as(this.approver).id!, name: this.approver }];
    const roles = { requesters: executors, approvers, executors };
    await this.as('operator').setPolicy({ name: this.policyName, kinds: [this.kind], rule: 1, ...roles, ...terms });
  }

  /** Returns the scenario's tickets, newest first. */
  async tickets(): Promise<readonly Ticket[]> {
    return (await this.as('operator').list({ kind: this.kind })).tickets;
  }

  begin(changes: Partial<Settings> = {}): PendingCall {
    const { kind, bank, swarm, shared } = this;
    const settings = { ...this.settings, ...changes };
    const store = join(shared.folder, `${kind}-${settings.disk}`);
    const reply = this.driver
      .call({ ...settings, kind, store, swarm: swarm.access, bankUrl: bank.url }, this.installation)
      .catch((thrown: unknown): Reply => ({ status: 'unexpected', text: String(thrown) }));
    return { value: settings.value, paymentsBefore: bank.payments.length, reply };
  }

  async expectOutcome({ value, paymentsBefore, reply }: PendingCall, outcome: Outcome): Promise<void> {
    const { status, text } = await reply;
    const { payments } = this.bank;
    const hasReceipt = outcome === 'ran' || outcome === 'stored';
    this.text = text;
    expect({ status, paid: payments.slice(paymentsBefore), receipt: /receipt-\d+/.exec(text)?.[0] }).toEqual({
      status: hasReceipt || outcome === 'done' ? 'success' : outcome,
      paid: outcome === 'ran' ? [value] : [],
      receipt: hasReceipt ? `receipt-${payments.lastIndexOf(value) + 1}` : undefined,
    });
  }

  async close(): Promise<void> {
    await this.driver.kill();
    this.bank.close();
    if (this.swarm !== this.shared.swarm) await this.swarm.stop();
  }
}
