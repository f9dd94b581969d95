import type { EpochTable } from '@concordat/protocol';

/** Local settings of an engine. None of them may matter for safety. */
export interface ReplicaConfig {
  /** Longest wait of a known request without its execution before VIEW-CHANGE. */
  readonly phaseTimeoutMs: number;
  /** Longest wait for NEW-VIEW once a quorum asked; doubles with each failed view. */
  readonly viewChangeTimeoutMs: number;
  /** Cap of the doubling: a written assumption about the network (Spec §3). */
  readonly viewChangeTimeoutMaxMs: number;
  /** Between two STATUS broadcasts while something is under way. */
  readonly statusIntervalMs: number;
  /**
   * Between two of them while nothing is, or while the member moves on; at least `statusIntervalMs`. Absent: no difference is
   * made. Three of them should be less than `phaseTimeoutMs`, so that whoever hears nobody is not the one to leave a view.
   */
  readonly idleStatusIntervalMs?: number;
  /** Requests in one batch; at most the table's batchRequestsMax. */
  readonly batchSize: number;
  /** Proposed and not yet executed sequences. */
  readonly pipelineDepth: number;
  /** Of these, how many a leader opens however little there is to order; further ones for full batches only. */
  readonly eagerDepth: number;
  /** Whether this member waits for the PREPAREs of all, and decides by them, in epochs that have the fast path. */
  readonly fastPath: boolean;
  readonly poolEnvelopesMax: number;
  readonly poolBytesMax: number;
  /** More decisions than this behind, a member fetches a whole state instead. */
  readonly snapshotGap: number;
}

/** Silence under which a member never counts as out of reach: a busy machine pauses too. */
const SILENCE_MIN_MS = 1_000;
/** Heartbeats that may be lost before a member counts as out of reach. */
const SILENT_INTERVALS_MAX = 10;

type Intervals = Pick<ReplicaConfig, 'statusIntervalMs' | 'idleStatusIntervalMs'>;

/** Longest time between two heartbeats of a member with these settings. */
export const heartbeatMaxMs = ({ statusIntervalMs, idleStatusIntervalMs = 0 }: Intervals): number =>
  Math.max(statusIntervalMs, idleStatusIntervalMs);

/** Silence after which a member counts as out of reach: what STATUS says of others, and what people are shown. */
export const silenceMaxMs = (config: Intervals): number =>
  Math.max(SILENCE_MIN_MS, SILENT_INTERVALS_MAX * heartbeatMaxMs(config));

/** Members up to which heartbeats come as often as the settings say, and all waits are as they say. */
const SMALL_SWARM_MEMBERS = 7;
/** Heartbeats of others that a member of a larger swarm gets in a second, at most: as many as in a small one by default. */
const HEARD_PER_SECOND_MAX = 60;
/** Heartbeats within a leader's time for a request: three that are missed are silence, and one is to spare. */
const INTERVALS_PER_PHASE_TIMEOUT = 4;

/**
 * Settings as a member of that table runs with them. All members hear all, so in a swarm of more than seven each speaks more
 * rarely; what is measured in heartbeats follows by itself. With PBFT a leader has at least four of them for a request, so that
 * whoever hears nobody is not the one to leave a view: for that reason none is longer than a quarter of the longest wait.
 */
export function pacedFor(
  { members, engine }: Pick<EpochTable, 'members' | 'engine'>,
  config: ReplicaConfig,
): ReplicaConfig {
  if (members.length <= SMALL_SWARM_MEMBERS) return config;
  const { statusIntervalMs, phaseTimeoutMs, viewChangeTimeoutMaxMs } = config;
  const leastMs = Math.min(
    Math.ceil((1000 * (members.length - 1)) / HEARD_PER_SECOND_MAX),
    Math.floor(viewChangeTimeoutMaxMs / INTERVALS_PER_PHASE_TIMEOUT),
  );
  const paced = { ...config, statusIntervalMs: Math.max(statusIntervalMs, leastMs) };
  // A view of HotStuff that is given up alone costs its member one vote, not all until the others follow.
  if (engine === 'hotstuff') return paced;
  return { ...paced, phaseTimeoutMs: Math.max(phaseTimeoutMs, INTERVALS_PER_PHASE_TIMEOUT * heartbeatMaxMs(paced)) };
}

/** Defaults of a member's settings: docs/operating/settings.md. */
export const DEFAULT_REPLICA_CONFIG: ReplicaConfig = {
  phaseTimeoutMs: 500,
  viewChangeTimeoutMs: 1000,
  viewChangeTimeoutMaxMs: 4000,
  statusIntervalMs: 100,
  batchSize: 500,
  pipelineDepth: 8,
  eagerDepth: 1,
  fastPath: true,
  poolEnvelopesMax: 20_000,
  poolBytesMax: 32 * 1024 * 1024,
  snapshotGap: 5000,
};
