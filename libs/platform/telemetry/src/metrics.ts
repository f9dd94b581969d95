import {
  BALLOT_STAGES,
  type BallotStage,
  type EngineName,
  ENGINES,
  MESSAGE_KINDS,
  type MessageKind,
  OUTCOME_NAMES,
  type OutcomeName,
  REJECTION_CODES,
  type RejectionCode,
} from '@concordat/protocol';
import { Gauge, type Registry } from 'prom-client';
import { createAppMetrics } from './app-metrics';
import { createBusMetrics } from './bus-metrics';
import { createEmitCounter } from './emit-metrics';
import { createCertificateMetrics } from './certificate-metrics';
import { createDiskMetrics } from './disk-metrics';
import { ClosedHistogram } from './histograms';
import { createMeters, type MeterOptions } from './meters';
import { createShareMetrics } from './share-metrics';
import { createStateMetrics } from './state-metrics';
import { createTicketMetrics } from './ticket-metrics';

/**
 * The possible outcomes of a request:
 *
 * - `decided`: the request was ordered.
 * - `duplicate`: the same request was already decided.
 * - `expired`: its deadline had passed.
 * - `refused`: there was no room for it.
 * - `invalid`: it asks for a change that is not allowed.
 */
const REQUEST_OUTCOMES = OUTCOME_NAMES;
export type RequestOutcome = OutcomeName;

/**
 * The kinds of misbehaviour that a replica can prove (Spec §8). A service that detects more passes its own kinds to
 * `createMetrics`.
 */
export const DETECTION_KINDS = ['equivocation', 'contradictory-new-view'] as const;

/** The lanes of a replica's inbox. */
export const QUEUE_LANES = ['consensus', 'client'] as const;
export type QueueLane = (typeof QUEUE_LANES)[number];

/**
 * The phases through which a batch passes at a member. The phase `waiting` lasts from the arrival of the batch's oldest
 * request to the member's first vote. Each other phase lasts from the member's own vote until the member has a quorum
 * of votes. Only HotStuff has the phase `pre-commit`.
 */
export const PHASES = ['waiting', 'prepare', 'pre-commit', 'commit'] as const;
export type PhaseName = (typeof PHASES)[number];

/** The reasons why a member leaves a view. */
export const VIEW_END_REASONS = [
  'timeout',
  'joined',
  'contradictory-new-view',
  'torn-log',
  'asked',
  'slow-leader',
  'term',
] as const;
export type ViewEndReason = (typeof VIEW_END_REASONS)[number];

/** The resources of a member for which calls can wait. */
export const LOAD_RESOURCES = ['thread', 'ordering', 'rounds', 'disk', 'code'] as const;
export type LoadResource = (typeof LOAD_RESOURCES)[number];

/** The states that a member can report for each member of its swarm. */
export const MEMBER_STATES = ['healthy', 'behind', 'wrong-clock', 'unreachable', 'byzantine'] as const;
export type MemberStateName = (typeof MEMBER_STATES)[number];

/**
 * The kinds of contributions that a member makes for the swarm key: a dealing during key generation, and a partial
 * signature. Invalid contributions are counted by these kinds.
 */
const SWARM_KEY_PARTS = ['dealing', 'signature'] as const;
export type SwarmKeyPart = (typeof SWARM_KEY_PARTS)[number];

/** The contributions to a ballot that can be invalid: a member's dealing for the ballot key, and a vote. */
const BALLOT_PARTS = ['dealing', 'vote'] as const;
export type BallotPart = (typeof BALLOT_PARTS)[number];

const ENGINE_NAMES = Object.keys(ENGINES) as EngineName[];
const KINDS = Object.keys(MESSAGE_KINDS) as MessageKind[];

/**
 * The buckets for the time from a request's arrival to its decision: 1 ms to 10 s, growing by a factor of about 1.6.
 */
const LATENCY_BUCKETS_MS = [
  1, 1.5, 2, 3, 5, 8, 13, 20, 30, 50, 80, 130, 200, 300, 500, 800, 1_300, 2_000, 3_000, 5_000, 10_000,
];
const PHASE_BUCKETS_S = [0.000_5, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5];
const FSYNC_BUCKETS_S = [0.000_1, 0.000_2, 0.000_5, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1];
const EPOCH_CHANGE_BUCKETS_S = [0.1, 0.2, 0.3, 0.5, 0.7, 1, 1.5, 2, 5, 10, 30];
const BATCH_BUCKETS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000];

export interface MetricsOptions<Detection extends string> extends MeterOptions {
  /** The values of the `kind` label of `byzantine_detections`. Default: DETECTION_KINDS. */
  readonly detectionKinds?: readonly Detection[];
}

/** The metrics of a member. Every series exists from the start, with the value 0. */
export type NodeMetrics<Detection extends string = string> = ReturnType<typeof createMetrics<Detection>>;

/**
 * Creates one member's metrics in `registry`. The global registry of prom-client is never used, because several members
 * may share a process. Throws if the registry already contains these metrics.
 */
export function createMetrics<Detection extends string = (typeof DETECTION_KINDS)[number]>(
  registry?: Registry,
  options: MetricsOptions<Detection> = {},
) {
  const meters = createMeters(registry, options);
  const { counter, gauge, histogram, closed, closedGauge } = meters;
  const detectionKinds = options.detectionKinds ?? (DETECTION_KINDS as readonly string[] as readonly Detection[]);

  const apps = createAppMetrics(meters);
  const tickets = createTicketMetrics(meters);
  return {
    registry: meters.registry,
    consensusRounds: counter(
      'byzantine_consensus_rounds',
      'Sequences that this member knows to be decided, including those without requests.',
    ),
    fastRounds: counter(
      'consensus_fast_path_sequences_total',
      'Sequences that this member knows to be decided on the fast path, which needs a PREPARE vote from every voting member.',
    ),
    detections: closed('byzantine_detections', 'Proofs of misbehaviour found, by kind.', 'kind', detectionKinds),
    viewChanges: counter(
      'byzantine_view_changes',
      "View changes that this member has started or joined, except at the end of a leader's term.",
    ),
    viewsLeft: closed<ViewEndReason>(
      'consensus_views_left_total',
      'View changes that this member has started or joined, by reason.',
      'reason',
      VIEW_END_REASONS,
    ),
    latencyMs: histogram(
      'consensus_latency_ms',
      'Milliseconds from the arrival of a request at this member to its decision.',
      LATENCY_BUCKETS_MS,
    ),
    phaseSeconds: new ClosedHistogram<PhaseName>(meters.registry, {
      name: 'consensus_phase_duration_seconds',
      help: 'Seconds that batches spent in each phase at this member.',
      label: 'phase',
      values: PHASES,
      buckets: PHASE_BUCKETS_S,
    }),
    rejections: closed<RejectionCode>(
      'consensus_rejections_total',
      'Rejected messages and requests, by rejection code.',
      'code',
      REJECTION_CODES,
    ),
    messagesReceived: closed('consensus_messages_received_total', 'Messages received, by kind.', 'kind', KINDS),
    messagesSent: closed(
      'consensus_messages_sent_total',
      'Messages sent, by kind. A broadcast counts as one message.',
      'kind',
      KINDS,
    ),
    bytesReceived: closed('consensus_received_bytes_total', 'Bytes of messages received, by kind.', 'kind', KINDS),
    bytesSent: closed('consensus_sent_bytes_total', 'Bytes of messages sent, by kind.', 'kind', KINDS),
    requests: closed<RequestOutcome>('consensus_requests_total', 'Requests, by outcome.', 'outcome', REQUEST_OUTCOMES),
    inboxOverflows: closed<QueueLane>(
      'consensus_inbox_overflows_total',
      "Messages dropped because the sender's share of an inbox lane was full, by lane.",
      'lane',
      QUEUE_LANES,
    ),
    poolRequests: gauge('consensus_pool_requests', 'Requests in the pool, waiting for a decision.'),
    clientsUsed: gauge(
      'consensus_clients_used_ratio',
      'Records in the client table, divided by clients_max. At 1, new clients are rejected.',
    ),
    poolUsed: gauge(
      'consensus_pool_used_ratio',
      'Fill level of the request pool from 0 to 1, by count or by bytes, whichever is higher.',
    ),
    oldestWait: gauge(
      'consensus_oldest_wait_seconds',
      'Age of the oldest request in the pool, or 0 if the pool is empty.',
    ),
    oldestWaitLimit: gauge(
      'consensus_wait_limit_seconds',
      'Age of a request above which the member reports slow progress.',
    ),
    logTimeAhead: gauge(
      'consensus_log_time_ahead_seconds',
      'How far log time is ahead of the clock, or 0 within twice log_time_bound_ms.',
    ),
    pipeline: gauge(
      'consensus_pipeline_sequences',
      'Sequences that this member has voted on and that are not yet decided.',
    ),
    inboxEvents: gauge('consensus_inbox_events', 'Messages and requests waiting in the inbox.'),
    callsWaiting: closedGauge(
      'api_calls_waiting',
      'Calls that wait for their share of a resource.',
      'resource',
      LOAD_RESOURCES,
    ),
    callsRefused: closed(
      'api_calls_overloaded_total',
      'Calls refused with OVERLOADED, by the resource for which they waited.',
      'resource',
      LOAD_RESOURCES,
    ),
    batchRequests: histogram('consensus_batch_requests', 'Requests per decided batch.', BATCH_BUCKETS),
    fsyncSeconds: histogram(
      'storage_fsync_duration_seconds',
      'Duration of one group commit of the vote log, in seconds.',
      FSYNC_BUCKETS_S,
    ),
    engine: closedGauge<EngineName>(
      'consensus_engine',
      'Whether this consensus engine is in use: 1 or 0.',
      'engine',
      ENGINE_NAMES,
    ),
    ready: gauge('consensus_ready', 'Whether this member is voting, can reach a quorum and is up to date: 1 or 0.'),
    failedSequence: gauge(
      'consensus_failed_sequence',
      'The sequence whose execution failed and halted this member, or 0.',
    ),
    splitSequence: new Gauge({
      name: 'consensus_split_sequence',
      help: 'The sequence after which the members report different states, or 0. `sides` names them with their releases.',
      labelNames: ['sides'],
      registers: [meters.registry],
    }),
    leads: gauge('consensus_leads', 'Whether this member is the leader of its current view: 1 or 0.'),
    members: closedGauge<MemberStateName>(
      'consensus_members',
      'Members of the current epoch, by their state as this member sees it.',
      'state',
      MEMBER_STATES,
    ),
    faultMargin: gauge(
      'consensus_fault_margin',
      'Number of additional members, whichever they are, that can fail without stopping decisions; -1 if decisions have stopped.',
    ),
    behind: gauge('consensus_behind_sequences', 'Sequences that other members have executed and this member has not.'),
    view: gauge('consensus_view', 'The current view of this member.'),
    executedSequence: gauge('consensus_executed_sequence', 'The last sequence that this member has executed.'),
    stableSequence: gauge('consensus_stable_sequence', 'The sequence of the last stable checkpoint.'),
    oldestSequence: gauge(
      'consensus_oldest_sequence',
      'The first sequence of the gap-free range of decisions that this member stores, up to its newest decision.',
    ),
    storageUsed: gauge('storage_used_bytes', "Size of the member's data directory."),
    storageFull: gauge(
      'storage_rejecting_writes',
      'Whether the member rejects new writes because its disk is nearly full: 1 or 0.',
    ),
    epoch: gauge('consensus_epoch', 'The current epoch of this member.'),
    epochChangeSeconds: histogram(
      'consensus_epoch_change_seconds',
      'Seconds from the decision of a membership change to the start of the new epoch at this member.',
      EPOCH_CHANGE_BUCKETS_S,
    ),
    snapshotsInstalled: counter(
      'consensus_snapshots_installed_total',
      'State transfers that this member has completed.',
    ),
    gapSequences: counter(
      'consensus_gap_sequences_total',
      'Sequences whose decisions this member skipped by state transfer.',
    ),
    snapshotChunks: gauge(
      'consensus_snapshot_chunks',
      'Chunks verified so far in the current state transfer; 0 if none is in progress.',
    ),
    snapshotChunksInAll: gauge(
      'consensus_snapshot_chunks_in_all',
      'Total chunks of the current state transfer; 0 if none is in progress.',
    ),
    swarmKeyFaults: closed<SwarmKeyPart>(
      'swarm_key_faults_total',
      'Invalid dealings and partial signatures for the swarm key from other members, by part.',
      'part',
      SWARM_KEY_PARTS,
    ),
    swarmKeySeconds: gauge(
      'swarm_key_seconds',
      "Seconds that generating this epoch's swarm key took; 0 until the key exists.",
    ),
    ballots: closedGauge<BallotStage>('ballots', 'Ballots in the replicated state, by stage.', 'stage', BALLOT_STAGES),
    ballotFaults: closed<BallotPart>(
      'ballot_faults_total',
      'Invalid dealings for the ballot key from other members, and invalid votes in closed ballots, by part.',
      'part',
      BALLOT_PARTS,
    ),
    ballotKeySeconds: gauge(
      'ballot_key_seconds',
      "Seconds that generating this epoch's ballot key took; 0 until the key exists.",
    ),
    state: createStateMetrics(meters),
    shares: createShareMetrics(meters),
    tickets,
    apps,
    bus: createBusMetrics(meters),
    emits: createEmitCounter(meters),
    certificates: createCertificateMetrics(meters),
    disk: createDiskMetrics(meters),
    sampleBeforeScrape: meters.sampleBeforeScrape,
    scrape: async (isPublic = false): ReturnType<typeof meters.scrape> => {
      const { contentType, body } = await meters.scrape();
      return { contentType, body: isPublic ? apps.withoutNames(tickets.withoutBudgetData(body)) : body };
    },
  };
}
