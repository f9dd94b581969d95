import { type ReplicaConfig } from '@concordat/consensus';
import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import { QUIET_INTERVAL_MS, type EngineName, type Signed, type Status } from '@concordat/protocol';
import { Cluster, type Filter } from './cluster';

const QUIET_AFTER_MS = 1_000;
const MEMBERS = [0, 1, 2, 3];

/** Four members and an observer that have decided one request, and have been idle since. */
class IdleSwarm extends Cluster {
  passes: Filter = () => true;
  readonly statuses = new Set<Status>();

  constructor(engine: EngineName = 'pbft', config: Partial<ReplicaConfig> = {}, protocol = 6) {
    const committee = testCommittee(4, { engine, protocol });
    super(4, { committee, observers: 1, config: { quietAfterMs: QUIET_AFTER_MS, ...config } });
    this.filter = (from, to, message) => {
      if (message.kind === 'status') this.statuses.add(message);
      return this.passes(from, to, message);
    };
    this.decide('first');
    this.run(QUIET_AFTER_MS + 500);
  }

  /** The members that any STATUS has listed as unreachable. */
  get reported(): number[] {
    return [...new Set([...this.statuses].flatMap(({ unheard }) => unheard))];
  }

  heartbeatsIn(ms: number): number {
    const before = this.statuses.size;
    return this.run(ms).statuses.size - before;
  }

  msUntil(condition: () => boolean): number {
    const start = this.now;
    while (!condition()) if (this.run(1).now - start > 10_000) throw new Error('the condition is false after 10 s');
    return this.now - start;
  }

  /** Returns the time until the member has executed the request. */
  decide(name: string, member = 1): number {
    this.submit(member, envelopeOf(name));
    return this.run(1).msUntil(() => this.node(member).replica.state().poolEnvelopes === 0);
  }
}

const announcing = (message: Signed): Signed =>
  message.kind === 'status' ? { ...message, quietIntervalMs: QUIET_INTERVAL_MS } : message;

describe.each(['pbft', 'hotstuff'] as const)(
  'a %s cluster that has slowed its heartbeats because it is idle',
  (engine) => {
    const neverQuiet = (): IdleSwarm => new IdleSwarm(engine, { quietAfterMs: Infinity });

    it.each([1, 80])(
      'temporarily returns to normal heartbeats when a request arrives, without reporting any member as unreachable (network delay: %i ms)',
      (delayMs) => {
        const swarm = new IdleSwarm(engine);
        swarm.delay = () => delayMs;
        expect(swarm.heartbeatsIn(2_000)).toBe(8);
        swarm.decide('A');
        expect(swarm.run(300).heartbeatsIn(500)).toBe(20);
        expect(swarm.run(1_500).heartbeatsIn(2_000)).toBe(8);
        expect(swarm.reported).toHaveLength(0);
        expect(new Set(swarm.executed()).size).toBe(1);
      },
    );

    it('decides the next request as fast as with normal heartbeats', () => {
      expect(new IdleSwarm(engine).run(600).decide('A')).toBe(neverQuiet().decide('A'));
    });

    it('replaces a crashed leader as fast as with normal heartbeats', () => {
      const replace = (swarm: IdleSwarm): number => {
        const { leader } = swarm.node(0).replica.state();
        swarm.crash(leader);
        return swarm.decide('A', (leader + 1) % 4);
      };
      expect(replace(new IdleSwarm(engine))).toBeLessThanOrEqual(replace(neverQuiet()));
    });

    it("detects a member's crash, and returns to slow heartbeats once that member has restarted and caught up", () => {
      const swarm = new IdleSwarm(engine);
      swarm.crash(3);
      expect(swarm.msUntil(() => swarm.reported.length > 0)).toBeLessThanOrEqual(2_100);
      swarm.decide('A');
      swarm.run(2_000).restart(3);
      expect(swarm.msUntil(() => new Set(swarm.executed()).size === 1)).toBeLessThan(400);
      expect(swarm.run(2_000).heartbeatsIn(1_000)).toBe(4);
      expect(swarm.reported).toEqual([3]);
    });

    it('lets a member catch up after it missed all messages about one decision', () => {
      const swarm = new IdleSwarm(engine);
      swarm.passes = (_, to) => to !== 3;
      swarm.decide('A');
      swarm.passes = () => true;
      expect(swarm.msUntil(() => new Set(swarm.executed()).size === 1)).toBeLessThan(400);
    });
  },
);

describe('the slow-heartbeat mode for idle clusters', () => {
  it.each([
    ['before a migration', {}, 5, 40],
    ['with a fixed idle interval', { statusIntervalMs: 250, idleStatusIntervalMs: 500 }, 6, 8],
  ])('is not used %s', (_, config, protocol, perSecond) => {
    const swarm = new IdleSwarm('pbft', config, protocol);
    expect(swarm.heartbeatsIn(1_000)).toBe(perSecond);
    expect([...swarm.statuses].filter((status) => 'quietIntervalMs' in status)).toHaveLength(0);
  });

  it('ends as soon as a restarted member sends its first heartbeat', () => {
    const swarm = new IdleSwarm();
    swarm.crash(3);
    swarm.restart(3);
    expect(swarm.msUntil(() => swarm.node(3).replica.state().peers.length === 3)).toBeLessThan(10);
  });

  it('tolerates a few lost heartbeats without any member being reported as unreachable', () => {
    const swarm = new IdleSwarm();
    let sent = 0;
    swarm.passes = (from, to) => from !== 3 || to !== 0 || ++sent > 3;
    expect(swarm.run(4_000).reported).toHaveLength(0);
    expect(swarm.heartbeatsIn(1_000)).toBe(4);
  });

  it("does not delay detecting a member's crash if that member alone announced the mode while the cluster was busy", () => {
    const swarm = new IdleSwarm('pbft', { quietAfterMs: 3_000 });
    swarm.rewrite = (from, _, message) => (from === 3 ? announcing(message) : message);
    swarm.decide('A');
    swarm.run(300).crash(3);
    expect(swarm.msUntil(() => swarm.reported.includes(3))).toBeLessThanOrEqual(1_100);
  });

  it('does not cause a disconnected member to request a view change', () => {
    const swarm = new IdleSwarm();
    swarm.passes = (from, to) => from !== 3 && to !== 3;
    swarm.submit(3, envelopeOf('cut off'));
    expect(swarm.run(2_000).views()[3]).toBe('0/0');
  });

  it('does not make a non-voting node consider members unreachable', () => {
    const swarm = new IdleSwarm();
    const { peers } = swarm.node(4).replica.state();
    expect(peers.filter(({ silentFrom = 0 }) => silentFrom > swarm.now).map(({ member }) => member)).toEqual(MEMBERS);
  });
});
