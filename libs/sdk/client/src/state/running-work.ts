import { onAbort } from '../swarm/waiting';

/** How long `close` waits for running functions and held locks (docs/limits.md). */
export const RUNNING_WAIT_MS = 10_000;

/** A client's held locks, and the functions under its locks and tickets. The client stays connected until they end. */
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
    const end = this.begin();
    try {
      return await work();
    } finally {
      end();
    }
  }

  /** Counts work until the returned function is called, which must happen exactly once. */
  begin(): () => void {
    this.count++;
    return () => {
      if (--this.count === 0) for (const notify of this.onIdle) notify();
    };
  }

  /** Resolves with true when all work has ended, or with false after RUNNING_WAIT_MS. */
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
