/** The bytes that were executed at one time. */
interface Sample {
  readonly at: number;
  readonly bytes: number;
}

/** Measures the bytes per millisecond that were recently executed, while envelopes waited without a break. */
export class Throughput {
  private readonly samples: Sample[] = [];
  private bytes = 0;
  /** The start of the time in which the samples were executed. Undefined while nothing waits. */
  private since: number | undefined;

  /** The rate up to the last execution, so that it does not fall while a leader withholds a batch. */
  get bytesPerMs(): number {
    const last = this.samples.at(-1);
    return last === undefined ? 0 : this.bytes / Math.max(1, last.at - (this.since ?? last.at));
  }

  get lastExecutedAt(): number {
    return this.samples.at(-1)?.at ?? -Infinity;
  }

  /** Starts to measure, unless a measurement is running. */
  start(at: number): void {
    this.since ??= at;
  }

  /** Adds executed bytes, and forgets those that are older than `spanMs`. */
  add(bytes: number, at: number, spanMs: number): void {
    const { samples } = this;
    samples.push({ at, bytes });
    this.bytes += bytes;
    for (let first = samples[0]; first !== undefined && first.at < at - spanMs; first = samples[0]) {
      samples.shift();
      this.bytes -= first.bytes;
      this.since = first.at;
    }
  }

  /** Forgets the rate, because the links may be different when the next envelopes arrive. */
  stop(): void {
    this.samples.length = 0;
    this.bytes = 0;
    this.since = undefined;
  }
}
