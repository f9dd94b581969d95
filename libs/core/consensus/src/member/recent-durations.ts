/** The newest measurements of a duration. Unlike an average, a quantile ignores those that faulty members prolong. */
export class RecentDurations {
  private readonly samples: number[] = [];
  private added = 0;

  constructor(private readonly samplesMax: number) {}

  add(ms: number): void {
    this.samples[this.added++ % this.samplesMax] = Math.max(0, ms);
  }

  /** Returns the duration that the given fraction of the measurements does not exceed, or 0 if there are none. */
  quantileMs(fraction: number): number {
    return this.samples.toSorted((a, b) => a - b)[Math.ceil(fraction * this.samples.length) - 1] ?? 0;
  }
}
