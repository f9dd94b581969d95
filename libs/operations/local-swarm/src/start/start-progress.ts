import { type ProcessUsage } from './process-usage';

/** A start has stalled after this long without progress, on a machine of normal speed. */
const STALL_MS = 30_000;
const SLOWDOWN_MAX = 10;
/**
 * How long activity counts as progress after the last definite progress. A process that waits for a slow disk and a
 * process that only runs its timers both use a little CPU time, and only this limit tells them apart.
 */
const ACTIVITY_MAX_MS = 10 * 60_000;
/** The CPU time that is definite progress of a process that does not respond yet: 1 % of a core in ACTIVITY_MAX_MS. */
const WORK_CPU_MS = ACTIVITY_MAX_MS / 100;
/** A process that responds is active only if it uses this share of a core. Heartbeats and retries use much less. */
const BUSY_SHARE = 0.5;

/** What the latest request to a starting process has shown. */
export interface Observation {
  readonly name: string;
  /** Undefined if no process runs, or if its work cannot complete the start. */
  readonly pid: number | undefined;
  readonly responds: boolean;
  /** Numbers that grow as the process comes closer to being ready, such as its executed decisions. */
  readonly reached?: Readonly<Record<string, number>>;
  /** The names in `reached` whose growth is only activity, because clients can make them grow for ever. */
  readonly unbounded?: readonly string[];
}

interface Sample extends ProcessUsage {
  readonly atMs: number;
  readonly changedAtMs: number;
  /** The CPU time at the last definite progress of this process. */
  readonly countedCpuMs: number;
}

/**
 * Decides whether starting processes make progress. A fixed timeout cannot: it is too short for a slow machine or a
 * large state, or too long for a frozen process. This class has no clock, and learns the time from `advance`.
 */
export class StartProgress {
  private nowMs = 0;
  private progressAtMs = 0;
  private definiteAtMs = 0;
  private readonly highest = new Map<string, number>();
  private readonly samples = new Map<number, Sample>();

  get waitedMs(): number {
    return this.nowMs;
  }

  get sinceProgressMs(): number {
    return this.nowMs - this.progressAtMs;
  }

  get isStalled(): boolean {
    return this.sinceProgressMs >= this.scaled(STALL_MS);
  }

  /** Extends a duration that suits a machine of normal speed, in proportion to the time that this start has needed. */
  scaled(durationMs: number): number {
    return Math.round(durationMs * Math.min(SLOWDOWN_MAX, Math.max(1, this.progressAtMs / STALL_MS)));
  }

  advance(elapsedMs: number): void {
    this.nowMs += elapsedMs;
  }

  /** Only a new maximum is progress, so that a process that restarts or reconnects for ever does not extend the wait. */
  onObservation({ name, responds, reached, unbounded }: Observation): void {
    for (const [what, value] of Object.entries({ ...reached, responds: Number(responds) })) {
      const key = `${name} ${what}`;
      if (value <= (this.highest.get(key) ?? 0)) continue;
      this.highest.set(key, value);
      if (unbounded?.includes(what) === true) this.onActivity();
      else this.onDefiniteProgress();
    }
  }

  /** Unknown usage counts as activity of a process that does not respond, because that process may well be working. */
  onUsage(pid: number, responds: boolean, usage: ProcessUsage | undefined): void {
    if (usage === undefined) {
      if (!responds) this.onActivity();
      return;
    }
    const { nowMs } = this;
    const last = this.samples.get(pid) ?? { ...usage, atMs: nowMs, changedAtMs: nowMs, countedCpuMs: usage.cpuMs };
    const hasChanged = usage.cpuMs !== last.cpuMs || usage.ioCalls !== last.ioCalls;
    const hasWorked = !responds && usage.cpuMs - last.countedCpuMs >= WORK_CPU_MS;
    const isBusy = usage.cpuMs - last.cpuMs > (nowMs - last.atMs) * BUSY_SHARE;
    if (hasWorked) this.onDefiniteProgress();
    else if (responds ? isBusy : hasChanged) this.onActivity();
    this.samples.set(pid, {
      ...usage,
      atMs: nowMs,
      changedAtMs: hasChanged ? nowMs : last.changedAtMs,
      countedCpuMs: hasWorked || responds ? usage.cpuMs : last.countedCpuMs,
    });
  }

  /** Returns how long a process is known to have done no work at all, or undefined if its usage is unknown. */
  inactiveMs(pid: number): number | undefined {
    const sample = this.samples.get(pid);
    return sample && sample.atMs - sample.changedAtMs;
  }

  private onDefiniteProgress(): void {
    this.definiteAtMs = this.nowMs;
    this.progressAtMs = this.nowMs;
  }

  private onActivity(): void {
    if (this.nowMs - this.definiteAtMs <= ACTIVITY_MAX_MS) this.progressAtMs = this.nowMs;
  }
}
