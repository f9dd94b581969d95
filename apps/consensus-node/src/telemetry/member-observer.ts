import { type CommittedBlock } from '@concordat/consensus';
import { encodeEvidence } from '@concordat/evidence';
import { announce, type Bus } from '@concordat/nats';
import { type Committee, type EngineName, countOutcomes, OUTCOME_NAMES, subjectsOf } from '@concordat/protocol';
import { DURATION_UNKNOWN } from '@concordat/records';
import { type DecidedTotals, type Gateway, type Proposals } from '@concordat/gateway';
import { type HostObserver } from '@concordat/replica-host';
import { type NodeMetrics } from '@concordat/telemetry';
import { type ClockWatch } from '../clocks/clock-watch';
import { type LogTimeOrigin } from '../clocks/log-time-origin';
import { type MemberEvents } from '../events/member-events';
import { type FailedViews, type TrafficCounts } from './counts';
import { type FastPathShare } from './fast-path-share';
import { type MemberLogger, SparseLog } from './member-log';
import { type PhaseClock } from './phase-clock';
import { type ProposalTraces } from './proposal-traces';
import { countStateResults } from './state-counts';

/** The receivers of the host's events. */
export interface ObserverOptions {
  readonly nodeId: string;
  readonly swarm: string;
  /** The engine, which is the same in all epochs. */
  readonly engine: EngineName;
  /** Returns the committee of the host's current epoch. */
  readonly committee: () => Committee;
  readonly onStable: NonNullable<HostObserver['stable']>;
  /** Called after a batch is executed or a state is installed. */
  readonly onProgress: () => void;
  /** Called when a change of the member table is decided. */
  readonly onChangeDecided: () => void;
  /** Called when a ballot request or a ballot key request is executed. */
  readonly onBallots: () => void;
  readonly onEpochBegan: NonNullable<HostObserver['epochBegan']>;
  readonly metrics: NodeMetrics;
  readonly traffic: TrafficCounts;
  /** Returns the counter of failed views for the current epoch. */
  readonly failedViews: () => FailedViews;
  readonly phases: PhaseClock;
  readonly fastPath: FastPathShare;
  readonly shared: { onExecuted(block: CommittedBlock): void };
  readonly observers: { onExecuted(block: CommittedBlock): void };
  readonly timeOrigin: Pick<LogTimeOrigin, 'onExecuted'>;
  readonly clocks: Pick<ClockWatch, 'onDecided' | 'onRefusedTime'>;
  /** Records traces of proposals. Undefined if tracing is disabled. */
  readonly traces: Pick<ProposalTraces, 'executed'> | undefined;
  /** The events for watchers of this member. */
  readonly events: Pick<MemberEvents, 'onExecuted' | 'onView' | 'onProof'>;
  /** The monotonic clock, in milliseconds. */
  readonly monotonicMs: () => number;
  readonly proposals: Proposals;
  /** `totals` and `gateway` are functions because they are created after the observed host. */
  readonly totals: () => DecidedTotals;
  readonly gateway: () => Gateway;
  /** The bus on which events are published, best effort. */
  readonly bus: Pick<Bus, 'maxPayloadBytes' | 'publish'>;
  readonly logger: MemberLogger;
  readonly onHalted: NonNullable<HostObserver['halted']>;
}

const utf8 = new TextEncoder();
const isAboutBallots = ({ batch }: CommittedBlock): boolean =>
  batch?.envelopes.some(({ summary }) =>
    summary.categories.some((category) => category === 'ballot' || category === 'ballot_key'),
  ) ?? false;
/**
 * The minimum interval between log lines about failed views. With HotStuff, a member that is down causes several failed
 * views per second, which would flood the log.
 */
const FAILED_VIEW_LINES_MS: Readonly<Record<EngineName, number>> = { pbft: 0, hotstuff: 10_000 };

/**
 * Connects the host to the metrics, the waiting callers and the watchers. It inspects each request of a block, but does
 * not serialize their content.
 */
export function observeHost(options: ObserverOptions): HostObserver {
  const { nodeId, committee, metrics, traffic, proposals, totals, logger } = options;
  const subjects = subjectsOf(options.swarm);
  const viewSubject = subjects.event('view');
  const evidenceSubject = subjects.threat(nodeId, 'evidence');
  const publishEvent = (subject: string, event: Readonly<Record<string, unknown>>): boolean =>
    announce(options.bus, subject, utf8.encode(JSON.stringify({ node_id: nodeId, ...event })));
  const viewLinesMs = FAILED_VIEW_LINES_MS[options.engine];
  const enteredLog = new SparseLog((fields) => logger.info(fields, 'entered view'), viewLinesMs, options.monotonicMs);
  const leftLog = new SparseLog((fields) => logger.warn(fields, 'left view'), viewLinesMs, options.monotonicMs);

  const measure = (block: CommittedBlock, durationsMs: readonly number[]): number => {
    metrics.consensusRounds.inc();
    if (block.certificate.unanimous === true) metrics.fastRounds.inc();
    options.fastPath.onDecided(block.certificate);
    for (const duration of durationsMs) if (duration !== DURATION_UNKNOWN) metrics.latencyMs.observe(duration);
    const counts = countOutcomes(block.outcomes);
    for (const name of OUTCOME_NAMES) if (counts[name] > 0) metrics.requests.inc(name, counts[name]);
    if (block.outcomes.length > 0) metrics.batchRequests.observe(block.outcomes.length);
    countStateResults(metrics.state, block);
    return counts.decided;
  };

  return {
    committed(block, durationsMs) {
      const phases = options.phases.onDecided(block, durationsMs);
      options.traces?.executed(block, phases);
      const decided = measure(block, durationsMs);
      options.failedViews().onDecided(block.sequence, block.certificate.view);
      options.clocks.onDecided(block);
      options.timeOrigin.onExecuted(block);
      if (block.changes.some(({ accepted }) => accepted)) options.onChangeDecided();
      if (isAboutBallots(block)) options.onBallots();
      totals().onCommitted(block);
      options.shared.onExecuted(block);
      options.observers.onExecuted(block);
      options.onProgress();
      options.gateway().onCommitted(block);
      proposals.onCommitted(block, durationsMs);
      options.events.onExecuted(block, decided);
    },
    viewEntered(view, leader) {
      const leaderNode = committee().member(leader)?.nodeId;
      options.failedViews().onFailed();
      enteredLog.line({ view, leader: leaderNode });
      options.events.onView(view, leaderNode);
      publishEvent(viewSubject, { view, leader_node: leaderNode });
    },
    viewLeft(view, reason) {
      metrics.viewChanges.inc();
      metrics.viewsLeft.inc(reason);
      leftLog.line({ view, leader: committee().member(committee().leaderOf(view))?.nodeId, reason });
    },
    accused(evidence) {
      metrics.detections.inc(evidence.kind);
      options.events.onProof(evidence);
      const accused = committee().member(evidence.accused)?.nodeId;
      const published = announce(options.bus, evidenceSubject, encodeEvidence(evidence));
      logger.warn({ accused, kind: evidence.kind, published }, 'proof of misbehaviour');
    },
    rejected({ code }) {
      traffic.rejections[code]++;
      if (code === 'time_out_of_bounds') options.clocks.onRefusedTime();
    },
    overflowed(lane) {
      traffic.overflows[lane]++;
    },
    voted(kind, sequence) {
      options.phases.onVote(kind, sequence);
    },
    received(kind, bytes) {
      traffic.received[kind]++;
      traffic.receivedBytes[kind] += bytes;
    },
    sent(kind, bytes) {
      traffic.sent[kind]++;
      traffic.sentBytes[kind] += bytes;
    },
    synced(durationMs) {
      metrics.fsyncSeconds.observe(durationMs / 1_000);
    },
    rotated(durationMs) {
      logger.info({ duration_ms: Math.round(durationMs) }, 'started a new vote log file');
    },
    installed({ from, sequence, totalDecided, envelopes }) {
      metrics.snapshotsInstalled.inc();
      options.onProgress();
      metrics.gapSequences.inc(sequence - from + 1);
      totals().onInstalled(sequence, totalDecided);
      // These envelopes were ordered in the sequences that the state transfer skipped, so this member does not know
      // their outcomes. Only members that store those decisions know them.
      for (const { id } of envelopes) proposals.drop(id);
      logger.info({ from, through: sequence }, 'installed a state snapshot instead of the missed decisions');
    },
    stable: options.onStable,
    epochBegan: options.onEpochBegan,
    halted: options.onHalted,
  };
}
