import { type CodeRequest, runsCode, type StateOperation } from '@concordat/shared-state';
import { CallQueue, isOfMember, type Job, overloaded, type WaitingJob } from './call-queue';
import { CallWindows } from './call-windows';
import { FunctionCosts, nameOf } from './function-costs';

/** A function is slow above this average. Steps decide, because a pause of the process can make any run long. */
export const SLOW_STEPS = 10_000;
/** The part of the main thread's time that all slow functions get together. */
const SHARE = 1 / 4;
/** The pause that a function may save up, so that an occasional request does not wait. */
const CREDIT_MS = 200;
/** The pause that a function may owe before it gets no part in read rounds. Several members can admit at one moment. */
const ROUND_DEBT_MS = 500;
/** The rounds of one sender that may overtake a waiting call. A read can need three attempts. */
const OVERTAKES_MAX = 3;
/** The longest pause. A member that catches up runs the calls of a long period in a short time. */
const DEBT_MS_MAX = 4_000;
const FORGET_MS = 60_000;
const SMOOTHING = 1 / 4;

/** Returns the sorted names of the functions that the requests run. */
export const functionsIn = (requests: readonly StateOperation[]): string[] =>
  [...new Set(requests.filter(runsCode).map(nameOf))].sort();

/** The pauses of one slow function, and the calls that wait for them to end. Times are from `performance.now()`. */
class Pace {
  readonly queue: CallQueue<WaitingJob & { readonly job: Job; readonly start: () => void }>;
  /** The end of the pause for the runs so far. */
  pausedUntilMs = -Infinity;
  /** The expected end of the pause after the admitted calls have run too. */
  private reservedUntilMs = -Infinity;
  /** The call that was admitted last, and the start of the pause that it has reserved. */
  private latest: { readonly job: Job; readonly dueMs: number } | undefined;
  /** By sender, the rounds that have run while the next call was waiting. */
  private readonly overtakes = new Map<string, number>();
  /** The sender of the last round within ROUND_DEBT_MS, and those of the rounds after it. */
  private readonly debtors = new Set<string>();
  private pauseMs = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    readonly sha256: string,
    public steps: number,
    onRefused: () => void,
  ) {
    this.queue = new CallQueue({ credit: 1, onRefused });
  }

  enter(job: Job): Promise<void> {
    return new Promise((start, refuse) => {
      this.queue.push({ ...job, job, start, refuse });
      this.serve();
    });
  }

  leave(job: Job): void {
    if (this.latest?.job !== job) return;
    this.reservedUntilMs = this.latest.dueMs;
    this.latest = undefined;
    this.serve();
  }

  /** One sender's rounds could keep the debt at its limit, so each other sender may then still run one round. */
  admitsRound(sender: string): boolean {
    const overtakes = this.queue.size === 0 ? 0 : (this.overtakes.get(sender) ?? 0) + 1;
    if (overtakes > OVERTAKES_MAX) return false;
    if (this.pausedUntilMs <= performance.now() + ROUND_DEBT_MS) this.debtors.clear();
    else if (this.debtors.size === 0 || this.debtors.has(sender)) return false;
    this.overtakes.set(sender, overtakes);
    this.debtors.add(sender);
    return true;
  }

  pause(startMs: number, pauseMs: number): void {
    this.pauseMs = Math.min(pauseMs, DEBT_MS_MAX);
    this.pausedUntilMs = Math.min(startMs + DEBT_MS_MAX, Math.max(this.pausedUntilMs, startMs - CREDIT_MS) + pauseMs);
  }

  end(): void {
    clearTimeout(this.timer);
    for (const { start } of this.queue.removeWhere(() => true)) start();
  }

  private serve(): void {
    clearTimeout(this.timer);
    const nowMs = performance.now();
    const dueMs = Math.max(this.pausedUntilMs, this.reservedUntilMs, nowMs - CREDIT_MS);
    const next = dueMs <= nowMs ? this.queue.shift() : undefined;
    if (next !== undefined) {
      this.reservedUntilMs = dueMs + this.pauseMs;
      this.latest = { job: next.job, dueMs };
      this.queue.charge(next.flow, 1);
      this.overtakes.clear();
      next.start();
    }
    if (this.queue.size > 0) this.timer = setTimeout(() => this.serve(), Math.max(0, dueMs - nowMs)).unref();
    this.queue.startSweeping();
  }
}

/**
 * Limits the time that the slow functions of applications take. A run cannot be interrupted, and delays one vote by
 * its whole duration, so each run is followed by a pause in which this member admits no request for that function.
 * Every member runs every call and every linearizable query, so the pauses also cover what other members have admitted.
 */
export class SlowFunctions {
  /** Many runs of a function that is not slow also take time, so the cost windows count them. */
  readonly costs = new FunctionCosts();
  readonly windows = new CallWindows(() => this.onRefused());
  private readonly paces = new Map<string, Pace>();

  constructor(private readonly onRefused: () => void) {}

  get isEmpty(): boolean {
    return this.paces.size === 0;
  }

  get waiting(): number {
    return [...this.paces.values()].reduce((sum, { queue }) => sum + queue.size, this.windows.waiting);
  }

  /** Waits for the turn of each slow function in the requests, if there is one. Rejects with OVERLOADED. */
  enter(job: Job, requests: readonly StateOperation[]): Promise<unknown> | undefined {
    const paces = this.pacesOf(requests);
    return paces.length === 0 ? undefined : Promise.all(paces.map((pace) => pace.enter(job)));
  }

  /** Cancels the pauses that an ended call has reserved. A run has caused its own pause, and a refusal needs none. */
  leave(job: Job): void {
    for (const pace of this.paces.values()) pace.leave(job);
  }

  /** Throws OVERLOADED if a read round, which has no time to wait, would run a function that is far above its share. */
  checkRound(reads: readonly StateOperation[], job: Job): void {
    const [, party] = job.flow;
    const sender = isOfMember(job) ? party : 'not a member';
    if (this.pacesOf(reads).every((pace) => pace.admitsRound(sender))) return;
    this.onRefused();
    throw overloaded();
  }

  /** See `RunObserver`. */
  onRun(request: CodeRequest, sha256: string): (steps: number) => void {
    const startMs = performance.now();
    return (steps) => {
      this.windows.onRun(request, steps);
      this.costs.record(request, Math.min(steps, SLOW_STEPS));
      if (this.isEmpty && steps <= SLOW_STEPS) return;
      const name = nameOf(request);
      if (this.paces.get(name)?.sha256 !== sha256) this.forget(name);
      if (!this.paces.has(name) && steps > SLOW_STEPS) this.paces.set(name, new Pace(sha256, steps, this.onRefused));
      this.charge(name, steps, startMs);
    };
  }

  private charge(name: string, steps: number, startMs: number): void {
    const pace = this.paces.get(name);
    if (pace === undefined) return;
    const others = [...this.paces.values()].filter((each) => each !== pace && each.pausedUntilMs > startMs - CREDIT_MS);
    pace.pause(startMs, ((performance.now() - startMs) * (1 + others.length)) / SHARE);
    pace.steps += SMOOTHING * (steps - pace.steps);
    if (pace.steps <= SLOW_STEPS) this.forget(name);
  }

  private forget(name: string): void {
    this.paces.get(name)?.end();
    this.paces.delete(name);
  }

  private pacesOf(requests: readonly StateOperation[]): Pace[] {
    if (this.isEmpty) return [];
    const oldestMs = performance.now() - FORGET_MS;
    for (const [name, { pausedUntilMs }] of this.paces) if (pausedUntilMs < oldestMs) this.forget(name);
    return functionsIn(requests).flatMap((name) => this.paces.get(name) ?? []);
  }
}
