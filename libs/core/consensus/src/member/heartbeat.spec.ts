import {
  ZERO_DIGEST,
  type Committee,
  type DraftOf,
  type EngineName,
  type Millis,
  type Sequence,
  type View,
} from '@concordat/protocol';
import { Driver } from '../testing/driver';
import { envelopeOf, testCommittee } from '../testing/fixtures';
import { type Effect } from '../replica';
import { DEFAULT_REPLICA_CONFIG, heartbeatMaxMs, pacedFor, silenceMaxMs, type ReplicaConfig } from '../replica-config';

const EDGE = { statusIntervalMs: 100, idleStatusIntervalMs: 500 };

const status = (executed = 0): DraftOf<'status'> => ({
  kind: 'status',
  view: 0 as View,
  sequence: executed as Sequence,
  promisedView: 0 as View,
  stableSequence: 0 as Sequence,
  oldestSequence: 1 as Sequence,
  headDigest: ZERO_DIGEST,
  slots: [],
  waiting: [],
  viewChangesHeld: [],
  unheard: [],
});

/** A member whose status timer runs on virtual time. */
class Beating {
  readonly member: Driver;
  /** The time at which the timer fires. */
  dueAt = Infinity;
  /** The times at which a STATUS was sent, in milliseconds after the start. */
  readonly spoke: number[] = [];
  ticks = 0;

  constructor(config: Partial<ReplicaConfig> = EDGE, self = 1, committee?: Committee) {
    this.member = new Driver(self, { config, ...(committee === undefined ? {} : { committee }) });
    const { replica } = this.member;
    const step = replica.step.bind(replica);
    replica.step = (event) => {
      const effects = step(event);
      this.hear(effects);
      return effects;
    };
    this.member.start();
  }

  get elapsed(): number {
    return this.member.now - 1000;
  }

  /** Advances the time to `ms` milliseconds after the start. */
  until(ms: number): this {
    while (this.dueAt <= 1000 + ms) {
      this.member.now = this.dueAt;
      this.dueAt = Infinity;
      this.ticks += 1;
      this.member.timer('status');
    }
    this.member.now = 1000 + ms;
    return this;
  }

  private hear(effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'startTimer' && effect.timer === 'status') this.dueAt = this.member.now + effect.delayMs;
      if (effect.kind === 'broadcast' && effect.draft.kind === 'status') this.spoke.push(this.elapsed);
    }
  }
}

describe("a member's heartbeats", () => {
  it('are sent at a constant interval if no separate interval is configured for idle periods', () => {
    const beating = new Beating({ statusIntervalMs: 100 }).until(500);
    expect(beating.spoke).toEqual([0, 200, 300, 400, 500]);
  });

  it.each([
    [[], [0, 200, 400, 500, 600]],
    [['passed over'], [0, 200, 300, 400, 500, 600]],
  ])('are sent less often while batches commit (pending requests: %j, sent at: %j ms)', (waiting, spoke) => {
    const beating = new Beating({ statusIntervalMs: 100 });
    for (const name of waiting) beating.member.submit(envelopeOf(name)).drained();
    for (const sequence of [1, 2, 3, 4]) {
      const name = `A${sequence}`;
      beating.member.prePrepare(name, { sequence });
      for (const sender of [0, 2, 3]) beating.member.commit(sender, name, { sequence });
      beating.until(100 * sequence);
    }
    expect(beating.until(600).spoke).toEqual(spoke);
  });

  it('are sent less often while the member is idle, if an interval for idle periods is configured', () => {
    const beating = new Beating().until(5_000);
    expect(beating.spoke.slice(0, 4)).toEqual([0, 500, 1000, 1500]);
    expect(beating.ticks).toBeLessThanOrEqual(11);
  });

  it('return from the slow idle rate to the normal rate when a client request is pending', () => {
    const beating = new Beating().until(1_030);
    beating.member.submit(envelopeOf('A'));
    beating.until(1_400);
    expect(beating.spoke.filter((at) => at > 1_000)).toEqual([1_130, 1_230, 1_330]);
  });

  it('return from the slow idle rate to the normal rate when a peer is further ahead in the log', () => {
    const beating = new Beating().until(1_030);
    beating.member.from(2, status(3));
    beating.until(1_400);
    expect(beating.spoke.filter((at) => at > 1_000)).toEqual([1_130, 1_230, 1_330]);
  });

  it.each([
    ['an undecided proposal', (member: Driver) => member.prePrepare('A')],
    ['a VIEW-CHANGE from another member', (member: Driver) => member.receive(member.viewChange(2, 1))],
    [
      'a view change that this member joins',
      (member: Driver) => member.receive(member.viewChange(2, 2)).receive(member.viewChange(3, 2)),
    ],
  ])('return from the slow idle rate to the normal rate on %s', (_, happen) => {
    const beating = new Beating().until(1_030);
    happen(beating.member);
    beating.until(1_300);
    expect(beating.spoke.filter((at) => at > 1_000)).toEqual([1_130, 1_230]);
  });

  it('are sent only at the slow rate configured for idle periods while the member keeps committing batches', () => {
    const beating = new Beating();
    for (let sequence = 1; sequence <= 8; sequence++) {
      const name = `batch ${String(sequence)}`;
      const at = { sequence };
      beating.member.prePrepare(name, at).prepare(2, name, at).prepare(3, name, at);
      beating.member.commit(0, name, at).commit(2, name, at);
      expect(beating.member.replica.state().executed).toBe(sequence);
      // Start the next sequence now, so that the member is never idle.
      if (sequence < 8) beating.member.prePrepare(`batch ${String(sequence + 1)}`, { sequence: sequence + 1 });
      beating.until(100 * sequence);
    }
    expect(beating.ticks).toBe(8);
    expect(beating.spoke).toEqual([0, 500]);
  });

  it('return to the slow idle rate once no batch is waiting to be decided', () => {
    const beating = new Beating();
    beating.member.prePrepare('A').prepare(2, 'A').prepare(3, 'A');
    beating.until(300);
    beating.member.commit(0, 'A').commit(2, 'A');
    beating.until(2_400);
    expect(beating.spoke.filter((at) => at <= 300)).toEqual([0, 200, 300]);
    const later = beating.spoke.filter((at) => at > 300);
    expect(later.length).toBeLessThanOrEqual(5);
  });

  it('continue when the wall clock is set back', () => {
    const beating = new Beating().until(1_000);
    const { spoke, member } = beating;
    const before = spoke.length;
    member.replica.step({ kind: 'timer', at: 2_500 as Millis, clock: 5 as Millis, timer: 'status' });
    expect(spoke.length).toBe(before + 1);
  });

  it('can be absent for ten times the longest configured heartbeat interval before peers consider the member unresponsive', () => {
    expect(heartbeatMaxMs(EDGE)).toBe(500);
    expect([silenceMaxMs(EDGE), silenceMaxMs({ statusIntervalMs: 100 })]).toEqual([5_000, 1_000]);
    expect(heartbeatMaxMs({ statusIntervalMs: 100, idleStatusIntervalMs: 50 })).toBe(100);
  });

  it('count as a sign of life even at the slow idle rate, so a timed-out peer may start a view change', () => {
    const config = { ...EDGE, phaseTimeoutMs: 2_000 };
    const { member } = new Beating(config).until(0);
    member.submitIgnored(envelopeOf('A'));
    for (const at of [500, 1_000, 1_500]) {
      member.now = 1000 + at;
      member.from(2, status()).from(3, status());
    }
    member.now = 3_001;
    member.takeEffects();
    member.timer('progress');
    expect(member.replica.state().promisedView).toBe(1);
    const alone = new Beating(config).member;
    alone.submitIgnored(envelopeOf('A'));
    alone.now = 3_001;
    alone.timer('progress');
    expect(alone.replica.state().promisedView).toBe(0);
  });

  it('do not slow down on an idle member by default', () => {
    expect(DEFAULT_REPLICA_CONFIG.idleStatusIntervalMs).toBeUndefined();
  });
});

describe('heartbeat intervals, which scale with the cluster size', () => {
  const inSwarmOf = (
    members: number,
    config: Partial<ReplicaConfig> = {},
    engine: EngineName = 'pbft',
  ): ReplicaConfig => pacedFor(testCommittee(members, { engine }).table, { ...DEFAULT_REPLICA_CONFIG, ...config });

  it.each([1, 4, 7])('are not lengthened in a small cluster (members: %i)', (members) => {
    const config = { ...DEFAULT_REPLICA_CONFIG, statusIntervalMs: 10, phaseTimeoutMs: 20 };
    expect(pacedFor(testCommittee(members).table, config)).toBe(config);
  });

  it.each([
    { members: 8, statusIntervalMs: 117, phaseTimeoutMs: 500, silence: 1_170 },
    { members: 16, statusIntervalMs: 250, phaseTimeoutMs: 1_000, silence: 2_500 },
    { members: 31, statusIntervalMs: 500, phaseTimeoutMs: 2_000, silence: 5_000 },
    { members: 100, statusIntervalMs: 1_000, phaseTimeoutMs: 4_000, silence: 10_000 },
  ])(
    'are longer in a cluster of $members members, as are the PBFT leader timeout and the timeout for unresponsive peers',
    ({ members, silence, ...expected }) => {
      const config = inSwarmOf(members);
      expect(config).toEqual({ ...DEFAULT_REPLICA_CONFIG, ...expected });
      expect(silenceMaxMs(config)).toBe(silence);
      expect(inSwarmOf(members, {}, 'hotstuff')).toEqual({ ...config, phaseTimeoutMs: 500 });
    },
  );

  it('are never shorter than configured', () => {
    const config = { statusIntervalMs: 250, idleStatusIntervalMs: 500, phaseTimeoutMs: 2_000 };
    expect(inSwarmOf(16, config)).toMatchObject(config);
    expect(heartbeatMaxMs(inSwarmOf(64, { ...config, viewChangeTimeoutMaxMs: 16_000 }))).toBe(1_050);
  });

  it('are lengthened to 500 ms in a cluster of 31 members with default settings', () => {
    const beating = new Beating({}, 1, testCommittee(31)).until(2_000);
    expect(beating.spoke).toEqual([0, 1000, 1500, 2000]);
  });
});
