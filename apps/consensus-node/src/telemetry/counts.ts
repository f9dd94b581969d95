import {
  MESSAGE_KINDS,
  type MessageKind,
  REJECTION_CODES,
  type RejectionCode,
  type Sequence,
  type View,
} from '@concordat/protocol';
import { type Lane } from '@concordat/replica-host';
import { type NodeMetrics, QUEUE_LANES } from '@concordat/telemetry';

type Totals<K extends string> = Record<K, number>;

const zeros = <K extends string>(names: readonly K[]): Totals<K> =>
  Object.fromEntries(names.map((name) => [name, 0])) as Totals<K>;
const KINDS = Object.keys(MESSAGE_KINDS) as MessageKind[];

/**
 * Counts high-frequency events in plain numbers, and copies the totals to the metrics before each scrape. Incrementing
 * a labelled counter would cost as much as decoding the message that it counts.
 */
export class TrafficCounts {
  readonly received = zeros(KINDS);
  readonly receivedBytes = zeros(KINDS);
  readonly sent = zeros(KINDS);
  readonly sentBytes = zeros(KINDS);
  readonly rejections: Totals<RejectionCode> = zeros(REJECTION_CODES);
  readonly overflows: Totals<Lane> = zeros(QUEUE_LANES);
  /** The number of messages that could not be sent to the broker. */
  unsendable = 0;

  /** Copies the totals to the metrics. */
  publish(metrics: NodeMetrics): void {
    metrics.messagesReceived.setTotals(this.received);
    metrics.bytesReceived.setTotals(this.receivedBytes);
    metrics.messagesSent.setTotals(this.sent);
    metrics.bytesSent.setTotals(this.sentBytes);
    metrics.rejections.setTotals(this.rejections);
    metrics.inboxOverflows.setTotals(this.overflows);
  }
}

/**
 * Counts the failed views of one HotStuff epoch. A view fails if it produces no block (Spec §4).
 *
 * Terms skip views and end with a planned timeout certificate (Spec §4.6), so a member counts only the views that it has
 * itself abandoned for another reason.
 */
export class FailedViews {
  private before = 0;
  private since = 0;
  /** The view that this member has abandoned for another reason than its term's end, unless it succeeded anyway. */
  private leftView: View | undefined;

  /** `base` is the last sequence of the previous epoch. */
  constructor(private readonly base: Sequence) {}

  /** The number of views that have failed since this member's latest decision. */
  get sinceDecision(): number {
    return this.since;
  }

  /** The number of views that have failed since the epoch began. */
  get total(): number {
    return this.before + this.since;
  }

  /** Records that a sequence was decided in a view. Sequences of earlier epochs are ignored. */
  onDecided(sequence: Sequence, view: View): void {
    if (sequence <= this.base) return;
    this.before = this.total;
    this.since = 0;
    if (view >= (this.leftView ?? Infinity)) this.leftView = undefined;
  }

  /** Records that this member abandoned a view, other than at the end of a term. */
  onLeftUnplanned(view: View): void {
    this.leftView = view;
  }

  /** Records that a quorum abandoned a view. */
  onFailed(): void {
    if (this.leftView !== undefined) this.since += 1;
    this.leftView = undefined;
  }
}

/** Measures how long a membership change takes, from its decision to the start of its epoch. */
export class EpochStopwatch {
  private sinceMs: number | undefined;

  constructor(
    private readonly histogram: Pick<NodeMetrics['epochChangeSeconds'], 'observe'>,
    private readonly monotonicMs: () => number,
  ) {}

  /** Starts timing when a membership change is decided. Only the first change of an epoch counts. */
  start(): void {
    this.sinceMs ??= this.monotonicMs();
  }

  /**
   * Stops timing when the epoch begins, and returns the duration. Returns undefined if this member skipped the decision
   * through a state transfer.
   */
  stop(): number | undefined {
    const { sinceMs } = this;
    this.sinceMs = undefined;
    if (sinceMs === undefined) return undefined;
    const tookMs = Math.round(this.monotonicMs() - sinceMs);
    this.histogram.observe(tookMs / 1_000);
    return tookMs;
  }
}
