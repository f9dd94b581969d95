import { DAY_MS } from '@concordat/protocol';
import { type FolderUsage } from '@concordat/storage';
import { type RetentionLimits } from './retention-limits';

const SAMPLE_INTERVAL_MS = 600_000;
/** A shorter time would turn the first decisions after a start into a very high rate. */
const OBSERVED_MS_MIN = 10_000;

/** The rate at which a counter has grown in the last day, or since its first sample if that is more recent. */
export class DailyRate {
  private samples: { readonly atMs: number; readonly total: number }[] = [];
  perDay = 0;

  sample(atMs: number, total: number): void {
    if (atMs - (this.samples.at(-1)?.atMs ?? -Infinity) >= SAMPLE_INTERVAL_MS)
      this.samples = [...this.samples.filter((sample) => atMs - sample.atMs <= DAY_MS), { atMs, total }];
    const [first = { atMs, total }] = this.samples;
    this.perDay = ((total - first.total) * DAY_MS) / Math.max(OBSERVED_MS_MIN, atMs - first.atMs);
  }
}

/** The measurements from which the disk use is forecast. */
export interface ForecastBasis {
  readonly usage: Pick<FolderUsage, 'totalBytes' | 'decisionBytes' | 'indexBytes'>;
  readonly limits: RetentionLimits;
  readonly storedSequences: number;
  readonly decisionBytesPerDay: number;
  /** The free space above the reserve. */
  readonly roomBytes: number;
}

export interface Forecast {
  /** The size of a day's decisions and their index entries. */
  readonly bytesPerDay: number;
  /** The time until new writes are rejected. Infinity if a limit is reached first, or if nothing is written. */
  readonly daysLeft: number;
}

/** The index is at most this fraction of the decisions that it covers. It can also cover deleted decisions. */
const INDEX_RATIO_MAX = 0.25;

export function forecast({ usage, limits, storedSequences, decisionBytesPerDay, roomBytes }: ForecastBasis): Forecast {
  const { totalBytes, decisionBytes, indexBytes } = usage;
  const indexPerDay = decisionBytesPerDay * Math.min(INDEX_RATIO_MAX, indexBytes / Math.max(1, decisionBytes));
  const bytesPerDay = decisionBytesPerDay + indexPerDay;
  if (roomBytes <= 0) return { bytesPerDay, daysLeft: 0 };
  // How much the directory can still grow under each limit.
  const bySize = limits.bytes - totalBytes;
  const byAge = (bytesPerDay * limits.ageMs) / DAY_MS - decisionBytes - indexBytes;
  const bySequences = Math.max(0, (decisionBytes / storedSequences) * (limits.sequences - storedSequences));
  if (bytesPerDay === 0 || Math.min(bySize, byAge) < roomBytes) return { bytesPerDay, daysLeft: Infinity };
  const unlimited = roomBytes / bytesPerDay;
  if (!(bySequences < roomBytes)) return { bytesPerDay, daysLeft: unlimited };
  // Under RETAIN_SEQUENCES alone, the index keeps growing.
  const prunesIndex = Math.min(limits.bytes, limits.ageMs) < Infinity;
  return {
    bytesPerDay,
    daysLeft: prunesIndex ? Infinity : Math.max(unlimited, (roomBytes - bySequences) / indexPerDay),
  };
}
