import { type Millis, millis } from '@concordat/protocol';

/** The time of a test swarm, and the one timer with which its member checks leases, tickets and waiting calls. */
export class SwarmClock {
  private aheadMs = 0;
  private latestMs = 0;
  private check: (() => void) | undefined;
  private timer: { readonly handle: NodeJS.Timeout; readonly clear: typeof clearTimeout } | undefined;
  private isPaused = false;
  private openCalls = 0;

  /** Follows `Date.now()`, which a test may have replaced, but stands still if that goes back. */
  readonly now = (): Millis => {
    this.latestMs = Math.max(this.latestMs, Date.now() + this.aheadMs);
    return millis(this.latestMs);
  };

  /** The time without the advances. The waits of calls use it, because their clients' timeouts do not advance. */
  readonly callTimeMs = (): number => this.now() - this.aheadMs;

  jump(ms: number): void {
    this.latestMs = this.now() + ms;
    this.aheadMs += ms;
  }

  /** Keeps the member from checking anything until `work` has ended. Call `checkNow` afterwards. */
  async withoutChecks(work: () => Promise<void>): Promise<void> {
    this.isPaused = true;
    await work().finally(() => (this.isPaused = false));
  }

  /** Replaces the timer. Returns a function that cancels it. */
  setTimer(check: () => void, delayMs: number): () => void {
    this.cancel();
    this.check = check;
    // A test may switch between real and fake timers, and each kind has its own `clearTimeout`.
    this.timer = { handle: setTimeout(() => this.checkNow(), delayMs), clear: clearTimeout };
    this.holdProcess();
    return () => this.cancel();
  }

  /** Runs the timer's callback early. The member then sets the next timer, if it has anything to check. */
  checkNow(): void {
    const { check } = this;
    if (this.isPaused) return;
    this.cancel();
    check?.();
  }

  /** Keeps the process alive during a call, as its socket would. A forgotten swarm does not keep it alive. */
  async during<T>(call: Promise<T>): Promise<T> {
    this.openCalls++;
    this.holdProcess();
    try {
      return await call;
    } finally {
      this.openCalls--;
      this.holdProcess();
    }
  }

  private holdProcess(): void {
    if (this.openCalls > 0) this.timer?.handle.ref();
    else this.timer?.handle.unref();
  }

  private cancel(): void {
    const { handle, clear } = this.timer ?? {};
    clear?.(handle);
    this.timer = undefined;
    this.check = undefined;
  }
}
