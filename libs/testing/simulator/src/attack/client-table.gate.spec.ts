import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import { ClientSweeper } from '@concordat/gateway';
import { OUTCOMES, type EngineName, type Millis, type Rejection } from '@concordat/protocol';
import { Cluster, type Node } from './cluster';

const CLIENTS_MAX = 20;
const LIFETIME_MS = 3_000;
const BOUND_MS = 1_000;
const KEPT_MS = LIFETIME_MS + BOUND_MS;
const CHECKPOINT_INTERVAL = 8;
const STEP_MS = 10;

/** A swarm whose members sweep their client tables to delete expired client records, as real members do. */
class SweptSwarm extends Cluster {
  ticks = 0;
  /** How far the sweepers' clocks are ahead of the leader's clock. */
  sweepersAheadMs = 0;
  private sweepers: ClientSweeper[] = [];
  private readonly pending = new Map<() => boolean, () => void>();
  private nonce = 0n;

  constructor(engine: EngineName, protocol: number) {
    const times = { requestLifetimeMaxMs: LIFETIME_MS, logTimeBoundMs: BOUND_MS };
    const window = { checkpointInterval: CHECKPOINT_INTERVAL, windowSize: 2 * CHECKPOINT_INTERVAL };
    super(4, { committee: testCommittee(4, { engine, protocol, clientsMax: CLIENTS_MAX, ...times, ...window }) });
    this.sweepAt(0, 1, 2, 3);
    this.run(20);
  }

  /**
   * Gives each of these members a new `ClientSweeper`, which triggers the deletion of expired client records. The other
   * members get none, like members that run version 0.2.0.
   */
  sweepAt(...indexes: number[]): void {
    this.sweepers = indexes.map((index) => this.sweeperOf(this.node(index)));
  }

  pass(ms: number): void {
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      this.run(STEP_MS);
      for (const [isOver, done] of [...this.pending]) if (isOver() && this.pending.delete(isOver)) done();
      for (const sweeper of this.sweepers) sweeper.check();
    }
  }

  /** Submits a request from `client` to the member `to`. Returns the rejection if the member rejects the request. */
  request(client: string, to = 1): Rejection | undefined {
    const envelope = envelopeOf(client, { nonce: ++this.nonce, expiresAt: this.now + 1_500 });
    this.submit(to, envelope);
    this.node(to).work();
    const refusal = this.node(to).effects.findLast((effect) => effect.kind === 'refused' && effect.id === envelope.id);
    return refusal?.kind === 'refused' ? refusal.rejection : undefined;
  }

  burst(clients: number): void {
    for (let client = 0; client < clients; client++) this.request(`client ${String(client)}`);
    this.pass(200);
  }

  get clients(): number {
    return this.node(1).replica.state().clients;
  }

  private sweeperOf(node: Node): ClientSweeper {
    return new ClientSweeper({
      state: () => node.replica.state(),
      committee: () => node.committee,
      self: () => node.self,
      expiredClients: (logTime) => node.replica.expiredClients(logTime),
      canOrder: () => node.isUp,
      now: () => (this.now + this.sweepersAheadMs) as Millis,
      monotonicMs: () => this.now,
      orderTick: (done) => {
        const signer = { kind: 'gateway', nodeId: node.nodeId, acceptedView: node.replica.state().view } as const;
        const tick = envelopeOf('tick', { signer, nonce: ++this.nonce, expiresAt: this.now + 2_000 });
        this.ticks++;
        node.submit(tick);
        node.work();
        this.pending.set(() => node.replica.waitingEnvelope(tick.id) === undefined, done);
      },
    });
  }
}

describe.each<[EngineName, number]>([
  ['pbft', 1],
  ['pbft', 2],
  ['hotstuff', 1],
  ['hotstuff', 2],
])('the client deduplication table with %s and protocol version %i', (engine, protocol) => {
  it('has its records removed once they expire, and not earlier, in an idle cluster', () => {
    const swarm = new SweptSwarm(engine, protocol);
    swarm.burst(CLIENTS_MAX);
    swarm.pass(KEPT_MS - 300);
    expect(swarm.request('new')).toMatchObject({
      code: 'pool_full',
      reason: expect.stringContaining('client table') as string,
    });
    expect([swarm.clients, swarm.ticks]).toEqual([CLIENTS_MAX, 0]);
    swarm.pass(4_000);
    // One client record remains. It belongs to the gateway that sent the requests that cleaned up the client table.
    expect(swarm.clients).toBe(1);
    expect(swarm.ticks).toBeLessThanOrEqual(CHECKPOINT_INTERVAL);
    expect(swarm.request('new')).toBeUndefined();
    swarm.pass(200);
    expect(swarm.node(1).replica.state().clients).toBe(2);
    swarm.checkAgreement();
  });
});

describe.each<EngineName>(['pbft', 'hotstuff'])('the client deduplication table with %s', (engine) => {
  it("frees expired records after a cluster restart, even if only one member requests the cleanup and the leader's proposals are lost", () => {
    const swarm = new SweptSwarm(engine, 2);
    swarm.burst(CLIENTS_MAX);
    for (const index of [0, 1, 2, 3]) swarm.crash(index);
    swarm.now += KEPT_MS;
    for (const index of [0, 1, 2, 3]) swarm.restart(index);
    swarm.sweepAt(2);
    swarm.filter = (from, _to, { kind }) => from !== 0 || (kind !== 'prePrepare' && kind !== 'proposal');
    expect(swarm.request('new')?.code).toBe('pool_full');
    swarm.pass(12_000);
    expect(swarm.request('new')).toBeUndefined();
  });

  it("still accepts requests from an already recorded client when it is full, and keeps that active client's record during cleanup", () => {
    const swarm = new SweptSwarm(engine, 2);
    swarm.burst(CLIENTS_MAX);
    for (let renewal = 0; renewal < 3; renewal++) {
      expect(swarm.request('client 0')).toBeUndefined();
      swarm.pass(2_200);
    }
    expect(swarm.node(1).replica.expiredClients(Infinity as Millis)).toBe(1);
  });

  it("causes no view change if it fills up while a new client's request is waiting to be ordered", () => {
    const swarm = new SweptSwarm(engine, 2);
    swarm.burst(CLIENTS_MAX - 1);
    swarm.filter = (from, _to, { kind }) => from !== 2 || kind !== 'requests';
    const late = envelopeOf('late', { expiresAt: swarm.now + 1_500 });
    swarm.submit(2, late);
    // In HotStuff, member 2 would propose the request itself when it becomes the leader, so also delay its proposals.
    swarm.delay = (from) => (from === 2 ? 40 : 1);
    swarm.request('last', 1);
    swarm.pass(30);
    swarm.filter = () => true;
    swarm.delay = () => 1;
    swarm.pass(1_200);
    expect(swarm.node(2).replica.state().poolEnvelopes).toBe(0);
    expect(swarm.node(2).blocks.flatMap(({ outcomes }) => [...outcomes])).toContain(OUTCOMES.refused);
    const { view, promisedView } = swarm.node(2).replica.state();
    expect(promisedView).toBe(view);
  });
});

describe('cleanup of the client deduplication table', () => {
  it('also runs on a table that is not full, but only if enough records have expired', () => {
    const [few, many] = [1, CLIENTS_MAX / 2].map((clients) => {
      const swarm = new SweptSwarm('pbft', 2);
      swarm.burst(clients);
      swarm.pass(KEPT_MS + 2_000);
      return swarm;
    });
    expect(few?.ticks).toBe(0);
    expect(many?.node(1).replica.expiredClients(Infinity as Millis)).toBe(0);
  });

  it('is not requested endlessly by a member whose fast clock makes records look expired', () => {
    const swarm = new SweptSwarm('pbft', 2);
    swarm.sweepAt(0);
    swarm.sweepersAheadMs = 3_600_000;
    swarm.burst(CLIENTS_MAX);
    swarm.pass(KEPT_MS - 300);
    expect(swarm.ticks).toBeLessThanOrEqual(CHECKPOINT_INTERVAL);
    expect(swarm.request('new')?.code).toBe('pool_full');
    swarm.pass(2_000);
    expect(swarm.request('new')).toBeUndefined();
  });
});

describe('a full client deduplication table', () => {
  it('treats the retry of a pending request as a duplicate, not as a new client', () => {
    const swarm = new SweptSwarm('pbft', 2);
    swarm.burst(CLIENTS_MAX - 1);
    swarm.filter = (from) => from !== 2;
    const waiting = envelopeOf('waiting', { expiresAt: swarm.now + 1_500 });
    swarm.submit(2, waiting);
    swarm.request('last');
    swarm.pass(100);
    swarm.submit(2, waiting);
    swarm.pass(STEP_MS);
    const refusals = swarm
      .node(2)
      .effects.flatMap((effect) => (effect.kind === 'refused' ? effect.rejection.code : []));
    expect([swarm.clients, refusals]).toEqual([CLIENTS_MAX, ['redundant']]);
  });
});
