import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import { Cluster } from './cluster';

const HOUR_MS = 3_600_000;

describe.each(['pbft', 'hotstuff'] as const)(
  'a %s cluster whose clocks were set back an hour behind its highest decided timestamp',
  (engine) => {
    let swarm: Cluster;
    let requests = 0;
    /** Submits a request to member 1. */
    const submit = (expiresAt: number): void =>
      swarm.submit(1, envelopeOf(`client ${String(requests++)}`, { expiresAt }));
    const decided = (): number[] => swarm.nodes.map(({ replica }) => replica.state().totalDecided);
    const logTime = (): number => swarm.node(0).replica.state().logTime;

    beforeEach(() => {
      swarm = new Cluster(4, { committee: testCommittee(4, { engine }) });
      swarm.clocksAheadMs = HOUR_MS;
      swarm.run(300);
      submit(swarm.now + HOUR_MS + 10_000);
      swarm.run(500);
      expect(decided()).toEqual([1, 1, 1, 1]);
      swarm.clocksAheadMs = 0;
    });

    it('decides a request that expires after that timestamp, and stamps the new batch with the current clock time', () => {
      const before = logTime();
      expect(before).toBeGreaterThan(HOUR_MS);
      submit(before + 10_000);
      swarm.run(1_000);
      expect(decided()).toEqual([2, 2, 2, 2]);
      expect(logTime()).toBe(before);
      expect(swarm.node(0).blocks.findLast(({ batch }) => batch !== undefined)?.batch?.time).toBeLessThan(10_000);
    });

    it('rejects a request that expires before that timestamp, with a hint to check the clocks', () => {
      submit(swarm.now + 10_000);
      swarm.run(1);
      const refused = swarm.node(1).effects.findLast((effect) => effect.kind === 'refused');
      expect(refused?.rejection).toMatchObject({
        code: 'deadline_out_of_bounds',
        reason: expect.stringMatching(/ ms ago\b.*check the clocks/) as string,
      });
    });

    it('lets a member catch up after it reconnects', () => {
      swarm.filter = (from, to) => from !== 3 && to !== 3;
      for (let count = 0; count < 3; count++) {
        submit(logTime() + 10_000);
        swarm.run(500);
      }
      expect(decided()).toEqual([4, 4, 4, 1]);
      swarm.filter = () => true;
      swarm.run(2_000);
      expect(decided()).toEqual([4, 4, 4, 4]);
    });
  },
);

describe('a batch that two of four members voted for before a view change', () => {
  const logTimes = (swarm: Cluster): number[] => swarm.nodes.map(({ replica }) => replica.state().logTime);
  const decided = (swarm: Cluster): number[] => swarm.nodes.map(({ replica }) => replica.state().totalDecided);

  /**
   * Returns a swarm in which members 0 and 1 voted while their clocks were `aheadMs` ahead. Their clocks are then
   * corrected, and member 3 stays down.
   */
  function votedByTwo(aheadMs: number): Cluster {
    const swarm = new Cluster(4, { committee: testCommittee(4, { protocol: 2 }) });
    swarm.now = HOUR_MS;
    swarm.run(300);
    swarm.crash(3);
    swarm.filter = (_from, to, { kind, view }) => !(kind === 'prePrepare' && view === 0 && to === 2);
    swarm.clocksAheadMs = aheadMs;
    swarm.submit(0, envelopeOf('alice', { expiresAt: swarm.now + aheadMs + 10_000 }));
    swarm.run(10);
    swarm.clocksAheadMs = 0;
    return swarm;
  }

  it('gets no new vote if its timestamp is in the future, even from a restarted member', () => {
    const swarm = votedByTwo(HOUR_MS).run(700);
    expect(swarm.views()).toEqual(['1/1', '1/1', '1/1', 'down']);
    swarm.restart(2);
    swarm.run(2_000);
    expect(logTimes(swarm)).toEqual([0, 0, 0, 0]);
    swarm.restart(3);
    swarm.submit(2, envelopeOf('bob', { expiresAt: swarm.now + 30_000 }));
    swarm.run(8_000);
    expect(decided(swarm)).toEqual([1, 1, 1, 1]);
    expect(Math.max(...logTimes(swarm))).toBeLessThan(swarm.now);
  });

  it('stays undecided while its timestamp is far in the future, and is decided once the clocks reach that time', () => {
    const swarm = votedByTwo(HOUR_MS).run(10_000);
    expect(swarm.executed()).toEqual([0, 0, 0, 0]);
    swarm.clocksAheadMs = HOUR_MS;
    expect(decided(swarm.run(10_000))).toEqual([1, 1, 1, 0]);
  });

  it("is decided in the new view once a member that crashed just before voting restarts, provided the batch's timestamp is valid", () => {
    const swarm = votedByTwo(0);
    swarm.node(2).crashBefore = (effect) => effect.kind === 'vote' && effect.draft.kind === 'prepare';
    swarm.run(700);
    expect(swarm.views()).toEqual(['1/1', '1/1', 'down', 'down']);
    swarm.restart(2);
    expect(decided(swarm.run(200))).toEqual([1, 1, 1, 0]);
  });
});
