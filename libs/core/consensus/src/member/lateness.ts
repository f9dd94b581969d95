/** The time by which a leader is behind an honest one. It decreases with time, so that rare pauses never add up. */
export class Lateness {
  private ms = 0;
  private at = 0;

  /** `forgivenShare` is the fraction of the elapsed time by which the lateness decreases. */
  constructor(private readonly forgivenShare: number) {}

  msAt(at: number): number {
    return Math.max(0, this.ms - this.forgivenShare * Math.max(0, at - this.at));
  }

  /** Adds a delay, which is negative if the leader was early. A leader cannot save time for later. */
  add(delayMs: number, at: number, maxMs: number): void {
    this.ms = Math.min(maxMs, Math.max(0, this.msAt(at) + delayMs));
    this.at = Math.max(this.at, at);
  }
}
