import { CallQueue, type Job, type WaitingJob } from './call-queue';

/** The range in which a window's limit adapts, in the unit of its costs. */
export interface WindowLimits {
  readonly least: number;
  readonly first: number;
  readonly most: number;
}

/** Ends the work. `isComplete` is false if it failed or was cut short, so that its duration says nothing about load. */
export type Release = (isComplete: boolean) => void;

interface Request extends WaitingJob {
  readonly cost: number;
  readonly start: (release: Release) => void;
}

type Work = Pick<Request, 'flow' | 'cost'>;

/**
 * Two reserves lie beyond the shared limit: one for renewals, and one for a small call of a caller with nothing in
 * flight. Each is counted separately, so that other work cannot fill it.
 */
type Part = 'shared' | 'urgent' | 'modest';

interface Hold {
  readonly part: Part;
  readonly instance: string;
  readonly isUrgent: boolean;
  readonly cost: number;
  readonly startMs: number;
  /** The cost in flight just after this work started. */
  readonly inFlight: number;
}

/** Work stops counting after this time, so that lost requests cannot keep the window closed. */
export const HOLD_MS_MAX = 1_500;
/** A caller with this many renewals in flight gets no reserve, because more work in flight delays all other calls. */
export const URGENT_HOLDS_MAX = 16;
/** The latency at which a window stops growing: a multiple of the latency without load, plus a fixed time. */
const TARGET = { factor: 1.5, queueingMs: 50 };
/** The largest relative change of the limit while one window of work completes. */
const GAIN = 0.5;
const SMOOTHING = 1 / 16;

/**
 * Limits the cost of work in flight whose time is spent later or elsewhere, such as requests that all members must
 * execute. The excess waits here, in fair order, and not in the first-come queues of the pool, the broker or the disk.
 * Like delay-based congestion control, the limit follows the latency, so it suits slow machines and distant members.
 */
export class CostWindow {
  /** The latest time, from `performance.now()`, at which a call was waiting. */
  backlogAtMs = -Infinity;
  private readonly queue: CallQueue<Request>;
  /** Oldest first. */
  private readonly holds = new Set<Hold>();
  private readonly holdsByInstance = new Map<string, { all: number; urgent: number }>();
  private readonly used: Record<Part, number> = { shared: 0, urgent: 0, modest: 0 };
  private limit: number;
  private unloadedMs = Infinity;

  constructor(
    private limits: WindowLimits,
    onRefused: () => void,
  ) {
    this.limit = limits.first;
    this.queue = new CallQueue({ credit: limits.least, serve: () => this.serve(), onRefused });
  }

  get waiting(): number {
    return this.queue.size;
  }

  get isIdle(): boolean {
    return this.holds.size === 0 && this.queue.size === 0;
  }

  /** Sets a limit that does not follow the latency. */
  resize(limit: number): void {
    this.limits = { least: limit, first: limit, most: limit };
    this.limit = limit;
  }

  /** Waits until the cost fits. Rejects with OVERLOADED. */
  enter({ flow, refuseAtMs }: Job, cost: number): Promise<Release> {
    const part = this.queue.size === 0 ? this.partFor({ flow, cost }) : undefined;
    if (part !== undefined) return Promise.resolve(this.hold({ flow, cost }, part));
    return new Promise((start, refuse) => {
      this.queue.push({ flow, refuseAtMs, cost, start, refuse });
      this.serve();
    });
  }

  /** Runs `work` when its cost fits. A result of undefined counts as a failure. */
  async run<T>(job: Job, cost: number, work: () => Promise<T>): Promise<T> {
    const release = await this.enter(job, cost);
    let result: T | undefined;
    try {
      return (result = await work());
    } finally {
      release(result !== undefined);
    }
  }

  private get inFlight(): number {
    const { shared, urgent, modest } = this.used;
    return shared + urgent + modest;
  }

  /** Returns the part of the window that has room for the work, or undefined if the work must wait. */
  private partFor({ flow: [priority, , , , instance], cost }: Work): Part | undefined {
    const { least } = this.limits;
    const { shared, urgent, modest } = this.used;
    if (this.holds.size === 0 || shared + cost <= this.limit) return 'shared';
    // The last call may exceed the lower limit. A full envelope costs more than half of that limit, and admitting only
    // one at a time would leave batches small.
    if (shared < least && cost <= least) return 'shared';
    const holds = this.holdsByInstance.get(instance);
    if (priority === 'urgent' && (holds?.urgent ?? 0) < URGENT_HOLDS_MAX && urgent + cost <= least) return 'urgent';
    return holds === undefined && cost <= least / 16 && modest + cost <= least / 4 ? 'modest' : undefined;
  }

  private serve(): void {
    if (this.queue.size === 0) return;
    this.backlogAtMs = performance.now();
    for (const hold of this.holds) {
      if (performance.now() - hold.startMs < HOLD_MS_MAX) break;
      this.end(hold, true);
    }
    for (;;) {
      const request = this.queue.shift((next) => this.partFor(next) !== undefined);
      if (request === undefined) break;
      this.queue.charge(request.flow, request.cost);
      request.start(this.hold(request, this.partFor(request) as Part));
    }
    this.queue.startSweeping();
  }

  private hold({ flow: [priority, , , , instance], cost }: Work, part: Part): Release {
    this.used[part] += cost;
    const isUrgent = priority === 'urgent';
    const hold = { part, instance, isUrgent, cost, startMs: performance.now(), inFlight: this.inFlight };
    this.holds.add(hold);
    this.count(hold, 1);
    return (isComplete) => {
      this.end(hold, isComplete);
      this.serve();
    };
  }

  private end(hold: Hold, isMeasured: boolean): void {
    if (!this.holds.delete(hold)) return;
    if (isMeasured) this.adapt(hold, performance.now() - hold.startMs);
    this.used[hold.part] -= hold.cost;
    this.count(hold, -1);
  }

  private count({ instance, isUrgent }: Hold, more: 1 | -1): void {
    const holds = this.holdsByInstance.get(instance) ?? { all: 0, urgent: 0 };
    holds.all += more;
    if (isUrgent) holds.urgent += more;
    if (holds.all === 0) this.holdsByInstance.delete(instance);
    else this.holdsByInstance.set(instance, holds);
  }

  private adapt({ cost, inFlight }: Hold, latencyMs: number): void {
    const { least, most } = this.limits;
    // The estimate rises only while this member has little in flight. It would otherwise follow the member's own queue.
    const isLight = Math.max(inFlight, this.inFlight) <= least / 4;
    if (latencyMs < this.unloadedMs) this.unloadedMs = latencyMs;
    else if (isLight) this.unloadedMs += SMOOTHING * (latencyMs - this.unloadedMs);
    const targetMs = TARGET.factor * this.unloadedMs + TARGET.queueingMs;
    const slack = Math.max(-1, 1 - latencyMs / targetMs);
    // A limit that is not reached must not grow, because a later burst could use all of it at once.
    if (isLight || (slack > 0 && this.queue.size === 0)) return;
    this.limit = Math.min(most, Math.max(least, this.limit + GAIN * slack * cost));
  }
}
