import { envelopeOf, testCommittee } from '@concordat/consensus/testing';
import { Cluster } from './cluster';

const HOUR_MS = 3_600_000;

describe.each(['pbft', 'hotstuff'] as const)(
  'a swarm of %s whose clocks were an hour ahead when it decided, and were set right',
  (engine) => {
    let swarm: Cluster;
    let requests = 0;
    /** Hands one in at member 1. */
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

    it('decides what has its deadline by log time, in batches by the clock', () => {
      const before = logTime();
      expect(before).toBeGreaterThan(HOUR_MS);
      submit(before + 10_000);
      swarm.run(1_000);
      expect(decided()).toEqual([2, 2, 2, 2]);
      expect(logTime()).toBe(before);
      expect(swarm.node(0).blocks.findLast(({ batch }) => batch !== undefined)?.batch?.time).toBeLessThan(10_000);
    });

    it('refuses a deadline that log time has passed, and speaks of clocks', () => {
      submit(swarm.now + 10_000);
      swarm.run(1);
      const refused = swarm.node(1).effects.findLast((effect) => effect.kind === 'refused');
      expect(refused?.rejection).toMatchObject({
        code: 'deadline_out_of_bounds',
        reason: expect.stringMatching(/ ms ago\b.*clocks? is wrong/) as string,
      });
    });

    it('brings a member back that was cut off meanwhile', () => {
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
