import type { EngineName, Priority } from '@concordat/protocol';
import type { AdversaryMaker } from '../adversaries/adversary';
import { colludingClient, endingTerms, floods } from '../testing/colluding-client';
import { late } from '../testing/scene';
import { STEADY, SteadyLoad } from '../testing/steady-load';

/** Small batches, so that the honest clients alone fill all of them. */
const replica = { ...STEADY.replica, batchSize: 8, pipelineDepth: 2 };
const CLIENTS = 60;
const ROTATION_MS = 20_250;

/** Returns the throughput beside a member that floods the others and is a slow leader, relative to that member down. */
function shareBesideFlood(engine: EngineName, members: number[], requestsEach: number, priority: Priority): number {
  const clients = Array.from({ length: CLIENTS }, (_, index) => members[index % members.length]!);
  const flood = floods(20, requestsEach, priority);
  const collusion = engine === 'pbft' ? endingTerms(flood) : flood;
  const strategy: AdversaryMaker = (tools) => collusion(tools, (...shape) => client(...shape));
  const attacked = new SteadyLoad({ engine, replica, liars: [{ member: 0, strategy }], waitMaxMs: Infinity }, clients);
  const client = colludingClient(attacked);
  attacked.cluster.network.impose(late(100, { from: [0], kinds: ['prePrepare', 'proposal'] }));
  const down = new SteadyLoad({ engine, replica }, clients);
  down.cluster.crash(0, 'for-good');
  down.run(1_500);
  return attacked.run(ROTATION_MS) / ROTATION_MS / (down.run(3_000) / 3_000);
}

// A flood looks like an honest member's load. It gets the quarter for the oldest envelopes, and an equal part of the rest.
describe.each<EngineName>(['pbft', 'hotstuff'])('with %s, clients that need all of each batch', (engine) => {
  describe.each<[string, number, Priority]>([
    ['full batches', replica.batchSize, 'normal'],
    ['urgent requests', 1, 'critical'],
  ])('beside a slow leader that also floods with %s', (_, requestsEach, priority) => {
    it.each([
      [0.45, [1, 2, 3]],
      [0.38, [3]],
    ])('keep %d of their throughput if they call the members %j', (share, members) => {
      expect(shareBesideFlood(engine, members, requestsEach, priority)).toBeGreaterThan(share);
    });
  });
});
