import { join } from 'node:path';
import { connect, type SwarmTickets } from '@concordat/client';
import { nativeHash, type StoredKey } from '@concordat/crypto';
import { type SwarmState, type TemporarySwarm } from '@concordat/local-swarm';
import { clientId, genesisToJson } from '@concordat/protocol';
import { type Ticket } from '@concordat/shared-state';
import { makeKey, OPERATOR_KEY, readMemberKey } from '@concordat/tooling';
import { Ledger, type Payment } from './ledger';
import { KIND, PayerProcess } from './payer-process';

/** The two columns of the demo: the same agent, payer and bank, without and with tickets. */
export const SIDES = ['without', 'with'] as const;
export type Side = (typeof SIDES)[number];

/** The amount of each invoice, in cents. */
export const DUE = 9_000;
/** The files in the swarm's directory that `--keep` copies. */
export const FILES = {
  without: 'ledger-without.jsonl',
  with: 'ledger-with.jsonl',
  receipt: 'receipt.json',
  changed: 'receipt-changed.json',
  genesis: 'genesis.json',
} as const;

const BUDGET = { name: 'invoices', limit: 100_000 };

type Party = 'agent' | 'approver' | 'payer' | 'operator';

/**
 * The participants of the demo, each with a separate key. The agent requests tickets, the approver votes, the payer
 * pays, and the operator sets the policy and budget.
 */
export class Participants {
  readonly ledgers: Readonly<Record<Side, Ledger>>;
  private readonly keys: Readonly<Record<Party, StoredKey>>;
  private readonly clients = new Map<Party, SwarmTickets>();
  private readonly payers = new Map<Side, PayerProcess>();
  private readonly cleanups: (() => unknown)[] = [];
  private servers: readonly string[];
  private isClosed = false;

  constructor(
    readonly swarm: Pick<TemporarySwarm, 'folder' | 'members' | 'urls'>,
    readonly state: SwarmState,
  ) {
    const keyOf = (party: Party): StoredKey => makeKey(this.file(`${party}.json`), state.genesis.table.signatureScheme);
    const operator = readMemberKey(this.file(OPERATOR_KEY));
    this.keys = { agent: keyOf('agent'), approver: keyOf('approver'), payer: keyOf('payer'), operator };
    this.ledgers = { without: new Ledger(this.file(FILES.without)), with: new Ledger(this.file(FILES.with)) };
    this.servers = swarm.urls();
  }

  file(name: string): string {
    return join(this.swarm.folder, name);
  }

  /** Returns a participant's client, which accepts only results that f + 1 members have signed. */
  async as(party: Party): Promise<SwarmTickets> {
    const known = this.clients.get(party);
    if (known !== undefined) return known;
    const genesis = genesisToJson(this.state.genesis);
    const client = await connect({ servers: this.servers, genesis, privateKey: this.keys[party].privateKey });
    this.atClose(() => client.close());
    this.clients.set(party, client.tickets);
    return client.tickets;
  }

  /** Returns the payer process of one side, and starts a new one if the previous one was killed. */
  payer(side: Side): PayerProcess {
    const known = this.payers.get(side);
    if (known !== undefined) return known;
    const { servers } = this;
    const { genesisFile } = this.state;
    const tickets = { servers, genesisFile, keyFile: this.file('payer.json'), storeDir: this.file('payer-store') };
    const payer = new PayerProcess({ ledgerFile: this.ledgers[side].file, ...(side === 'with' && { tickets }) });
    this.atClose(() => payer.kill());
    this.payers.set(side, payer);
    return payer;
  }

  /** Kills the payer of one side, and resolves with a description of how its process exited. */
  killPayer(side: Side): Promise<string> {
    const payer = this.payer(side);
    this.payers.delete(side);
    return payer.kill();
  }

  /** Makes all participants use these members from now on, in the given order. */
  async useServers(servers: readonly string[]): Promise<void> {
    this.servers = servers;
    this.clients.clear();
    await this.killPayer('with');
  }

  /**
   * Sets the budget and the policy. `settleMs` is the time that the payer has to report an outcome; if it is omitted,
   * the default applies.
   */
  async setTerms(settleMs?: number): Promise<void> {
    const idOf = (party: Party): string => clientId(nativeHash, this.keys[party].publicKey);
    const operator = await this.as('operator');
    await operator.setBudget(BUDGET.name, BUDGET.limit);
    await operator.setPolicy(
      {
        ...{ name: 'payments', kinds: [KIND], budget: BUDGET.name, rule: 'unanimous' },
        ...{ requesters: [idOf('agent')], approvers: [{ id: idOf('approver') }], executors: [idOf('payer')] },
        ...(settleMs !== undefined && { settle_ms: settleMs }),
      },
      { replace: true },
    );
  }

  /**
   * Requests a ticket as the agent, and votes on it as the approver, who compares the amount with the invoice. Returns
   * the ticket as the agent then sees it.
   */
  async requestAndVote(payment: Payment): Promise<Ticket> {
    const [agent, approver] = [await this.as('agent'), await this.as('approver')];
    const key = `invoice-${payment.invoice}`;
    const asked = await agent.request({ kind: KIND, key, arguments: payment, costMax: payment.amount });
    if (asked.state !== 'asked') return asked;
    const shown = await approver.get(asked.id);
    await approver.vote(shown, (JSON.parse(shown.arguments ?? '{}') as Partial<Payment>).amount === DUE);
    return agent.get(asked.id);
  }

  /**
   * Registers a cleanup function for `close`. After `close`, runs the function immediately and throws, so that an
   * interrupted step leaves nothing running.
   */
  atClose(end: () => unknown): void {
    if (this.isClosed) {
      void end();
      throw new Error('the demo has ended');
    }
    this.cleanups.push(end);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all(this.cleanups.splice(0).map((end) => Promise.resolve(end())));
  }
}
