import { internalOperations } from '@concordat/api';
import { CallQueue, type Job, type WaitingJob } from './call-queue';
import { ATTEST_GETS, RoundPauses } from './round-pauses';

interface Step extends WaitingJob {
  readonly job: Job;
  readonly start: () => void;
}

/** The time that callers get in each turn of the event loop. The replica host gets as much. */
export const SLICE_MS = 4;
const SHORT_SLICE_MS = SLICE_MS / 16;
const CREDIT_MS = 20;
/**
 * A caller is charged at most this multiple of the operation's average step. A pause of the whole process, such as a
 * garbage collection, would otherwise cost one arbitrary caller hundreds of its turns.
 */
const OUTLIER_FACTOR = 4;
/** Most steps of an internal operation are tiny, so its average would hide the large rounds of one caller. */
const INTERNAL: ReadonlySet<string> = new Set([ATTEST_GETS, ...internalOperations()]);
const INTERNAL_CHARGE_MS_MAX = 100;
const SMOOTHING = 1 / 16;

/** Node.js runs a tick that a promise callback has scheduled only when no promise callbacks are left. */
const afterPromises = (callback: () => void): void => void Promise.resolve().then(() => process.nextTick(callback));

/**
 * Shares the main thread. A step is the code that runs from `await enter(job)` until it waits for I/O or a timer, and
 * includes the encoding of a response. Steps run one at a time, in fair order, and their cost is their duration.
 *
 * A step cannot be interrupted. If it exceeds the slice, callers get no time in the next turns of the event loop. Those
 * turns belong to votes and timers, and take only microseconds if there are none.
 */
export class TimeSlices {
  /** The job whose step is running. */
  current: Job | undefined;
  /** The total time of all steps, without pauses of the whole process. */
  usedMs = 0;
  private readonly queue: CallQueue<Step>;
  private readonly pauses: RoundPauses<Step>;
  private readonly averageMs = new Map<string, number>();
  private leftMs = SLICE_MS;
  private nextSliceMs = SLICE_MS;
  private isServing = false;
  private isRefilling = false;

  constructor(onRefused: () => void) {
    this.queue = new CallQueue({ credit: CREDIT_MS, onRefused });
    const idleMs = (): number => performance.nodeTiming.idleTime;
    this.pauses = new RoundPauses({ idleMs, resume: (step) => this.push(step), onRefused });
  }

  get waiting(): number {
    return this.queue.size + this.pauses.waiting;
  }

  /** Waits for the first step of a call. Rejects with OVERLOADED. */
  enter(job: Job): Promise<void> {
    return this.wait(job, job.refuseAtMs);
  }

  /** Waits for a further step of a call that has waited for something else. Never rejects. */
  resume(job: Job): Promise<void> | undefined {
    return this.current === job ? undefined : this.wait(job, Infinity);
  }

  /** Gives callers less time in the next turn of the event loop, because other work needs many turns. */
  shortenNextSlice(): void {
    this.nextSliceMs = SHORT_SLICE_MS;
  }

  private wait(job: Job, refuseAtMs: number): Promise<void> {
    return new Promise((start, refuse) => this.push({ job, flow: job.flow, refuseAtMs, start, refuse }));
  }

  private push(step: Step): void {
    this.queue.push(step);
    if (this.isServing) return;
    this.isServing = true;
    afterPromises(() => this.serve());
  }

  private serve(): void {
    let step = this.leftMs > 0 ? this.queue.shift() : undefined;
    while (step !== undefined && this.pauses.holds(step)) step = this.queue.shift();
    this.current = step?.job;
    this.isServing = step !== undefined;
    if (step === undefined) {
      this.queue.startSweeping();
      this.refillInNextTurn();
      return;
    }
    const startMs = performance.now();
    step.start();
    afterPromises(() => {
      this.charge(step, performance.now() - startMs);
      this.serve();
    });
  }

  private charge({ job, flow }: Step, elapsedMs: number): void {
    const [, , , operation] = flow;
    const averageMs = this.averageMs.get(operation) ?? Math.min(elapsedMs, SLICE_MS);
    this.averageMs.set(operation, averageMs + SMOOTHING * (elapsedMs - averageMs));
    const chargeMsMax = INTERNAL.has(operation) ? INTERNAL_CHARGE_MS_MAX : OUTLIER_FACTOR * averageMs;
    this.queue.charge(flow, Math.min(elapsedMs, chargeMsMax));
    this.usedMs += Math.min(elapsedMs, chargeMsMax);
    this.leftMs -= elapsedMs;
    this.pauses.charge(job, elapsedMs);
  }

  /** A refill costs an idle member a turn of the event loop, so it waits until half of the slice is used. */
  private refillInNextTurn(): void {
    if (this.isRefilling || this.leftMs > SLICE_MS / 2) return;
    this.isRefilling = true;
    setImmediate(() => {
      this.isRefilling = false;
      this.leftMs = Math.min(SLICE_MS, this.leftMs + this.nextSliceMs);
      this.nextSliceMs = SLICE_MS;
      if (!this.isServing) this.serve();
    });
  }
}
