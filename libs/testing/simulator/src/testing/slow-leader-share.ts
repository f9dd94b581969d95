import type { ReplicaConfig } from '@concordat/consensus';
import type { EngineName } from '@concordat/protocol';
import type { AdversaryMaker } from '../adversaries/adversary';
import { colludingClient, endingTerms, type Collusion } from './colluding-client';
import { late, lost } from './scene';
import { STEADY, SteadyLoad } from './steady-load';

/** One term of each member. */
const ROTATION_MS = 20_250;
/** With these settings, a few dozen clients fill every batch. */
export const SMALL_BATCHES: ReplicaConfig = { ...STEADY.replica, batchSize: 8, pipelineDepth: 2 };

/** Also repeats each TIMEOUT in another member's term, so that one honest member's TIMEOUT ends that term. */
const joiningTimeouts =
  (strategy: Collusion): Collusion =>
  (tools, client) => ({
    ...strategy(tools, client),
    steer(event, leads) {
      if (event.kind !== 'message' || event.message.kind !== 'timeout' || leads()) return [event];
      return [event, { kind: 'giveUp', view: event.message.view, at: event.at, clock: event.clock }];
    },
  });

/** Returns the throughput beside a slow leader with this strategy, relative to that member down. */
export function shareBeside(
  collusion: Collusion,
  engine: EngineName,
  clients: number[],
  replica = STEADY.replica,
): number {
  const whole = engine === 'pbft' ? endingTerms(collusion) : joiningTimeouts(collusion);
  const strategy: AdversaryMaker = (tools) => whole(tools, (...shape) => client(...shape));
  const attacked = new SteadyLoad({ engine, replica, liars: [{ member: 0, strategy }], waitMaxMs: Infinity }, clients);
  const client = colludingClient(attacked);
  const { network } = attacked.cluster;
  network.impose(late(engine === 'pbft' ? 200 : 80, { from: [0], kinds: ['prePrepare', 'proposal'] }));
  // Its own SYNC-INFO would start the backups' next view early, and so end its term.
  network.impose(lost({ from: [0], kinds: ['syncInfo'] }));
  const down = new SteadyLoad({ engine, replica }, clients);
  down.cluster.crash(0, 'for-good');
  down.run(1_500);
  return attacked.run(ROTATION_MS) / ROTATION_MS / (down.run(3_000) / 3_000);
}
