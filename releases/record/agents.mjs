import assert from 'node:assert';
import { join } from 'node:path';
import { KEEP_MS } from './released-code.mjs';

/** @import { ArchivedSwarm } from './archived-swarm.mjs' */

/** The longest TTL. Time during which the members are down does not count, so the recorded leases never expire. */
const TTL_MS = 86_400_000;
/** The longest life of a ticket. The tests set their clocks back to the time of the recording. */
const LIFE_MS = 30 * 86_400_000;
const COST = 10;

/** An operator and an executor, which use the client of the release that runs a swarm, and note what it acknowledges. */
export class Agents {
  /** @param {ArchivedSwarm} swarm @param {any} operator @param {any} executor @param {Record<string, any>} stores */
  constructor(swarm, operator, executor, stores) {
    this.swarm = swarm;
    this.operator = operator;
    this.executor = executor;
    this.stores = stores;
  }

  /**
   * @param {ArchivedSwarm} swarm
   * @param {any} [pool] connections to PostgreSQL, if the release has a store for it
   * @returns {Promise<Agents>}
   */
  static async connect(swarm, pool) {
    const { code, folder } = swarm;
    const postgres = pool && (await code.client.postgresStore(pool));
    const stores = {
      file: await code.client.fileStore(join(folder, 'executor-store')),
      ...(postgres && { postgres }),
      ...(postgres?.withoutTransaction && { 'postgres-without-transaction': postgres.withoutTransaction }),
    };
    const operator = await code.connect(swarm, 'operator.json');
    return new Agents(swarm, operator, await code.connect(swarm, 'executor-key.json'), stores);
  }

  async setPolicy() {
    const { operator, executor } = this;
    await operator.tickets.setBudget('all', 1_000);
    await operator.tickets.setPolicy({
      name: 'payments',
      kinds: ['pay'],
      requesters: [executor.tickets.id],
      approvers: [{ id: operator.tickets.id }],
      rule: 1,
      executors: [executor.tickets.id],
      budget: 'all',
      life_ms: LIFE_MS,
      settle_ms: LIFE_MS,
      keep_ms: KEEP_MS,
    });
  }

  /**
   * Writes a key, takes a lock, attaches another key to its lease, and fails to create the first key again.
   *
   * @param {string} name the name of the lock, and the prefix of the keys
   */
  async writeState(name) {
    const { state } = this.executor;
    const { entries, failedKeys, locks } = this.swarm.acknowledged;
    const stored = { key: `${name}/stored`, value: `Grüße 🐝 ${name}` };
    const [revision, lease] = await Promise.all([state.put(stored.key, stored.value), state.grant(TTL_MS)]);
    const leased = { key: `${name}/leased`, value: '', lease };
    const [fence, leasedRevision] = await Promise.all([
      state.acquire(name, lease),
      state.put(leased.key, leased.value, { lease }),
      assert.rejects(state.create(stored.key, 'overwritten'), { code: 'CONFLICT' }),
    ]);
    entries.push({ ...stored, revision }, { ...leased, revision: leasedRevision });
    failedKeys.push(stored.key);
    locks.push({ name, lease, fence });
  }

  /** Requests a ticket for each invoice. @param {readonly string[]} invoices @returns {Promise<any[]>} */
  request(invoices) {
    const { tickets } = this.executor;
    const request = (tickets.request ?? tickets.ask).bind(tickets);
    return Promise.all(
      invoices.map((key) => request({ kind: 'pay', key, arguments: { invoice: key }, costMax: COST })),
    );
  }

  /** Requests and approves a ticket for each invoice. @param {readonly string[]} invoices @returns {Promise<any[]>} */
  async approve(invoices) {
    const tickets = await this.request(invoices);
    return Promise.all(tickets.map((ticket) => this.operator.tickets.vote(ticket, true)));
  }

  /** Requests a ticket on which the operator does not vote. @param {string} name */
  async leaveOpen(name) {
    this.swarm.acknowledged.open.push(...(await this.request([`${name}/open`])));
  }

  /**
   * Executes a ticket. An effect in a transaction adds a row to the table `payments`.
   *
   * @param {any} ticket
   * @param {string} store the name of a store
   * @param {() => unknown} duringEffect
   */
  async pay({ id, key }, store, duringEffect = () => undefined) {
    const { withTicket, guarded } = this.swarm.code.client;
    const terms = { kind: 'pay', store: this.stores[store], cost: () => COST };
    const pay = (withTicket ?? guarded)(this.executor, terms, async ({ invoice }, { transaction }) => {
      if (store === 'postgres') await transaction.query('INSERT INTO payments VALUES ($1)', [invoice]);
      await duringEffect();
      return `paid ${invoice}`;
    });
    const { ticket } = await pay(id, { invoice: key }, { timeoutMs: 10_000 });
    this.swarm.acknowledged.paid.push({ store, ticket });
  }

  /** Writes keys, takes a lock, leaves a ticket open, and pays one with each store. @param {string} name */
  async writeAll(name) {
    await Promise.all([this.writeState(name), this.leaveOpen(name)]);
    const stores = Object.keys(this.stores);
    const invoices = stores.map((store) => `${name}/${store}`);
    const tickets = await this.approve(invoices);
    await Promise.all(tickets.map((ticket, index) => this.pay(ticket, stores[index])));
  }

  async close() {
    await Promise.all([this.operator.close(), this.executor.close()]);
  }
}
