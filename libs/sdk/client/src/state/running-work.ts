import { onAbort } from '../swarm/waiting';

/** How long `close` waits for running functions (docs/limits.md). */
export const RUNNING_WAIT_MS = 10_000;

/** The functions that run under a client's locks and tickets. The client stays connected until they have ended. */
export class RunningWork {
  private count = 0;
  private readonly onIdle = new Set<() => void>();

  /** `abandoned` ends a wait early. */
  constructor(private readonly abandoned?: AbortSignal) {}

  get isIdle(): boolean {
    return this.count === 0;
  }

  /** Runs `work`, unless `closing` has aborted: `close` could then end its wait before `work` has ended. */
  async run<T>(closing: AbortSignal, work: () => T | PromiseLike<T>): Promise<T> {
    closing.throwIfAborted();
    this.count++;
    try {
      return await work();
    } finally {
      if (--this.count === 0) for (const notify of this.onIdle) notify();
    }
  }

  /** Resolves with true when the functions that are running have ended, or with false after RUNNING_WAIT_MS. */
  waitUntilIdle(): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        forget();
        this.onIdle.delete(end);
        resolve(this.isIdle);
      };
      const timer = setTimeout(end, RUNNING_WAIT_MS);
      const forget = onAbort(this.abandoned, end);
      this.onIdle.add(end);
      if (this.isIdle || this.abandoned?.aborted === true) end();
    });
  }
}
