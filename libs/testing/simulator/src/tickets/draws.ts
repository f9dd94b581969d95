import { faultsTolerated, PROTOCOL_VERSION, type EngineName } from '@concordat/protocol';
import type { Approver, PolicyTerms } from '@concordat/shared-state';
import type { Random } from '../random';
import {
  STRATEGIES_OF,
  type Fault,
  type Liar,
  type OptionsDraw,
  type ScheduleOptions,
  type Strategy,
} from '../schedules/schedule';

/** The kinds of ticket. Each has a policy of the same name. */
export const KINDS = ['deploy', 'pay'] as const;
export const BUDGET = 'money';

/**
 * The checkpoint interval and window for HotStuff. They are larger than for PBFT, because HotStuff uses three sequences
 * where PBFT uses one.
 */
const HOTSTUFF_CHECKPOINTS = { checkpointInterval: 8, windowSize: 16 };

/** The client ids for each role. */
export interface Roles {
  readonly requesters: readonly string[];
  /** The first approver is also a requester. */
  readonly approvers: readonly string[];
  readonly executors: readonly string[];
  readonly operator: string;
}

/** Draws the options of a schedule with tickets. */
export const ticketOptions: OptionsDraw = (random, asked, drawPlain) => {
  const drawn = drawPlain({ ...ticketBasis(random, asked), ...asked });
  return { ...drawn, ...ticketHardships(random, drawn) };
};

/** Returns the base options for a schedule with tickets. Such a schedule always has f Byzantine members. */
export function ticketBasis(random: Random, asked: Partial<ScheduleOptions>): Partial<ScheduleOptions> {
  const size = random.chance(0.94) ? 4 : random.pick([5, 7]);
  const { engine = 'pbft', members = size, f = faultsTolerated(members) } = asked;
  return {
    protocol: PROTOCOL_VERSION,
    profile: random.pick(['standard', 'standard', 'standard', 'epochs']),
    members,
    f,
    liars: liarsOf(random, engine, members, f),
    durationMs: random.between(400, 700),
    ballots: { questions: 0, voters: 0, openMs: 0 },
  };
}

/**
 * Chooses the Byzantine members, all of which send false ticket requests. The strategy `bad-supplier` is chosen more
 * often, because such a member takes part in ordering normally, so its false requests reach the log.
 */
function liarsOf(random: Random, engine: EngineName, members: number, f: number): Liar[] {
  const chosen = random.shuffled(Array.from({ length: members }, (_, index) => index)).slice(0, f);
  return chosen.map((member) => ({
    member,
    strategy: random.chance(0.4) ? 'bad-supplier' : random.pick<Strategy>(STRATEGIES_OF[engine]),
  }));
}

/**
 * Adjusts a schedule for tickets. In half of the schedules, adds a crash that keeps one member down long enough to need
 * a snapshot. Also uses larger batches and fewer heartbeats, to keep the simulation fast.
 */
export function ticketHardships(random: Random, drawn: ScheduleOptions): Partial<ScheduleOptions> {
  const { members, durationMs, replica, membership, network, disk, workload } = drawn;
  const [atMs, downMs] = [random.below(durationMs >> 1), random.between(300, 600)];
  const away: Fault = { kind: 'crash', atMs, member: random.below(members), point: 'now', downMs };
  // Limit the clock skew. A ticket lives for only about half a second of log time, so with more skew every ticket would
  // expire before it could start.
  const clockSkewMs = Math.min(drawn.clockSkewMs, 100);
  return {
    // Drop the faults scheduled after the fault phase. The `epochs` profile generates them for a longer run.
    faults: [...drawn.faults.filter((fault) => fault.atMs < durationMs), ...(random.chance(0.5) ? [away] : [])],
    ...(drawn.engine === 'hotstuff' && HOTSTUFF_CHECKPOINTS),
    drainMs: Math.max(drawn.drainMs, 2),
    clockSkewMs,
    logTimeBoundMs: Math.min(drawn.logTimeBoundMs, 2 * clockSkewMs + 300),
    replica: { ...replica, snapshotGap: 4, batchSize: 40, eagerDepth: 1, statusIntervalMs: 200 },
    membership: { ...membership, retain: random.pick([0, 2]) },
    workload: { ...workload, envelopes: 0 },
    // Reduce the network and disk faults. With the worst settings, the swarm would decide too few requests within a
    // ticket's lifetime.
    network: {
      ...network,
      latencyMaxMs: Math.min(network.latencyMaxMs, 5),
      lossRate: network.lossRate / 5,
      repeatRate: network.repeatRate / 5,
      slowRate: network.slowRate / 5,
    },
    disk: { ...disk, syncMaxMs: Math.min(disk.syncMaxMs, 2) },
  };
}

/**
 * Generates a random policy for a kind of ticket. All approvers except the first two share one tag, and the policy may
 * cap the weight of the approvers with that tag.
 */
export function policyOf(random: Random, kind: string, roles: Roles): PolicyTerms {
  const isCapped = random.chance(0.25);
  const approvers = roles.approvers.map((id, at): Approver => ({
    id,
    weight: random.pick([1, 1, 2]),
    ...(at > 1 && { tags: { operator: 'one' } }),
  }));
  return {
    name: kind,
    kinds: [kind],
    requesters: roles.requesters,
    approvers: random.chance(0.3) ? approvers.slice(1) : approvers,
    caps: isCapped ? [{ tag: 'operator', percent: 40 }] : [],
    rule: random.pick([0, 0, 1, 2, 'majority', 'majority', 'two_thirds', 'unanimous'] as const),
    executors: random.chance(0.15) ? roles.executors.slice(1) : roles.executors,
    budget: kind === 'pay' || random.chance(0.3) ? BUDGET : null,
    exclusive: random.chance(kind === 'deploy' ? 0.9 : 0.2),
    life_ms: random.between(600, 700),
    settle_ms: random.between(500, 550),
    receipt_ms: 500,
    halt_after: random.pick([0, 0, 0, 1, 2]),
  };
}
