import type { OperatorChange, StateOperation, StateView } from '@concordat/shared-state';
import type { Random } from '../random';
import type { Cluster } from '../world/cluster';
import type { ClientKeys, Identity } from './client-keys';
import type { Sender } from './sender';

/** What the parties, clients and operators of this workload share in one round. */
export interface Stage {
  readonly cluster: Cluster;
  readonly random: Random;
  readonly keys: ClientKeys;
  readonly sender: Sender;
  /** The keys that parties may admit. */
  readonly agents: readonly Identity[];
  /** The two nodes that admit clients. There are few, so that clients compete for a share. The first may leave. */
  readonly parties: readonly [number, number];
  /** The newest state of a running correct node. */
  readonly view: StateView;
  readonly isMixed: boolean;
  /** Submits changes with operator rights. Returns the requests that it has sent. */
  readonly govern: (changes: readonly OperatorChange[]) => StateOperation[];
}

/** Steps that take several rounds. `yield` waits for the next round, and returns its stage. */
export type Script<Result = void> = Generator<undefined, Result, Stage>;

/** Draws limits that a few requests reach. Each resource is limited with the probability `rate`. */
export function smallLimits(random: Random, scale: number, rate: number): Record<string, number> {
  const highest = { bytes: 1500, keys: 3, leases: 2, tickets: 1, records: 4 };
  return Object.fromEntries(
    Object.entries(highest)
      .filter(() => random.chance(rate))
      .map(([resource, max]) => [resource, random.between(1, max * scale)]),
  );
}
