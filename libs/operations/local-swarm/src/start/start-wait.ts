import { setTimeout as pause } from 'node:timers/promises';
import { type Reporter, usageError } from '@concordat/tooling';

const DEFAULT_TIMEOUT_MS = 10 * 60_000;
/** A start that takes longer shows that the machine is slow. */
const NORMAL_MS = 30_000;
const SLOWDOWN_MAX = 10;
const STEP_MS = 100;
/** The interval of a start that takes longer than usual, whose processes need the CPU time that polling costs. */
const SLOW_STEP_MS = 1_000;
const FIRST_NOTICE_MS = 15_000;
const NOTICE_INTERVAL_MS = 30_000;
const PROBE_TIMEOUT_MS = 2_000;
/**
 * The most that one round of polling adds to the waiting time. A longer round means that this process did not run, for
 * example after Ctrl-Z or while the machine was suspended, and says nothing about the other processes.
 */
const ROUND_MAX_MS = 5_000;

/** The system dependencies of a StartWait. Tests pass fakes. */
interface WaitSystem {
  readonly nowMs: () => number;
  /** Resolves after `ms`, or rejects when `signal` aborts. */
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly env: NodeJS.ProcessEnv;
}

const realSystem: WaitSystem = {
  nowMs: () => performance.now(),
  pause: (ms, signal) => pause(ms, undefined, { signal }),
  env: process.env,
};

/** Describes a process that runs, but does not respond. */
export const silenceText = (pid: number): string => `its process (pid ${pid}) does not respond`;

/** The options of `StartWait`. */
export interface StartWaitOptions {
  /** Ends the wait at once, with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the event `waiting` while the start takes longer than usual. */
  readonly output?: Pick<Reporter, 'event'> | undefined;
}

/** The result of polling the processes once. */
export interface Round<T> {
  /** Called when `waitedMs` includes this round. Any value but undefined ends the wait. */
  readonly result?: () => T | undefined;
  /** Completes the sentence "still waiting for ...". */
  readonly waitingFor: string;
}

const secondsText = (ms: number): string => `${Math.round(ms / 1_000)} s`;

function timeoutMsOf({ CONCORDAT_START_TIMEOUT_MS: text = '' }: NodeJS.ProcessEnv): number {
  if (text === '') return DEFAULT_TIMEOUT_MS;
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw usageError(`CONCORDAT_START_TIMEOUT_MS is "${text}": set it to a positive whole number of milliseconds.`);
}

/** Waits for starting processes up to CONCORDAT_START_TIMEOUT_MS, and tells the user about a long wait. */
export class StartWait {
  private readonly signal: AbortSignal;
  private readonly timeoutMs: number;
  private elapsedMs = 0;
  private noticeAtMs = FIRST_NOTICE_MS;

  constructor(
    private readonly options: StartWaitOptions = {},
    private readonly system = realSystem,
  ) {
    this.signal = options.signal ?? new AbortController().signal;
    this.timeoutMs = timeoutMsOf(system.env);
  }

  get waitedMs(): number {
    return this.elapsedMs;
  }

  get hasTimedOut(): boolean {
    return this.waitedMs >= this.timeoutMs;
  }

  /** The timeout for one request that asks a process for its status. */
  get probeTimeoutMs(): number {
    return this.scaled(PROBE_TIMEOUT_MS);
  }

  /** Says for an error message why the wait has ended. */
  get timeoutText(): string {
    return `the start has not finished within ${secondsText(this.waitedMs)}`;
  }

  /** Extends a duration that suits a machine of normal speed, in proportion to the time that this start has needed. */
  scaled(durationMs: number): number {
    return Math.round(durationMs * Math.min(SLOWDOWN_MAX, Math.max(1, this.waitedMs / NORMAL_MS)));
  }

  /** Calls `poll` until it returns a result. Resolves with undefined if the start times out first. */
  until<T>(poll: () => Round<T> | Promise<Round<T>>): Promise<T | undefined> {
    return this.during(new Promise<never>(() => undefined), poll);
  }

  /** Like `until`, but also settles as soon as `work` does. The caller must cancel `work` if the start times out. */
  async during<T>(work: Promise<T>, poll: () => Round<T> | Promise<Round<T>>): Promise<T | undefined> {
    const ended = new AbortController();
    const stopped = new Promise<never>((_, reject) => {
      const onAbort = (): void => reject(this.signal.reason as Error);
      if (this.signal.aborted) onAbort();
      this.signal.addEventListener('abort', onAbort, { signal: ended.signal });
    });
    try {
      return await Promise.race([stopped, work, this.repeat(poll, ended.signal)]);
    } finally {
      ended.abort();
    }
  }

  /** Waits for the interval between two polls or attempts. Rejects when `signal` aborts. */
  pause(signal: AbortSignal): Promise<void> {
    return this.system.pause(this.waitedMs < FIRST_NOTICE_MS ? STEP_MS : this.scaled(SLOW_STEP_MS), signal);
  }

  private async repeat<T>(poll: () => Round<T> | Promise<Round<T>>, ended: AbortSignal): Promise<T | undefined> {
    const { system } = this;
    for (let lastMs = system.nowMs(); ;) {
      const { result, waitingFor } = await poll();
      ended.throwIfAborted();
      const nowMs = system.nowMs();
      this.elapsedMs += Math.min(nowMs - lastMs, this.scaled(ROUND_MAX_MS));
      lastMs = nowMs;
      const value = result?.();
      if (value !== undefined) return value;
      if (this.hasTimedOut) return undefined;
      if (this.waitedMs >= this.noticeAtMs) this.notify(waitingFor);
      await this.pause(ended);
    }
  }

  private notify(waitingFor: string): void {
    const { waitedMs } = this;
    this.noticeAtMs = waitedMs + NOTICE_INTERVAL_MS;
    this.options.output?.event(
      { event: 'waiting', waiting_for: waitingFor, waited_ms: Math.round(waitedMs) },
      `after ${secondsText(waitedMs)}, still waiting for ${waitingFor}. Ctrl-C stops the start.`,
    );
  }
}
