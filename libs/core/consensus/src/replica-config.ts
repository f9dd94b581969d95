import type { EpochTable } from '@concordat/protocol';

/** The local settings of an engine. Safety must never depend on any of them. */
export interface ReplicaConfig {
  /** The time that a request may wait for execution before the member starts a view change. */
  readonly phaseTimeoutMs: number;
  /** The time to wait for NEW-VIEW once a quorum has requested the view. Doubles with each failed view. */
  readonly viewChangeTimeoutMs: number;
  /** True if `phaseTimeoutMs` applies as it is. Otherwise long round trips and load raise it (Spec §3.5). */
  readonly isPhaseTimeoutFixed?: boolean;
  /** True if `viewChangeTimeoutMs` applies as it is. Otherwise long round trips raise it. */
  readonly isViewChangeTimeoutFixed?: boolean;
  /**
   * The cap on the doubled timeouts (Spec §3.5). Liveness assumes that network delays eventually stay below this cap.
   */
  readonly viewChangeTimeoutMaxMs: number;
  /** The interval between STATUS broadcasts while work is in progress. */
  readonly statusIntervalMs: number;
  /**
   * The interval between STATUS broadcasts while the member is idle or making progress. At least `statusIntervalMs`,
   * which is also the default. Three intervals should be shorter than `phaseTimeoutMs`, so that a disconnected member
   * notices the silence before it starts a view change.
   */
  readonly idleStatusIntervalMs?: number;
  /**
   * The time without work after which the member announces the quiet interval (Spec §10.1). The member never announces
   * it if this is omitted, or if `idleStatusIntervalMs` is set.
   */
  readonly quietAfterMs?: number;
  /** The maximum number of requests in a batch. At most the member table's `batchRequestsMax`. */
  readonly batchSize: number;
  /** The maximum number of sequences that are proposed but not yet executed. */
  readonly pipelineDepth: number;
  /**
   * The number of unexecuted sequences that a leader may have in flight with batches of any size. Beyond this number,
   * it proposes only full batches.
   */
  readonly eagerDepth: number;
  /** Whether this member uses the fast path (Spec §3.7) in epochs that support it. */
  readonly fastPath: boolean;
  readonly poolEnvelopesMax: number;
  readonly poolBytesMax: number;
  /**
   * A member that lags by more than this many sequences catches up by state transfer instead of fetching each decision.
   */
  readonly snapshotGap: number;
}

/**
 * The minimum time without a message before a member is reported as unreachable. A shorter silence may only be a pause
 * on a busy machine.
 */
const SILENCE_MIN_MS = 1_000;
/** The number of heartbeats that may be lost before a member is reported as unreachable. */
const SILENT_INTERVALS_MAX = 10;

type Intervals = Pick<ReplicaConfig, 'statusIntervalMs' | 'idleStatusIntervalMs'>;

/** Returns the longest interval between two heartbeats of a member with these settings. */
export const heartbeatMaxMs = ({ statusIntervalMs, idleStatusIntervalMs = 0 }: Intervals): number =>
  Math.max(statusIntervalMs, idleStatusIntervalMs);

/**
 * Returns the milliseconds without a message after which a member is reported as unreachable, both in STATUS and to
 * users.
 */
export const silenceMaxMs = (config: Intervals): number =>
  Math.max(SILENCE_MIN_MS, SILENT_INTERVALS_MAX * heartbeatMaxMs(config));

/** The largest swarm in which the configured intervals and timeouts apply unchanged. */
const SMALL_SWARM_MEMBERS = 7;
/**
 * The maximum number of heartbeats per second that a member of a larger swarm receives. A swarm of seven has this rate
 * by default.
 */
const RECEIVED_PER_SECOND_MAX = 60;
/**
 * The minimum number of heartbeat intervals per progress timeout. Detecting a silent member takes three intervals, and
 * the fourth is a margin.
 */
const INTERVALS_PER_PHASE_TIMEOUT = 4;

/**
 * Scales the settings to the size of the swarm (Spec §3.5). Every member receives every heartbeat, so members of a
 * swarm larger than seven send heartbeats less often.
 *
 * A disconnected member must notice that it receives no heartbeats before it starts a view change. In PBFT, the
 * progress timeout is therefore raised to at least four heartbeat intervals. The heartbeat interval is never raised
 * above a quarter of the maximum timeout, so that four intervals still fit.
 */
export function pacedFor(
  { members, engine }: Pick<EpochTable, 'members' | 'engine'>,
  config: ReplicaConfig,
): ReplicaConfig {
  if (members.length <= SMALL_SWARM_MEMBERS) return config;
  const { statusIntervalMs, phaseTimeoutMs, viewChangeTimeoutMaxMs } = config;
  const leastMs = Math.min(
    Math.ceil((1000 * (members.length - 1)) / RECEIVED_PER_SECOND_MAX),
    Math.floor(viewChangeTimeoutMaxMs / INTERVALS_PER_PHASE_TIMEOUT),
  );
  const paced = { ...config, statusIntervalMs: Math.max(statusIntervalMs, leastMs) };
  // HotStuff needs no longer timeout, because a member that times out alone misses only one vote. In PBFT, such a
  // member cannot vote until the others change views too.
  if (engine === 'hotstuff') return paced;
  return { ...paced, phaseTimeoutMs: Math.max(phaseTimeoutMs, INTERVALS_PER_PHASE_TIMEOUT * heartbeatMaxMs(paced)) };
}

/** The default of `quietAfterMs`. */
export const QUIET_AFTER_MS = 8_000;

/** The default settings of a member. See docs/operating/settings.md. */
export const DEFAULT_REPLICA_CONFIG: ReplicaConfig = {
  phaseTimeoutMs: 500,
  viewChangeTimeoutMs: 1000,
  viewChangeTimeoutMaxMs: 4000,
  statusIntervalMs: 100,
  quietAfterMs: QUIET_AFTER_MS,
  batchSize: 500,
  pipelineDepth: 8,
  eagerDepth: 1,
  fastPath: true,
  poolEnvelopesMax: 20_000,
  poolBytesMax: 32 * 1024 * 1024,
  snapshotGap: 5000,
};
