import { decodeJson, encodeJson, storageKeyOf } from '../layout';
import type { Store } from '../store';
import { maximumAfter, withValue, type Maxima } from './maxima';

interface Reading {
  /** The log time of the reading. */
  readonly time: number;
  readonly clock: number;
  /** The intervals between readings, each at the clock value of its end. */
  readonly gaps: Maxima;
}

/** The least log time between two stored readings. A reading for each batch would slow down every write. */
const READING_MS = 60_000;

/**
 * Measures the age of records (Spec §15.11, §19.6). Members cannot tell an idle period from a jump of log time, so the
 * longest gap since a record's start never counts. The clock also continues in a successor whose log time is earlier.
 */
export class AgeClock {
  private readonly storageKey: Uint8Array;
  private last: Reading | undefined;

  constructor(
    private readonly store: Store,
    name = 'clock',
  ) {
    this.storageKey = storageKeyOf('retention', name);
    const stored = store.tree.get(this.storageKey);
    this.last = stored && (decodeJson(stored) as Reading);
  }

  /** Returns the clock's value at a log time. */
  at(time: number): number {
    return this.last === undefined ? 0 : this.last.clock + Math.max(0, time - this.last.time);
  }

  /** Returns the longest interval without a write since the clock had the value `clock`. */
  longestGapSince(clock: number): number {
    return maximumAfter(this.last?.gaps ?? [], clock);
  }

  /** Must be called before the clock is used in a batch. */
  advance(time: number): void {
    const { last } = this;
    const gap = time - (last?.time ?? time);
    if (last !== undefined && gap >= 0 && gap < READING_MS) return;
    const clock = this.at(time);
    this.last = { time, clock, gaps: gap > 0 ? withValue(last?.gaps ?? [], clock, gap) : (last?.gaps ?? []) };
    this.store.tree.put(this.storageKey, encodeJson(this.last));
  }
}
