const BUSY_SHARE = 1 / 2;
/** A member has nothing to do while its leader pauses, so it must remember that it was busy before. */
const MEMORY_MS = 1_000;

/** Measures the load of the main thread. Unlike a backlog, it does not grow when a leader delays its proposals. */
export class Utilization {
  private last = performance.eventLoopUtilization();
  private busyAtMs = -Infinity;

  get isBusy(): boolean {
    return performance.now() - this.busyAtMs < MEMORY_MS;
  }

  /** Call this once per heartbeat interval. */
  sample(): void {
    if (performance.eventLoopUtilization(this.last).utilization >= BUSY_SHARE) this.busyAtMs = performance.now();
    this.last = performance.eventLoopUtilization();
  }
}
