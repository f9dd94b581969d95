import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  connect,
  fileStore,
  postgresStore,
  type SwarmClient,
  type Ticket,
  type TicketStore,
  withTicket,
} from '@concordat/client';
import { genesisToJson, OLDEST_SERVED_PROTOCOL } from '@concordat/protocol';
import { Client, Pool } from 'pg';
import { type AcknowledgedData, acknowledgedIn, type StoreName } from './acknowledged-data';
import { Postgres } from './postgres';
import { progressAt, type Recording, unpack, untilServed } from './recordings';
import { type MemberProcess, Swarm } from './swarm';
import { decidedAt } from './swarm-checks';
import { UPGRADE_TIMEOUTS } from './timeouts';

const COST = 10;

/**
 * Sets the clock of this process back to `time`, and returns the variables that do the same for members. Open tickets
 * lapse after at most 30 days, so a recording would otherwise lose them with age.
 */
function setClockBack(time: string, folder: string, cleanup: AsyncDisposableStack): Record<string, string> {
  const { now } = Date;
  const offsetMs = Date.parse(time) + 60_000 - now();
  Date.now = () => now() + offsetMs;
  cleanup.defer(() => void (Date.now = now));
  writeFileSync(join(folder, 'clock'), String(offsetMs));
  return { NODE_OPTIONS: `--require "${join(__dirname, 'set-clock.cjs')}"`, CLOCK_FILE: join(folder, 'clock') };
}

/** A copy of a recording, whose members a test starts itself, with the checks of its data. */
export class RecordedSwarm implements AsyncDisposable {
  private constructor(
    readonly swarm: Swarm,
    readonly acknowledged: AcknowledgedData,
    private readonly cleanup: AsyncDisposableStack,
  ) {}

  static async open(recording: Recording): Promise<RecordedSwarm> {
    await using cleanup = new AsyncDisposableStack();
    const folder = unpack(recording);
    const acknowledged = acknowledgedIn(folder);
    const clock = acknowledged.time === undefined ? {} : setClockBack(acknowledged.time, folder, cleanup);
    const swarm = await Swarm.open(folder, { ...UPGRADE_TIMEOUTS, ...clock });
    cleanup.defer(() => swarm.stop());
    return new RecordedSwarm(swarm, acknowledged, cleanup.move());
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cleanup.disposeAsync();
  }

  private get running(): readonly MemberProcess[] {
    return this.swarm.members.filter(({ isRunning }) => isRunning);
  }

  /** Waits for the migration, and checks the swarm's id, protocol, decisions and keys at each running member. */
  async expectStoredAtEachMember(): Promise<void> {
    const { swarm, acknowledged, running } = this;
    await untilServed(running.map(({ url }) => url)).catch((cause: unknown) => {
      throw new Error(running.map((member) => `${member.name}: ${member.log().slice(-3_000)}`).join('\n'), { cause });
    });
    await swarm.decideEverywhere('after the migration');
    for (const member of running) {
      expect(await progressAt(member.url)).toMatchObject({
        swarm_id: acknowledged.swarm_id,
        node_statuses: swarm.members.map(() => ({ protocol: OLDEST_SERVED_PROTOCOL })),
      });
      // The first release listed log heads among its decisions.
      const scope = acknowledged.entries.length === 0 ? 'all' : 'requests';
      const decided = (await decidedAt(swarm, member, scope)).map(({ proposalId: id, value }) => ({ id, value }));
      expect(decided).toEqual(expect.arrayContaining([...acknowledged.decisions]));
      for (const entry of acknowledged.entries)
        expect((await member.get(`/api/v1/state/key?key=${encodeURIComponent(entry.key)}`)).body).toMatchObject({
          entry,
        });
      expect((await member.get('/api/v1/evidence')).body).toMatchObject({ evidence: [] });
    }
    expect(swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
  }

  /** Checks and uses the tickets, stores, locks and leases. This changes them, so call it once, after all other checks. */
  async expectUsable(): Promise<void> {
    // Protocol 1 has no shared state.
    if (this.acknowledged.entries.length === 0) {
      const { state } = await this.connect('operator.json');
      await state.create('first', 'yes');
      expect((await state.get('first')).entry?.value).toBe('yes');
      return;
    }
    const operator = await this.connect('operator.json');
    const executor = await this.connect('executor-key.json');
    await this.expectEachPaidOnce(operator, executor);
    await this.expectLocksHeld(operator, executor);
  }

  private async expectEachPaidOnce(operator: SwarmClient, executor: SwarmClient): Promise<void> {
    const { paid, unreported, open, rejected = [] } = this.acknowledged;
    const { tickets } = executor;
    for (const ticket of [...paid.map((payment) => payment.ticket), ...open, ...rejected])
      expect(await tickets.get(ticket.id)).toEqual(ticket);
    for (const { ticket } of unreported) expect(await tickets.get(ticket.id)).toMatchObject({ state: 'started' });

    const stores = await this.openStores();
    const effects: number[] = [];
    const pay = async ({ kind, key, arguments: text }: Ticket, store: StoreName): Promise<unknown> => {
      const args = JSON.parse(text!) as { readonly invoice: unknown };
      const { id } = await tickets.request({ kind, key, arguments: args, costMax: COST });
      const terms = { kind, store: stores[store]!, cost: () => COST };
      return withTicket(executor, terms, () => effects.push(id))(id, args);
    };
    for (const { ticket, store } of [...paid, ...unreported]) {
      const { invoice } = JSON.parse(ticket.arguments!) as { readonly invoice: string };
      expect(await pay(ticket, store)).toMatchObject({
        result: `paid ${invoice}`,
        repeated: true,
        ticket: { id: ticket.id, state: 'done' },
      });
    }
    expect(effects).toEqual([]);

    for (const ticket of open) {
      await operator.tickets.vote(ticket, true);
      const store = stores.postgres === undefined ? 'file' : 'postgres';
      expect(await pay(ticket, store)).toMatchObject({ repeated: false });
      expect(await pay(ticket, store)).toMatchObject({ repeated: true });
    }
    expect(effects).toEqual(open.map(({ id }) => id));
    const spent = COST * (paid.length + unreported.length + open.length);
    expect(await tickets.budgets()).toMatchObject([{ name: 'all', spent }]);
  }

  private async expectLocksHeld({ state: rival }: SwarmClient, { state: holder }: SwarmClient): Promise<void> {
    const rivalLease = await rival.grant(600_000);
    for (const { name, lease, fence } of this.acknowledged.locks) {
      expect(await rival.holders(name)).toMatchObject({ holders: [{ lease, fence }] });
      expect(await rival.acquire(name, rivalLease)).toBeNull();
      expect(await holder.acquire(name, lease)).toBe(fence);
      await holder.revoke(lease);
      expect((await rival.get(`${name}/leased`)).entry).toBeNull();
      expect(await rival.acquire(name, rivalLease)).toBeGreaterThan(fence);
    }
  }

  /** Opens the executor's file store, and its PostgreSQL stores if the recording has a dump. */
  private async openStores(): Promise<Partial<Record<StoreName, TicketStore<unknown>>>> {
    const { swarm, cleanup } = this;
    const file = await fileStore(join(swarm.folder, 'executor-store'));
    const dump = join(swarm.folder, 'tickets.sql');
    if (!existsSync(dump)) return { file };
    const { url } = cleanup.adopt(await Postgres.start(), (server) => server.stop());
    // The dump changes the settings of its connection.
    const restorer = new Client(url);
    await restorer.connect();
    await restorer.query(readFileSync(dump, 'utf8')).finally(() => restorer.end());
    const postgres = await postgresStore(cleanup.adopt(new Pool({ connectionString: url }), (pool) => pool.end()));
    return { file, postgres, 'postgres-without-transaction': postgres.withoutTransaction };
  }

  private async connect(keyFile: string): Promise<SwarmClient> {
    const { swarm, running, cleanup } = this;
    const options = { servers: running.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) };
    return cleanup.adopt(await connect({ ...options, keyFile: join(swarm.folder, keyFile) }), (client) =>
      client.close(),
    );
  }
}
