import type { Liar } from '../schedules/schedule';
import { lost } from '../testing/scene';
import { shareKept, STEADY, SteadyLoad } from '../testing/steady-load';

// slow-leaders.full.spec.ts has the other attacks.
describe.each(['pbft', 'hotstuff'] as const)('the pace of leaders (%s)', (engine) => {
  it(`with ${engine}, honest clients keep 0.7 of their throughput if a slow leader uses extended timeouts`, () => {
    const liars: Liar[] = [{ member: 0, strategy: 'slow-leader' }];
    expect(shareKept({ engine, liars, extendsTimeouts: true }, [1, 2, 3])).toBeGreaterThan(0.7);
  });

  it(`with ${engine}, an honest leader does not let one member's backlog delay the clients of the others`, () => {
    const load = new SteadyLoad({ engine, replica: { ...STEADY.replica, batchSize: 8, pipelineDepth: 1 } }, [1, 2]);
    const alone = load.run(1_000);
    for (let count = 0; count < 1_000; count++) load.submit(3);
    expect(load.run(1_000) / alone).toBeGreaterThan(0.7);
    expect(load.viewsLeft).toBe(0);
  });
});

it('a PBFT leader is replaced after its term if it lets a member with clients fall behind', () => {
  const load = new SteadyLoad({ replica: { ...STEADY.replica, pipelineDepth: 1 } }, [0, 3]);
  load.cluster.network.impose(lost({ from: [0], to: [3] }));
  load.run(5_500);
  expect(load.viewsLeft).toBe(4);
});
