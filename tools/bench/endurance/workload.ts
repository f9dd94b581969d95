import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect, type SwarmClient } from '@concordat/client';
import { errorMessage, genesisToJson } from '@concordat/protocol';
import type { Swarm } from '../../../e2e/src/testing/swarm';
import { type ConnectClient, VALUE } from '../swarm/measured-swarm';
import { quantile } from '../swarm/quantile';
import type { Run } from './run';

const KIB = 1024;
const KEYS = 50;
const HELD_LOCKS = 4;
const TICKETS_AT_ONCE = 8;
const ACTION = { kind: 'endurance', arguments: VALUE };

interface Clients {
  readonly nats: SwarmClient;
  readonly http: SwarmClient;
  readonly keyless: SwarmClient;
}

type Call = readonly [name: string, intervalMs: number, call: (round: number) => Promise<unknown>];

const randomText = (bytes: number): string => randomBytes(bytes / 2).toString('hex');

/** Calls of every kind at fixed rates, on a state of constant size. */
export class Workload {
  private readonly times = new Map<string, number[]>();
  private lastFence = 0;

  private constructor(
    private readonly swarm: Swarm,
    private readonly clients: Clients,
  ) {}

  /** Connects the clients and sets the state's limits. `keylessUrl` is a member that is never stopped. */
  static async prepare(swarm: Swarm, connectClient: ConnectClient, keylessUrl: string): Promise<Workload> {
    const nats = await connectClient();
    const http = await connectClient({ servers: swarm.members.map(({ url }) => url) });
    const keyless = await connectClient({ servers: keylessUrl, genesis: undefined, unverified: true });
    const operator = await connectClient({ privateKey: swarm.operator.privateKey });
    await operator.state.setLimits({ history_bytes: 1024 * KIB });
    await operator.tickets.setPolicy({
      name: ACTION.kind,
      kinds: [ACTION.kind],
      requesters: 'anybody',
      approvers: [{ id: http.tickets.id ?? '' }],
      rule: 1,
      executors: [nats.tickets.id ?? ''],
      keep_ms: 60_000,
      remember_ms: 0,
    });
    await nats.state.put('medium', randomText(14 * KIB));
    await nats.state.put('large', randomText(60 * KIB));
    return new Workload(swarm, { nats, http, keyless });
  }

  /** Resolves when the run has ended and all calls have returned. */
  async perform(run: Run): Promise<void> {
    await Promise.all([
      ...this.calls(run).map(([name, intervalMs, call]) =>
        run.repeat(name, intervalMs, 'failed call', async (round) => {
          const startMs = performance.now();
          await call(round);
          this.addTime(name, startMs);
        }),
      ),
      run.repeat('watch', 1_000, 'failed call', () => this.watch(run)),
      run.repeat('cancelled watch', 2_503, 'failed call', (round) => this.cancelWatch(this.alternate(round))),
      ...Array.from({ length: HELD_LOCKS }, (_, index) =>
        run.repeat('held lock', 1_000, 'failed call', () => this.hold(index, run)),
      ),
    ]);
  }

  /** Returns the median latency of each kind of call since the last use of this method. */
  takeLatencies(): Record<string, number> {
    const medians = [...this.times].map(([name, times]) => [name, quantile(times, 0.5)] as const);
    this.times.clear();
    return Object.fromEntries(medians);
  }

  /**
   * The sizes make every limit apply within 15 minutes: the transactions fill a member's two result caches of 16 MiB,
   * the proposals its data directory and the decision stream, and the tickets the audit log. The intervals have no
   * common period, so that each quarter of the run has the same mix of concurrent calls.
   */
  private calls(run: Run): Call[] {
    const { nats, http, keyless } = this.clients;
    return [
      ['proposal', 1_009, (round) => this.alternate(round).decide(randomText(32 * KIB))],
      ['put', 997, (round) => this.alternate(round).state.put(`key/${round % KEYS}`, String(performance.now()))],
      ['get', 701, (round) => this.alternate(round).state.get(`key/${round % KEYS}`)],
      ['list', 1_999, (round) => this.alternate(round).state.list('key/')],
      ['txn of 14 KiB', 907, () => nats.state.txn({ then: [{ op: 'get', key: 'medium' }] })],
      ['txn of 60 KiB', 2_903, () => http.state.txn({ then: [{ op: 'get', key: 'large' }] })],
      [
        'expiring key',
        4_999,
        async () => keyless.state.put(randomUUID(), VALUE, { lease: await keyless.state.grant(60_000) }),
      ],
      ['contended lock', 4_001, () => Promise.all([nats, http].map((client) => this.contend(client, run)))],
      ['tickets', 3_001, () => Promise.all(Array.from({ length: TICKETS_AT_ONCE }, () => this.executeTicket()))],
      ['new client', 3_511, (round) => this.useNewClient(round)],
    ];
  }

  private alternate(round: number): SwarmClient {
    return round % 2 === 0 ? this.clients.nats : this.clients.http;
  }

  private addTime(name: string, startMs: number): void {
    this.times.set(name, [...(this.times.get(name) ?? []), performance.now() - startMs]);
  }

  /** Each value is the time at which its put started. */
  private async watch({ signal }: Run): Promise<void> {
    for await (const change of this.clients.http.state.watch('key/', { signal }))
      if (change.kind === 'put') this.addTime('watch', Number(change.value));
  }

  private async cancelWatch({ state }: SwarmClient): Promise<void> {
    const { revision } = await state.get('unused', { read: 'any' });
    await state.watch('unused', { after: revision, signal: AbortSignal.timeout(500) }).next();
  }

  private async hold(index: number, run: Run): Promise<void> {
    const lock = await this.alternate(index).state.lock(`held/${index}`, { waitMs: 60_000 });
    const ended = AbortSignal.any([lock.signal, run.signal]);
    if (!ended.aborted) await once(ended, 'abort');
    if (lock.signal.aborted) run.record('lost lock', `${lock.name}: ${errorMessage(lock.signal.reason)}`);
    await lock.release();
  }

  private async contend({ state }: SwarmClient, run: Run): Promise<void> {
    const lock = await state.lock('contended', { waitMs: 60_000 });
    try {
      this.lastFence = Math.max(this.lastFence, lock.fence);
      await state.get('key/0');
      if (lock.signal.aborted || this.lastFence !== lock.fence)
        run.record('lost lock', `${lock.name} with fence ${lock.fence}; the highest fence is ${this.lastFence}`);
    } finally {
      await lock.release();
    }
  }

  private async executeTicket(): Promise<void> {
    const { nats, http } = this.clients;
    const ticket = await nats.tickets.request({ ...ACTION, key: randomUUID() });
    await http.tickets.vote(ticket, true);
    await nats.tickets.start(ticket.id, { ...ACTION, store: 'endurance' });
    await nats.tickets.finish(ticket.id, { outcome: 'done' });
  }

  private async useNewClient(round: number): Promise<void> {
    const { nats, members, genesis } = this.swarm;
    const servers = round % 2 === 0 ? nats.url : members.map(({ url }) => url);
    const client = await connect({ servers, genesis: genesisToJson(genesis) });
    await client.state.put('last-client', VALUE).finally(() => client.close());
  }
}
