/** The bytes that were executed at one time. */
interface Sample {
  readonly waitedMs: number;
  readonly bytes: number;
}

/** Measures the recent executions, on a clock that runs only while envelopes wait. */
export class Throughput {
  private readonly samples: Sample[] = [];
  private bytes = 0;
  /** The reading of the clock from which the samples count. */
  private fromMs = 0;
  private waitedMs = 0;
  private updatedAt = 0;
  private idleSince: number | undefined = -Infinity;

  /** The rate up to the last execution, so that it does not fall while a leader withholds a batch. */
  get bytesPerMs(): number {
    return this.bytes / Math.max(1, this.measuredMs);
  }

  /** The average time between two executions. */
  get intervalMs(): number {
    return this.measuredMs / Math.max(1, this.samples.length);
  }

  /** The time for which envelopes have waited since the last execution. */
  get stalledMs(): number {
    return this.waitedMs - this.fromMs - this.measuredMs;
  }

  /** Call this whenever `isWaiting` may have changed. A pause of `pauseMaxMs` discards the measurement. */
  update(at: number, isWaiting: boolean, pauseMaxMs: number): void {
    const { idleSince } = this;
    if (idleSince === undefined) this.waitedMs += at - this.updatedAt;
    else if (at - idleSince >= pauseMaxMs) this.dropBefore(Infinity);
    this.updatedAt = at;
    this.idleSince = isWaiting ? undefined : (idleSince ?? at);
  }

  /** Adds bytes that were executed at the time of the last update, and drops those that are older than `spanMs`. */
  add(bytes: number, spanMs: number): void {
    this.samples.push({ waitedMs: this.waitedMs, bytes });
    this.bytes += bytes;
    this.dropBefore(this.waitedMs - spanMs);
  }

  private get measuredMs(): number {
    return (this.samples.at(-1)?.waitedMs ?? this.fromMs) - this.fromMs;
  }

  private dropBefore(waitedMs: number): void {
    const { samples } = this;
    for (let first = samples[0]; first !== undefined && first.waitedMs < waitedMs; first = samples[0]) {
      samples.shift();
      this.bytes -= first.bytes;
      this.fromMs = first.waitedMs;
    }
    if (samples.length === 0) this.fromMs = this.waitedMs;
  }
}
