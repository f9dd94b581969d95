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
import { type Registry } from 'prom-client';
import { createBusMetrics } from './bus-metrics';
import { createCertificateMetrics } from './certificate-metrics';
import { ClosedHistogram } from './histograms';
import { createMeters, type MeterOptions } from './meters';
import { createStateMetrics } from './state-metrics';
import { createTicketMetrics } from './ticket-metrics';

/** What became of a request: `decided` in the log; `duplicate` of one decided before; past its deadline; `refused` a place; `invalid`, asking for a change that may not be. */
export const REQUEST_OUTCOMES = OUTCOME_NAMES;
/** One of REQUEST_OUTCOMES. */
export type RequestOutcome = OutcomeName;

/** What a replica itself can prove (Spec §8). Who detects more passes its own kinds to createMetrics. */
export const DETECTION_KINDS = ['equivocation', 'contradictory-new-view'] as const;

/** Lanes of a replica's inbox. */
export const QUEUE_LANES = ['consensus', 'client'] as const;
/** One of QUEUE_LANES. */
export type QueueLane = (typeof QUEUE_LANES)[number];

/**
 * What a batch goes through at a member: `waiting`, from the arrival of the request that waited longest to the member's first vote; then each
 * phase of the protocol, from the member's own vote until a quorum's were there. `pre-commit` is HotStuff's alone.
 */
export const PHASES = ['waiting', 'prepare', 'pre-commit', 'commit'] as const;
/** One of PHASES. */
export type PhaseName = (typeof PHASES)[number];

/** Why a member gave a view up. */
export const VIEW_END_REASONS = ['timeout', 'joined', 'contradictory-new-view', 'torn-log', 'asked'] as const;
/** One of VIEW_END_REASONS. */
export type ViewEndReason = (typeof VIEW_END_REASONS)[number];

/** How members are, as one of them sees it. */
export const MEMBER_STATES = ['healthy', 'behind', 'wrong-clock', 'unreachable', 'byzantine'] as const;
/** One of MEMBER_STATES. */
export type MemberStateName = (typeof MEMBER_STATES)[number];

/** What a member gives to its swarm's shared key, and what may be wrong with. */
export const SWARM_KEY_PARTS = ['dealing', 'signature'] as const;
/** One of SWARM_KEY_PARTS. */
export type SwarmKeyPart = (typeof SWARM_KEY_PARTS)[number];

/** What of a ballot may not hold: a member's part in the making of its key, and a vote that was cast all the same. */
export const BALLOT_PARTS = ['dealing', 'vote'] as const;
/** One of BALLOT_PARTS. */
export type BallotPart = (typeof BALLOT_PARTS)[number];

const ENGINE_NAMES = Object.keys(ENGINES) as EngineName[];
const KINDS = Object.keys(MESSAGE_KINDS) as MessageKind[];

/** Milliseconds from a request's arrival to its decision: 1 ms to 10 s in steps of about 1.6. */
const LATENCY_BUCKETS_MS = [
  1, 1.5, 2, 3, 5, 8, 13, 20, 30, 50, 80, 130, 200, 300, 500, 800, 1_300, 2_000, 3_000, 5_000, 10_000,
];
const PHASE_BUCKETS_S = [0.000_5, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5];
const FSYNC_BUCKETS_S = [0.000_1, 0.000_2, 0.000_5, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1];
const EPOCH_CHANGE_BUCKETS_S = [0.1, 0.2, 0.3, 0.5, 0.7, 1, 1.5, 2, 5, 10, 30];
const BATCH_BUCKETS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000];

/** Options of createMetrics. */
export interface MetricsOptions<Detection extends string> extends MeterOptions {
  /** Kinds of `byzantine_detections`. Default DETECTION_KINDS. */
  readonly detectionKinds?: readonly Detection[];
}

/** Metrics of a consensus node. Every series is there from the start, with 0. */
export type NodeMetrics<Detection extends string = string> = ReturnType<typeof createMetrics<Detection>>;

/**
 * Creates the metrics of one node in `registry`, never in prom-client's global one: several nodes may share a process.
 * Throws when the registry has them already.
 */
export function createMetrics<Detection extends string = (typeof DETECTION_KINDS)[number]>(
  registry?: Registry,
  options: MetricsOptions<Detection> = {},
) {
  const meters = createMeters(registry, options);
  const { counter, gauge, histogram, closed, closedGauge } = meters;
  const detectionKinds = options.detectionKinds ?? (DETECTION_KINDS as readonly string[] as readonly Detection[]);

  return {
    registry: meters.registry,
    consensusRounds: counter(
      'byzantine_consensus_rounds',
      'Sequences that this node has seen decided, those that order nothing among them.',
    ),
    fastRounds: counter(
      'consensus_fast_path_sequences_total',
      'Of the sequences that this node has seen decided, those that the PREPAREs of all members decided.',
    ),
    detections: closed('byzantine_detections', 'Proofs of misbehaviour found, by kind.', 'kind', detectionKinds),
    viewChanges: counter('byzantine_view_changes', 'Views that this node has given up.'),
    viewsLeft: closed<ViewEndReason>(
      'consensus_views_left_total',
      'Views that this node has given up, by reason.',
      'reason',
      VIEW_END_REASONS,
    ),
    latencyMs: histogram(
      'consensus_latency_ms',
      'Milliseconds from the arrival of a request at this node to its decision.',
      LATENCY_BUCKETS_MS,
    ),
    phaseSeconds: new ClosedHistogram<PhaseName>(meters.registry, {
      name: 'consensus_phase_duration_seconds',
      help: 'Seconds that batches spent in each phase at this node.',
      label: 'phase',
      values: PHASES,
      buckets: PHASE_BUCKETS_S,
    }),
    rejections: closed<RejectionCode>(
      'consensus_rejections_total',
      'Messages and requests refused, by code.',
      'code',
      REJECTION_CODES,
    ),
    messagesReceived: closed('consensus_messages_received_total', 'Messages received, by kind.', 'kind', KINDS),
    messagesSent: closed('consensus_messages_sent_total', 'Messages sent, by kind; a broadcast is one.', 'kind', KINDS),
    bytesReceived: closed('consensus_received_bytes_total', 'Bytes of messages received, by kind.', 'kind', KINDS),
    bytesSent: closed('consensus_sent_bytes_total', 'Bytes of messages sent, by kind.', 'kind', KINDS),
    requests: closed<RequestOutcome>(
      'consensus_requests_total',
      'Requests, by what became of them.',
      'outcome',
      REQUEST_OUTCOMES,
    ),
    inboxOverflows: closed<QueueLane>(
      'consensus_inbox_overflows_total',
      "Messages dropped because their sender's share of a lane of the inbox was full.",
      'lane',
      QUEUE_LANES,
    ),
    poolRequests: gauge('consensus_pool_requests', 'Requests in the pool, waiting for a decision.'),
    clientsUsed: gauge(
      'consensus_clients_used_ratio',
      'Records in the client table, divided by clients_max. At 1, new clients are refused.',
    ),
    poolUsed: gauge('consensus_pool_used_ratio', 'How full the pool is, by number or bytes, whichever is more.'),
    pipeline: gauge('consensus_pipeline_sequences', 'Sequences that this node has voted for and not seen decided.'),
    inboxEvents: gauge('consensus_inbox_events', 'Messages and requests that wait in the inbox for their turn.'),
    batchRequests: histogram('consensus_batch_requests', 'Requests per decided batch.', BATCH_BUCKETS),
    fsyncSeconds: histogram(
      'storage_fsync_duration_seconds',
      'Seconds that one group commit of the vote log took.',
      FSYNC_BUCKETS_S,
    ),
    engine: closedGauge<EngineName>(
      'consensus_engine',
      'Whether this engine orders requests: 1 or 0.',
      'engine',
      ENGINE_NAMES,
    ),
    ready: gauge('consensus_ready', 'Whether this node votes, reaches a quorum and is not behind it: 1 or 0.'),
    leads: gauge('consensus_leads', 'Whether this node leads the view that it is in: 1 or 0.'),
    members: closedGauge<MemberStateName>(
      'consensus_members',
      'Members of the epoch, by how this node sees them.',
      'state',
      MEMBER_STATES,
    ),
    faultMargin: gauge(
      'consensus_fault_margin',
      'Further members that may fail, whichever they are, and decisions go on; -1 when they have stopped.',
    ),
    behind: gauge('consensus_behind_sequences', 'Sequences that others have executed and this node has not.'),
    view: gauge('consensus_view', 'The view that this node is in.'),
    executedSequence: gauge('consensus_executed_sequence', 'The last sequence that this node has executed.'),
    stableSequence: gauge('consensus_stable_sequence', 'The sequence of the last stable checkpoint.'),
    oldestSequence: gauge(
      'consensus_oldest_sequence',
      'The oldest sequence from which on this node has all decisions.',
    ),
    epoch: gauge('consensus_epoch', 'The epoch that this node is in.'),
    epochChangeSeconds: histogram(
      'consensus_epoch_change_seconds',
      'Seconds from the decision of a change of members to the beginning of its epoch at this node.',
      EPOCH_CHANGE_BUCKETS_S,
    ),
    snapshotsInstalled: counter('consensus_snapshots_installed_total', 'States taken over in place of decisions.'),
    gapSequences: counter(
      'consensus_gap_sequences_total',
      'Sequences whose decisions never came: a state was taken over.',
    ),
    snapshotChunks: gauge(
      'consensus_snapshot_chunks',
      'Verified chunks of the state that is being fetched; 0 for none.',
    ),
    snapshotChunksInAll: gauge(
      'consensus_snapshot_chunks_in_all',
      'Chunks of the state that is being fetched; 0 for none.',
    ),
    swarmKeyFaults: closed<SwarmKeyPart>(
      'swarm_key_faults_total',
      "Parts of other members in the swarm's shared key that do not hold, by part.",
      'part',
      SWARM_KEY_PARTS,
    ),
    swarmKeySeconds: gauge('swarm_key_seconds', "Seconds that this epoch's shared key took; 0 while there is none."),
    ballots: closedGauge<BallotStage>(
      'ballots',
      'Secret ballots that the swarm knows of, by stage.',
      'stage',
      BALLOT_STAGES,
    ),
    ballotFaults: closed<BallotPart>(
      'ballot_faults_total',
      "Other members' dealings for a ballot's key, and votes in closed ballots, that do not hold, by part.",
      'part',
      BALLOT_PARTS,
    ),
    ballotKeySeconds: gauge(
      'ballot_key_seconds',
      "Seconds that this epoch's key for ballots took; 0 while there is none.",
    ),
    state: createStateMetrics(meters),
    tickets: createTicketMetrics(meters),
    bus: createBusMetrics(meters),
    certificates: createCertificateMetrics(meters),
    sampleBeforeScrape: meters.sampleBeforeScrape,
    scrape: meters.scrape,
  };
}
