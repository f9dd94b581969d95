/** The schedule of a periodic task. */
export interface Schedule {
  /** The delay between two runs, unless the task is woken earlier. */
  readonly periodMs: number;
  /** If set, the delay doubles after each run without work, up to this limit. */
  readonly periodMaxMs?: number;
  /** The minimum delay after a run that did some work. */
  readonly restMs?: number;
}

/** Runs a task periodically, or earlier when `wake` is called. Runs never overlap. */
export class PeriodicTask {
  private readonly ended: Promise<void>;
  private delayMs: number;
  private isAwake = false;
  private isUrgent = false;
  private isStopped = false;
  private wakeUp: () => void = () => undefined;

  /** Starts the first run immediately. `task` must not reject, and resolves with true if it did some work. */
  constructor(
    private readonly task: () => Promise<boolean>,
    private readonly schedule: Schedule,
  ) {
    this.delayMs = schedule.periodMs;
    this.ended = this.run();
  }

  /** Starts the next run as soon as the minimum delay has passed. If `isUrgent` is true, skips that delay too. */
  wake(isUrgent = false): void {
    this.isAwake = true;
    this.isUrgent ||= isUrgent;
    this.wakeUp();
  }

  /** Makes the next delay `periodMs` again. Call this when a run fails, because work may be waiting. */
  resetBackoff(): void {
    this.delayMs = this.schedule.periodMs;
  }

  /** Stops the task. Resolves when the current run has finished. */
  stop(): Promise<void> {
    this.isStopped = true;
    this.wake(true);
    return this.ended;
  }

  private async run(): Promise<void> {
    const { periodMs, periodMaxMs = periodMs, restMs = 0 } = this.schedule;
    while (!this.isStopped) {
      if (this.isAwake) this.resetBackoff();
      [this.isAwake, this.isUrgent] = [false, false];
      if (await this.task()) {
        this.resetBackoff();
        await this.sleep(restMs, () => this.isUrgent);
      }
      await this.sleep(this.delayMs, () => this.isAwake);
      this.delayMs = Math.min(2 * this.delayMs, periodMaxMs);
    }
  }

  private async sleep(forMs: number, isOver: () => boolean): Promise<void> {
    if (isOver() || forMs <= 0) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, forMs);
      this.wakeUp = () => {
        if (!isOver()) return;
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
