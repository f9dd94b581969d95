import { setTimeout as pause } from 'node:timers/promises';
import { type Reporter } from '@concordat/tooling';
import { readUsage, type ReadUsage } from './process-usage';
import { StartProgress, type Observation } from './start-progress';

const STEP_MS = 100;
/** The interval of a start that takes longer than usual, whose processes need the CPU time that polling costs. */
const SLOW_STEP_MS = 1_000;
/** A start of normal length ends before the first sample, which starts a program on macOS and Windows. */
const SAMPLE_INTERVAL_MS = 5_000;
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
  readonly readUsage: ReadUsage;
}

const realSystem: WaitSystem = {
  nowMs: () => performance.now(),
  pause: (ms, signal) => pause(ms, undefined, { signal }),
  readUsage,
};

/** The options of `StartWait`. */
export interface StartWaitOptions {
  /** Ends the wait at once, with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the event `waiting` while the start takes longer than usual. */
  readonly output?: Pick<Reporter, 'event'> | undefined;
}

/** The result of polling the processes once. */
export interface Round<T> {
  /** Called when `progress` includes this round. Any value but undefined ends the wait. */
  readonly result?: () => T | undefined;
  readonly observed: readonly Observation[];
  /** Completes the sentence "still waiting for ...". */
  readonly waitingFor: string;
}

const secondsText = (ms: number): string => `${Math.round(ms / 1_000)} s`;

/** Waits for starting processes for as long as they make progress, and tells the user about a long wait. */
export class StartWait {
  readonly progress = new StartProgress();
  private readonly signal: AbortSignal;
  private sampleAtMs = SAMPLE_INTERVAL_MS;
  private noticeAtMs = FIRST_NOTICE_MS;

  constructor(
    private readonly options: StartWaitOptions = {},
    private readonly system = realSystem,
  ) {
    this.signal = options.signal ?? new AbortController().signal;
  }

  /** The timeout for one request that asks a process for its status. */
  get probeTimeoutMs(): number {
    return this.progress.scaled(PROBE_TIMEOUT_MS);
  }

  /** Says for an error message why the wait has ended. */
  get stallText(): string {
    return `the start has made no progress for ${secondsText(this.progress.sinceProgressMs)}`;
  }

  /** Describes a process that does not respond. */
  silenceText(pid: number): string {
    const inactiveMs = this.progress.inactiveMs(pid);
    if (inactiveMs === undefined) return 'it does not respond';
    if (inactiveMs < SAMPLE_INTERVAL_MS) return `its process (pid ${pid}) is working, but does not respond yet`;
    return `its process (pid ${pid}) does not respond and has done no work for at least ${secondsText(inactiveMs)}, so it may be suspended or blocked by its disk`;
  }

  /** Calls `poll` until it returns a result. Resolves with undefined if the start stalls first. */
  until<T>(poll: () => Round<T> | Promise<Round<T>>): Promise<T | undefined> {
    return this.during(new Promise<never>(() => undefined), poll);
  }

  /** Like `until`, but also settles as soon as `work` does. The caller must cancel `work` if the start stalls. */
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
    const { progress } = this;
    return this.system.pause(progress.waitedMs < FIRST_NOTICE_MS ? STEP_MS : progress.scaled(SLOW_STEP_MS), signal);
  }

  private async repeat<T>(poll: () => Round<T> | Promise<Round<T>>, ended: AbortSignal): Promise<T | undefined> {
    const { progress, system } = this;
    for (let lastMs = system.nowMs(); ;) {
      const { result, observed, waitingFor } = await poll();
      ended.throwIfAborted();
      const nowMs = system.nowMs();
      progress.advance(Math.min(nowMs - lastMs, progress.scaled(ROUND_MAX_MS)));
      lastMs = nowMs;
      for (const observation of observed) progress.onObservation(observation);
      const value = result?.();
      if (value !== undefined) return value;
      if (progress.waitedMs >= this.sampleAtMs) await this.sample(observed);
      ended.throwIfAborted();
      if (progress.isStalled) return undefined;
      if (progress.waitedMs >= this.noticeAtMs) this.notify(waitingFor);
      await this.pause(ended);
    }
  }

  private async sample(observed: readonly Observation[]): Promise<void> {
    this.sampleAtMs = this.progress.waitedMs + SAMPLE_INTERVAL_MS;
    const running = observed.flatMap(({ pid, responds }) => (pid === undefined ? [] : [{ pid, responds }]));
    if (running.length === 0) return;
    const usage = await this.system.readUsage(running.map(({ pid }) => pid));
    for (const { pid, responds } of running) this.progress.onUsage(pid, responds, usage.get(pid));
  }

  private notify(waitingFor: string): void {
    const { waitedMs } = this.progress;
    this.noticeAtMs = waitedMs + NOTICE_INTERVAL_MS;
    this.options.output?.event(
      { event: 'waiting', waiting_for: waitingFor, waited_ms: Math.round(waitedMs) },
      `after ${secondsText(waitedMs)}, still waiting for ${waitingFor}. Ctrl-C stops the start.`,
    );
  }
}
