import { STALLINGS, type Liar, type ScheduleOptions, type Stalling } from '../schedules/schedule';
import { late, lost } from '../testing/scene';
import { shareKept, STEADY, SteadyLoad } from '../testing/steady-load';

const clientsAt = (count: number, ...members: number[]) => members.flatMap((at) => Array<number>(count).fill(at));
const stalls = (stalling: Stalling, member = 0): Liar => ({ member, strategy: 'slow-leader', stalling });

// long-terms.full.spec.ts covers HotStuff.
describe('with PBFT', () => {
  describe('honest clients keep 0.7 of their throughput and wait at most 2 s', () => {
    it.each(STALLINGS)('if a leader stalls (%s) and all clients use one member', (stalling) => {
      expect(shareKept({ liars: [stalls(stalling)] }, clientsAt(12, 3))).toBeGreaterThan(0.7);
    });

    it('if two of seven members stall', () => {
      const liars = [stalls('long-pauses'), stalls('trickle', 1)];
      expect(shareKept({ members: 7, f: 2, liars }, [2, 3, 4, 5])).toBeGreaterThan(0.7);
    });

    it('if a leader withholds its votes and sends its proposals late to one member', () => {
      const attack = ({ cluster }: SteadyLoad) => {
        cluster.network.impose(lost({ from: [0], kinds: ['commit'] }));
        cluster.network.impose(late(100, { from: [0], to: [3], kinds: ['prePrepare'] }));
      };
      expect(shareKept({}, [1, 2, 3], attack)).toBeGreaterThan(0.7);
    });
  });

  describe('no member leaves the view of an honest leader during its term', () => {
    const distant = { ...STEADY.network, latencyMinMs: 70, latencyMaxMs: 80 };

    it.each<[string, Partial<ScheduleOptions>, number[]]>([
      [
        'with a backlog of many batches',
        { replica: { ...STEADY.replica, batchSize: 4, pipelineDepth: 2 } },
        clientsAt(60, 0, 1, 2),
      ],
      ['if all members are far apart', { network: distant, roundTripMs: 140 }, clientsAt(3, 1, 2, 3)],
      ['if all disks are slow', { disk: { ...STEADY.disk, syncMinMs: 5, syncMaxMs: 30 } }, [1, 2, 3]],
    ])('%s', (_, options, clients) => {
      const load = new SteadyLoad({ ...options }, clients);
      expect(load.run(4_900)).toBeGreaterThan(30);
      expect(load.viewsLeft).toBe(0);
    });

    it('if only the leader is distant', () => {
      const load = new SteadyLoad({ distancesMs: [86] }, [1, 2, 3]);
      for (const link of [{ from: [0] }, { to: [0] }]) load.cluster.network.impose(late(40, link));
      expect(load.run(4_900)).toBeGreaterThan(30);
      expect(load.viewsLeft).toBe(0);
    });
  });
});

it('a PBFT member that finds the leader slow alone does not lose its vote', () => {
  const load = new SteadyLoad({}, [3]);
  load.cluster.network.impose(late(150, { from: [3], to: [0], kinds: ['requests'] }));
  load.run(4_900);
  expect(load.viewsLeft).toBe(0);
  load.run(300);
  expect(load.viewsLeft).toBe(4);
});
