import { DEFAULT_REPLICA_CONFIG } from '@concordat/consensus';
import { ballotsModule } from '@concordat/modules';
import { faultsTolerated, PROTOCOL_VERSION, type EngineName } from '@concordat/protocol';
import { workloadOptions } from '../workloads/draws';
import { ENTRY_BYTES } from '../world/disk';
import { faultsOf, type FaultShape } from './fault-draws';
import { Random } from '../random';
import { membershipOf } from './membership-draws';
import {
  STALLINGS,
  STRATEGIES_OF,
  type Fault,
  type Liar,
  type Profile,
  type ScheduleOptions,
  type Strategy,
} from './schedule';

/**
 * The base options for hand-written schedules: a swarm of four members, without faults, that runs PBFT without the fast
 * path.
 */
export const CALM: ScheduleOptions = {
  engine: 'pbft',
  protocol: 1,
  certificateForm: 'signature-list',
  profile: 'standard',
  members: 4,
  f: 1,
  checkpointInterval: 4,
  windowSize: 8,
  durationMs: 1000,
  settleMs: 60_000,
  logTimeBoundMs: 10_000,
  clockSkewMs: 0,
  drainMs: 0,
  host: {},
  network: { latencyMinMs: 1, latencyMaxMs: 5, lossRate: 0, repeatRate: 0, slowRate: 0, slowMs: 0 },
  disk: { syncMinMs: 0, syncMaxMs: 2, tornRate: 0, segmentRecordsMax: 40, unflushedMax: 1000 },
  workload: {
    clients: 3,
    envelopes: 0,
    requestsMax: 3,
    duplicateRate: 0,
    reuseRate: 0,
    shortDeadlineRate: 0,
    gatewayRate: 0,
  },
  membership: { observers: 0, weights: [], leaderElection: 'round-robin', retain: 0, changes: [] },
  ballots: { questions: 0, voters: 0, openMs: 0 },
  sharedState: false,
  tickets: false,
  operators: false,
  admittedClients: false,
  applications: false,
  clientFocus: 'general',
  unorderedReads: false,
  replica: {
    ...DEFAULT_REPLICA_CONFIG,
    phaseTimeoutMs: 150,
    viewChangeTimeoutMs: 200,
    viewChangeTimeoutMaxMs: 1600,
    statusIntervalMs: 100,
    // Longer than any schedule. `idle-heartbeats.full.spec.ts` runs schedules in which the swarm becomes quiet.
    quietAfterMs: 3_600_000,
    batchSize: 4,
    pipelineDepth: 4,
    eagerDepth: 2,
    poolEnvelopesMax: 200,
    poolBytesMax: 1 << 20,
  },
  liars: [],
  amnesiacs: [],
  tolerated: [],
  faults: [],
};

/** The ranges from which a profile draws its swarm size, duration, load and faults. */
interface Shape {
  readonly members: readonly number[];
  readonly durationMs: readonly [number, number];
  readonly envelopes: readonly [number, number];
  readonly faults: FaultShape;
}

/**
 * The schedule profiles to choose from at random: 60 % quick, 30 % standard and 10 % harsh. Membership changes are
 * added to some of the standard and harsh schedules afterwards.
 */
const PROFILES: readonly Exclude<Profile, 'epochs'>[] = [
  ...new Array<'quick' | 'standard' | 'harsh'>(6).fill('quick'),
  ...new Array<'quick' | 'standard' | 'harsh'>(3).fill('standard'),
  ...new Array<'quick' | 'standard' | 'harsh'>(1).fill('harsh'),
];

/** The percentage of standard and harsh schedules that have membership changes. */
const CHANGING_PERCENT = 25;

/** The percentage of schedules that use aggregate certificates. */
const AGGREGATED_PERCENT: Readonly<Record<EngineName, number>> = { pbft: 10, hotstuff: 25 };

/** The percentage of schedules that use protocol 1. The others use the newest protocol. */
const OLDER_PERCENT = 20;

/** The percentage of schedules that have ballots. */
const ASKING_PERCENT = 5;

const SHAPES: Readonly<Record<Exclude<Profile, 'epochs'>, Shape>> = {
  quick: {
    members: [4],
    durationMs: [100, 350],
    envelopes: [4, 11],
    faults: { crashes: 2, powerLoss: 0.1, cuts: 1, holes: 2, pauses: 1, clogs: 1, diskErrors: 1, clocks: 1 },
  },
  standard: {
    members: [4, 4, 4, 4, 4, 4, 5, 7],
    durationMs: [150, 700],
    envelopes: [5, 17],
    faults: { crashes: 5, powerLoss: 0.2, cuts: 3, holes: 4, pauses: 2, clogs: 1, diskErrors: 1, clocks: 1 },
  },
  harsh: {
    members: [4, 4, 4, 5, 6, 7],
    durationMs: [400, 900],
    envelopes: [8, 24],
    faults: { crashes: 8, powerLoss: 0.5, cuts: 4, holes: 6, pauses: 4, clogs: 3, diskErrors: 3, clocks: 2 },
  },
};

/** Derives all options of a run from its seed, except those in `overrides`. The engine is never chosen at random. */
export function optionsOf(seed: number, overrides: Partial<ScheduleOptions> = {}): ScheduleOptions {
  const options = workloadOptions(seed, overrides, (given) => drawnOptions(seed, given));
  const random = new Random(seed ^ 0x57a11).fork();
  const withStalling = (liar: Liar): Liar =>
    liar.strategy === 'slow-leader' && random.chance(0.75) ? { ...liar, stalling: random.pick(STALLINGS) } : liar;
  return { ...options, liars: overrides.liars ?? options.liars.map(withStalling) };
}

function drawnOptions(seed: number, overrides: Partial<ScheduleOptions>): ScheduleOptions {
  const random = new Random(seed).fork();
  // Use a separate random stream for membership changes, so that all other options are the same with and without those
  // changes.
  const apart = new Random(seed ^ 0x0e90c).fork();
  const drawn = overrides.profile ?? random.pick(PROFILES);
  const changes =
    drawn === 'epochs' || (overrides.profile === undefined && drawn !== 'quick' && apart.below(100) < CHANGING_PERCENT);
  const fixed = fixedMembershipOptions(
    random,
    drawn === 'epochs' ? apart.pick(['standard', 'harsh']) : drawn,
    overrides,
  );
  const aggregated = new Random(seed ^ 0xb15).fork().below(100) < AGGREGATED_PERCENT[fixed.engine];
  const certificateForm = overrides.certificateForm ?? (aggregated ? 'bls-aggregate' : 'signature-list');
  const runsBallots = overrides.modules?.includes(ballotsModule) ?? true;
  const ballots = overrides.ballots ?? (runsBallots ? ballotsOf(new Random(seed ^ 0xba110).fork()) : CALM.ballots);
  const isOlder = new Random(seed ^ 0xfa57).fork().below(100) < OLDER_PERCENT;
  const further = { protocol: overrides.protocol ?? (isOlder ? 1 : PROTOCOL_VERSION), certificateForm, ballots };
  return changes ? { ...fixed, ...further, ...changingOptions(apart, fixed), ...overrides } : { ...fixed, ...further };
}

const ballotsOf = (random: Random): ScheduleOptions['ballots'] =>
  random.below(100) < ASKING_PERCENT
    ? { questions: random.between(1, 3), voters: random.between(1, 4), openMs: random.pick([100, 200, 400]) }
    : CALM.ballots;

/**
 * Returns the options that add membership changes to a schedule, with several epochs, checkpoints and state transfers.
 */
function changingOptions(random: Random, fixed: ScheduleOptions): Partial<ScheduleOptions> {
  const durationMs = fixed.durationMs + 150;
  const { members, f, liars, faults } = fixed;
  const allCorrect = liars.length === 0 && faults.every(({ kind }) => kind !== 'bit-flip');
  const { membership, crashes } = membershipOf(random, { members, f, durationMs, liars, allCorrect });
  const checkpointInterval = random.pick([2, 4]);
  return {
    profile: 'epochs',
    durationMs,
    checkpointInterval,
    windowSize: checkpointInterval * random.pick([2, 2, 3]),
    membership,
    replica: { ...fixed.replica, snapshotGap: random.pick([4, 12, fixed.replica.snapshotGap]) },
    faults: [...faults.map((fault) => afterChanges(fault, random, durationMs)), ...crashes],
  };
}

/** Moves half of the bit flips to the second half of the run, when an epoch has probably ended. */
function afterChanges(fault: Fault, random: Random, durationMs: number): Fault {
  const moves = fault.kind === 'bit-flip' && random.chance(0.5);
  return moves ? { ...fault, atMs: random.between(durationMs >> 1, durationMs - 1) } : fault;
}

/** Generates the options of a schedule without membership changes. */
function fixedMembershipOptions(
  random: Random,
  profile: Exclude<Profile, 'epochs'>,
  overrides: Partial<ScheduleOptions>,
): ScheduleOptions {
  const shape = SHAPES[profile];
  const engine = overrides.engine ?? CALM.engine;
  const members = overrides.members ?? random.pick(shape.members);
  const tolerated = faultsTolerated(members);
  const f = overrides.f ?? (tolerated > 1 && random.chance(0.3) ? tolerated - 1 : tolerated);
  const durationMs = overrides.durationMs ?? random.between(...shape.durationMs);
  const checkpointInterval = random.pick([2, 4, 4, 8]);
  const lossy = random.chance(0.6);
  const liars = overrides.liars ?? liarsOf(random, engine, members, f);
  const clockSkewMs = random.pick([0, 20, 500]);
  return {
    ...CALM,
    profile,
    members,
    f,
    checkpointInterval,
    windowSize: checkpointInterval * random.pick([2, 2, 3]),
    durationMs,
    // The allowed deviation of log time must exceed the skew between correct members' clocks. Otherwise the members
    // could reject every proposal, and the swarm would make no progress.
    logTimeBoundMs: random.pick([10_000, 2 * clockSkewMs + 60]),
    clockSkewMs,
    drainMs: random.pick([0, 1, 2, 4]),
    network: {
      latencyMinMs: random.pick([0, 1, 3]),
      latencyMaxMs: random.between(4, 15),
      lossRate: lossy ? random.pick([0.01, 0.05, 0.2]) : 0,
      repeatRate: random.pick([0, 0.05, 0.2]),
      slowRate: random.pick([0, 0.02, 0.1]),
      slowMs: random.between(20, 400),
    },
    disk: {
      syncMinMs: 0,
      syncMaxMs: random.pick([0, 1, 4, 20]),
      tornRate: random.pick([0, 0.5, 1]),
      segmentRecordsMax: random.pick([10, 40, 200]),
      unflushedMax: random.pick([2, 1000, 1000, 1000]),
    },
    // Some of these limits are deliberately low, so that the host ends its event-loop turns early and has to wait for
    // its disk.
    host: {
      groupCommit: random.pick(['async', 'async', 'async', 'sync']),
      eventsPerTurnMax: random.pick([16, 256, 256]),
      outboxEffectsMax: random.pick([24, 16_384, 16_384, 16_384]),
      unsyncedBytesMax: random.pick([8, 10_000, 10_000, 10_000]) * ENTRY_BYTES,
      supplyPerMemberBytesMax: random.pick([1000, 1 << 19]),
    },
    workload: {
      clients: random.between(1, 4),
      envelopes: random.between(...shape.envelopes),
      requestsMax: random.pick([1, 3]),
      duplicateRate: random.pick([0, 0.3]),
      reuseRate: random.pick([0, 0.1]),
      shortDeadlineRate: random.pick([0, 0.2]),
      gatewayRate: random.pick([0, 0.4]),
    },
    replica: {
      ...CALM.replica,
      phaseTimeoutMs: random.pick([50, 100, 150]),
      viewChangeTimeoutMs: random.pick([60, 120, 200]),
      statusIntervalMs: random.pick([50, 100]),
      batchSize: random.pick([1, 4, 20]),
      pipelineDepth: random.pick([1, 3, 8]),
    },
    liars,
    faults: faultsOf(random, shape.faults, { engine, members, durationMs, mayFlip: liars.length < f, liars }),
    ...overrides,
  };
}

function liarsOf(random: Random, engine: EngineName, members: number, f: number): Liar[] {
  const count = random.between(0, f);
  const all = Array.from({ length: members }, (_, index) => index);
  return random
    .shuffled(all)
    .slice(0, count)
    .map((member) => ({ member, strategy: random.pick<Strategy>(STRATEGIES_OF[engine]) }));
}
