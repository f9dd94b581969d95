import { type Epoch } from '@concordat/protocol';
import { type NodeMetrics } from '@concordat/telemetry';

interface Waiter {
  readonly epoch: Epoch;
  readonly untilMs: number;
  readonly settle: (begun: boolean) => void;
}

/** Callers that wait for an epoch to begin. They wait for its change's decision first, which bounds their number. */
export class EpochWaiters {
  private readonly waiters = new Set<Waiter>();

  /** Resolves with true when the epoch has begun; with false when `untilMs`, by a clock that never goes back, passes before (see `sweep`). */
  wait(epoch: Epoch, untilMs: number): Promise<boolean> {
    return new Promise((settle) => void this.waiters.add({ epoch, untilMs, settle }));
  }

  /** An epoch has begun, and with it all before it. */
  begun(epoch: Epoch): void {
    this.settle(true, (waiter) => waiter.epoch <= epoch);
  }

  /** Sends callers home whose time is over. */
  sweep(nowMs: number): void {
    this.settle(false, ({ untilMs }) => untilMs <= nowMs);
  }

  /** Sends every caller home: the member stops. */
  close(): void {
    this.settle(false, () => true);
  }

  private settle(begun: boolean, concerns: (waiter: Waiter) => boolean): void {
    for (const waiter of this.waiters) {
      if (!concerns(waiter)) continue;
      this.waiters.delete(waiter);
      waiter.settle(begun);
    }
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
