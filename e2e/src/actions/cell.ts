import { join } from 'node:path';
import type { PolicyTerms, SwarmClient, SwarmTickets, Ticket } from '@concordat/client';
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
 * - `stored or done`: either, because the store deletes the old receipt at about the time of the call.
 */
export type Outcome = 'ran' | 'stored' | 'done' | 'stored or done' | Refusal;

/** What all scenarios of a suite share. */
export interface Shared {
  readonly folder: string;
  swarm: ScenarioSwarm;
  /** The version with which each scenario begins. */
  readonly first: Installation;
  readonly current: Installation;
}

/** An admitted client that makes a scenario's calls. */
export interface AdmittedCaller {
  readonly context: string;
  readonly keyFile: string;
  readonly client: SwarmClient;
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
  caller: AdmittedCaller | undefined;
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
    return ((role === 'executor' ? this.caller?.client : undefined) ?? this.swarm.clients[role]).tickets;
  }

  async callAs(caller: AdmittedCaller): Promise<void> {
    await this.caller?.client.close();
    this.caller = caller;
  }

  async setPolicy(terms: Partial<PolicyTerms> = {}): Promise<void> {
    const executors = [this.as('executor').id!];
    const approvers = [{ id: this.as(this.approver).id!, name: this.approver }];
    const roles = { requesters: executors, approvers, executors };
    await this.as('operator').setPolicy(
      { name: this.policyName, kinds: [this.kind], rule: 1, ...roles, ...terms },
      { replace: true },
    );
  }

  /** Returns the scenario's tickets, newest first. */
  async tickets(): Promise<readonly Ticket[]> {
    return (await this.as('operator').list({ kind: this.kind })).tickets;
  }

  begin(changes: Partial<Settings> = {}): PendingCall {
    const { kind, bank, swarm, shared, caller } = this;
    const settings = { ...this.settings, ...changes };
    const store = join(shared.folder, `${kind}-${settings.disk}`);
    const access = { ...swarm.access, ...(caller && { context: caller.context, keyFile: caller.keyFile }) };
    const reply = this.driver
      .call({ ...settings, kind, store, swarm: access, bankUrl: bank.url }, this.installation)
      .catch((thrown: unknown): Reply => ({ status: 'unexpected', text: String(thrown) }));
    return { value: settings.value, paymentsBefore: bank.payments.length, reply };
  }

  async expectOutcome({ value, paymentsBefore, reply }: PendingCall, outcome: Outcome): Promise<void> {
    const { status, text } = await reply;
    const { payments } = this.bank;
    const receipt = /receipt-\d+/.exec(text)?.[0];
    const isEither = outcome === 'stored or done';
    const hasReceipt = outcome === 'ran' || outcome === 'stored' || (isEither && receipt !== undefined);
    this.text = text;
    expect({ status, paid: payments.slice(paymentsBefore), receipt }).toEqual({
      status: hasReceipt || isEither || outcome === 'done' ? 'success' : outcome,
      paid: outcome === 'ran' ? [value] : [],
      receipt: hasReceipt ? `receipt-${payments.lastIndexOf(value) + 1}` : undefined,
    });
  }

  async close(): Promise<void> {
    await this.driver.kill();
    this.bank.close();
    await this.caller?.client.close();
    if (![this.shared.first, this.shared.current].includes(this.installation)) await this.installation.stop();
    if (this.swarm !== this.shared.swarm) await this.swarm.stop();
  }
}
