import { type CommittedBlock } from '@concordat/consensus';
import { type Evidence } from '@concordat/evidence';
import {
  type Committee,
  type EngineName,
  type NodeId,
  OUTCOME_NAMES,
  type OutcomeName,
  type Rejection,
  type Sequence,
  type View,
} from '@concordat/protocol';
import { DURATION_UNKNOWN } from '@concordat/records';
import { type HostObserver } from '@concordat/replica-host';
import { type NodeMetrics } from '@concordat/telemetry';
import { EpochStopwatch, FailedViews, TrafficCounts } from './counts';
import { FastPathShare } from './fast-path-share';
import { type MemberLogger, SparseLog } from './member-log';
import { PhaseClock } from './phase-clock';
import { type ProposalTraces } from './proposal-traces';
import { countStateResults } from './state-counts';

/** The dependencies of HostTelemetry. */
export interface HostTelemetryOptions {
  readonly metrics: NodeMetrics;
  readonly logger: MemberLogger;
  /** Records traces of proposals. Undefined if tracing is disabled. */
  readonly traces: Pick<ProposalTraces, 'executed'> | undefined;
  readonly monotonicMs: () => number;
  /** The committee with which the member starts. */
  readonly first: Committee;
  /** Returns the committee of the current epoch. */
  readonly committee: () => Committee;
}

/** The host's events that are only measured. */
type Measurements = Required<
  Pick<HostObserver, 'viewLeft' | 'overflowed' | 'voted' | 'received' | 'sent' | 'synced' | 'rotated'>
>;

/**
 * The minimum interval between log lines about failed views. With HotStuff, a member that is down causes several failed
 * views per second, which would flood the log.
 */
const FAILED_VIEW_LINES_MS: Readonly<Record<EngineName, number>> = { pbft: 0, hotstuff: 10_000 };

/**
 * Records the host's events in metrics, traces and the log, and passes them on to no other part. It inspects each
 * request of a block, but does not serialize their content.
 */
export class HostTelemetry {
  readonly traffic = new TrafficCounts();
  readonly fastPath = new FastPathShare();
  readonly phases: PhaseClock;
  /** Counts the failed views of the current epoch. */
  failedViews: FailedViews;
  private readonly epochStopwatch: EpochStopwatch;
  private readonly enteredLog: SparseLog;
  private readonly termLog: SparseLog;
  private readonly leftLog: SparseLog;

  constructor(private readonly options: HostTelemetryOptions) {
    const { metrics, logger, monotonicMs } = options;
    const { engine, baseSequence } = options.first.table;
    const intervalMs = FAILED_VIEW_LINES_MS[engine];
    this.phases = new PhaseClock(metrics, monotonicMs);
    this.failedViews = new FailedViews(baseSequence);
    this.epochStopwatch = new EpochStopwatch(metrics.epochChangeSeconds, monotonicMs);
    this.enteredLog = new SparseLog((fields) => logger.info(fields, 'entered view'), intervalMs, monotonicMs);
    this.termLog = new SparseLog((fields) => logger.info(fields, 'left view'), intervalMs, monotonicMs);
    this.leftLog = new SparseLog((fields) => logger.warn(fields, 'left view'), intervalMs, monotonicMs);
  }

  /** Returns the callbacks for the events that no other part receives. */
  measurements(): Measurements {
    const { metrics, logger, committee } = this.options;
    const { traffic, phases, leftLog, termLog } = this;
    return {
      viewLeft: (view, reason) => {
        const fields = { view, leader: committee().member(committee().leaderOf(view))?.nodeId, reason };
        metrics.viewsLeft.inc(reason);
        // The end of a term is planned, so it must not look like a failure to an alert (Spec §3.8).
        if (reason === 'term') {
          termLog.line(fields);
          return;
        }
        metrics.viewChanges.inc();
        this.failedViews.onLeftUnplanned(view);
        leftLog.line(fields);
      },
      overflowed(lane) {
        traffic.overflows[lane]++;
      },
      voted(kind, sequence) {
        phases.onVote(kind, sequence);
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
    };
  }

  onCommitted(block: CommittedBlock, durationsMs: readonly number[], counts: Record<OutcomeName, number>): void {
    const { metrics, traces } = this.options;
    const phases = this.phases.onDecided(block, durationsMs);
    traces?.executed(block, phases);
    metrics.consensusRounds.inc();
    if (block.certificate.unanimous === true) metrics.fastRounds.inc();
    this.fastPath.onDecided(block.certificate);
    for (const duration of durationsMs) if (duration !== DURATION_UNKNOWN) metrics.latencyMs.observe(duration);
    for (const name of OUTCOME_NAMES) if (counts[name] > 0) metrics.requests.inc(name, counts[name]);
    if (block.outcomes.length > 0) metrics.batchRequests.observe(block.outcomes.length);
    countStateResults(metrics.state, block);
    this.failedViews.onDecided(block.sequence, block.certificate.view);
  }

  onViewEntered(view: View, leader: NodeId | undefined): void {
    this.failedViews.onFailed();
    this.enteredLog.line({ view, leader });
  }

  onAccused({ kind }: Evidence): void {
    this.options.metrics.detections.inc(kind);
  }

  onRejected({ code }: Rejection): void {
    this.traffic.rejections[code]++;
  }

  /** Records a state transfer that skipped the sequences `from` to `through`. */
  onInstalled(from: Sequence, through: Sequence): void {
    const { metrics } = this.options;
    metrics.snapshotsInstalled.inc();
    metrics.gapSequences.inc(through - from + 1);
  }

  /** Records that a change of the member table was decided. */
  onChangeDecided(): void {
    this.epochStopwatch.start();
  }

  onEpochBegan(): void {
    const { committee, logger } = this.options;
    const { epoch, baseSequence, members, f } = committee().table;
    this.failedViews = new FailedViews(baseSequence);
    const fields = { epoch, from: baseSequence + 1, members: members.map(({ nodeId }) => nodeId), f };
    logger.info({ ...fields, took_ms: this.epochStopwatch.stop() }, 'a new epoch began');
  }
}
