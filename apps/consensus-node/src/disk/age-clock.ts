/** The clocks from which the age of decisions is determined. */
export interface AgeClocks {
  readonly logTime: () => number;
  readonly systemMs: () => number;
  readonly monotonicMs: () => number;
}

/** Above 1, so that the clock catches up after the machine has slept, or after a slow clock was corrected. */
const SPEED_MAX = 2;

/** The current time for retention by age. Deleting is irreversible, so this is the earliest of three estimates. */
export class AgeClock {
  private logTime: number;
  private logTimeAtMs: number;
  private ceiling: number;
  private readAtMs: number;

  constructor(private readonly clocks: AgeClocks) {
    this.logTime = clocks.logTime();
    this.readAtMs = clocks.monotonicMs();
    this.logTimeAtMs = this.readAtMs;
    this.ceiling = Math.max(clocks.systemMs(), this.logTime);
  }

  now(): number {
    const monotonicMs = this.clocks.monotonicMs();
    const systemMs = this.clocks.systemMs();
    if (this.clocks.logTime() !== this.logTime) {
      this.logTime = this.clocks.logTime();
      this.logTimeAtMs = monotonicMs;
    }
    // Log time stands still in an idle swarm, but one wrong clock cannot move it.
    const swarmMs = this.logTime + (monotonicMs - this.logTimeAtMs);
    // If all clocks jump ahead together, log time jumps too.
    const reachable = this.ceiling + SPEED_MAX * (monotonicMs - this.readAtMs);
    this.ceiling = Math.min(reachable, Math.max(systemMs, swarmMs));
    this.readAtMs = monotonicMs;
    return Math.min(systemMs, swarmMs, this.ceiling);
  }
}
