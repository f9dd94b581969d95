import { type Batch, type Digest, type Millis, dropOldest } from '@concordat/protocol';
import { DURATION_UNKNOWN } from '@concordat/records';

/** When envelopes came here first, until they are decided. Bounded: the oldest go first. For measuring only. */
export class Arrivals {
  private readonly times = new Map<Digest, Millis>();

  constructor(private readonly max: number) {}

  note(id: Digest, at: Millis): void {
    if (this.times.has(id)) return;
    this.times.set(id, at);
    dropOldest(this.times, this.max);
  }

  /** For each envelope of a decided batch the milliseconds since its arrival; forgets them. */
  takeDurations(batch: Batch | undefined, now: Millis): number[] {
    return (batch?.envelopes ?? []).map(({ id }) => {
      const at = this.times.get(id);
      if (at === undefined) return DURATION_UNKNOWN;
      this.times.delete(id);
      return Math.min(now - at, DURATION_UNKNOWN - 1);
    });
  }
}
