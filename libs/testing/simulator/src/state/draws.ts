import { PROTOCOL_VERSION, hadFeature } from '@concordat/protocol';
import type { Random } from '../random';
import type { Fault, Liar, OptionsDraw, ScheduleOptions } from '../schedules/schedule';

/** The shared-state workload of one schedule. */
export interface StateShape {
  readonly clients: number;
  readonly keys: readonly string[];
  readonly valueBytesMax: number;
  /**
   * Extra keys that are written once at the start. They are long, so that a few of them fill a branch page of the tree.
   */
  readonly ballast: readonly string[];
  readonly holders: number;
  readonly permits: number;
}

export function shapeOf(random: Random): StateShape {
  const isLarge = random.chance(0.4);
  const keys = (count: number, stem: string): string[] => Array.from({ length: count }, (_, at) => `${stem}${at}`);
  return {
    clients: random.between(3, 5),
    keys: keys(random.between(3, 5), 'k/'),
    valueBytesMax: isLarge ? 3000 : 0,
    ballast: keys(isLarge ? random.pick([16, 32]) : 0, 'b/'.padEnd(480, '-')),
    holders: random.between(2, 3),
    permits: random.pick([1, 1, 2]),
  };
}

/** The workload beside unordered reads. It is small, so that many reads find no concurrent write of their keys. */
export const SHAPE_WITH_READS: StateShape = {
  clients: 2,
  keys: ['k/0', 'k/1', 'k/2'],
  valueBytesMax: 0,
  ballast: [],
  holders: 1,
  permits: 1,
};

/** The workload of a mixed schedule. It is small, to keep the simulation fast, but two holders compete for the lock. */
export const MIXED_SHAPE: StateShape = { ...SHAPE_WITH_READS, holders: 2 };

/** Draws the options of a schedule with shared state. */
export const stateOptions: OptionsDraw = (random, asked, drawPlain) => {
  const drawn = drawPlain({ ...stateBasis(random), ...asked });
  return { ...drawn, ...stateHardships(random, drawn), ...keepAliveOptions(random, drawn) };
};

/** Lets most schedules use keep-alives, if their protocol has them. */
export const keepAliveOptions = (random: Random, { protocol }: ScheduleOptions): Partial<ScheduleOptions> =>
  hadFeature(protocol, 'keepAlives') ? { keepAlives: random.chance(0.75) } : {};

/** Returns the base options for a schedule with shared state. The run lasts longer than a lease. */
const stateBasis = (random: Random): Partial<ScheduleOptions> => ({
  protocol: PROTOCOL_VERSION,
  profile: random.pick(['standard', 'standard', 'harsh', 'epochs', 'epochs']),
  members: random.pick([4, 4, 4, 4, 4, 4, 4, 5, 7]),
  durationMs: random.between(800, 1300),
  ballots: { questions: 0, voters: 0, openMs: 0 },
});

/**
 * Adds faults that matter for shared state: a member that is down until it needs a snapshot, Byzantine members that
 * supply bad data, and clock jumps longer than a lease.
 */
function stateHardships(random: Random, drawn: ScheduleOptions): Partial<ScheduleOptions> {
  const { members, durationMs, replica, membership, network, disk } = drawn;
  const faults: Fault[] = [];
  if (random.chance(0.7)) {
    const [atMs, downMs] = [random.below(durationMs >> 1), random.between(300, 800)];
    faults.push({ kind: 'crash', atMs, member: random.below(members), point: 'now', downMs });
  }
  for (let jumps = random.between(0, 2); jumps > 0; jumps--) {
    const [atMs, byMs, forMs] = [random.below(durationMs), random.between(-2000, 2000), random.between(20, 300)];
    faults.push({ kind: 'clock', atMs, member: random.below(members), byMs, forMs });
  }
  return {
    faults: [...drawn.faults, ...faults],
    liars: drawn.liars.map((liar): Liar => (random.chance(0.4) ? { ...liar, strategy: 'bad-supplier' } : liar)),
    replica: { ...replica, snapshotGap: random.pick([4, 4, 12]), batchSize: Math.max(4, replica.batchSize) },
    membership: { ...membership, retain: random.pick([0, 2, 8]) },
    // Reduce the network and disk faults. With the worst settings, the swarm would decide too few requests within the
    // lifetime of one lease.
    network: {
      ...network,
      latencyMaxMs: Math.min(network.latencyMaxMs, 6),
      lossRate: network.lossRate / 5,
      slowRate: network.slowRate / 5,
    },
    disk: { ...disk, syncMaxMs: Math.min(disk.syncMaxMs, 4) },
  };
}
