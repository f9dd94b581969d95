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
 * What happens thousands of times a second, counted in plain numbers; the metrics take the totals over before each scrape,
 * for a labelled counter costs as much as decoding the message that it counts.
 */
export class TrafficCounts {
  readonly received = zeros(KINDS);
  readonly receivedBytes = zeros(KINDS);
  readonly sent = zeros(KINDS);
  readonly sentBytes = zeros(KINDS);
  readonly rejections: Totals<RejectionCode> = zeros(REJECTION_CODES);
  readonly overflows: Totals<Lane> = zeros(QUEUE_LANES);
  /** Messages that the broker would not carry. */
  unsendable = 0;

  /** Hands the totals to the metrics. */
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
 * Views of one epoch that failed, where every block takes a view (Spec §4): those that brought none. A decision's own view
 * tells how many failed before it, to all members the same; after it, this member counts.
 */
export class FailedViews {
  private before = 0;
  private since = 0;

  /** `base`: the last sequence of the epoch before. */
  constructor(private readonly base: Sequence) {}

  /** Failed since the newest decision that is known here. */
  get sinceDecision(): number {
    return this.since;
  }

  /** Failed since the epoch began. */
  get total(): number {
    return this.before + this.since;
  }

  /** A sequence was decided in that view. Views of earlier epochs are not these. */
  onDecided(sequence: Sequence, view: View): void {
    if (sequence <= this.base) return;
    this.before = Math.max(this.before, view - (sequence - this.base));
    this.since = 0;
  }

  /** A quorum gave a view up. */
  onFailed(): void {
    this.since += 1;
  }
}

/** How long changes of members take, from the decision to the beginning of their epoch. */
export class EpochStopwatch {
  private sinceMs: number | undefined;

  constructor(
    private readonly histogram: Pick<NodeMetrics['epochChangeSeconds'], 'observe'>,
    private readonly monotonicMs: () => number,
  ) {}

  /** A change of the next table was decided here; the first one counts. */
  start(): void {
    this.sinceMs ??= this.monotonicMs();
  }

  /** The epoch has begun. Undefined where the decision was not seen, because a state was taken over. */
  stop(): number | undefined {
    const { sinceMs } = this;
    this.sinceMs = undefined;
    if (sinceMs === undefined) return undefined;
    const tookMs = Math.round(this.monotonicMs() - sinceMs);
    this.histogram.observe(tookMs / 1_000);
    return tookMs;
  }
}
