import { BATCH_OVERHEAD_BYTES, type Envelope } from '@concordat/protocol';

/** The size of a full batch. */
export interface BatchSize {
  readonly requestsMax: number;
  readonly bytesMax: number;
}

/** Returns the fraction of a full batch that an envelope takes, at most 1. */
export const shareOf = ({ summary, bytes }: Envelope, { requestsMax, bytesMax }: BatchSize): number =>
  Math.min(1, Math.max(summary.count / requestsMax, (bytes.length + BATCH_OVERHEAD_BYTES.envelope) / bytesMax));

/** Returns the number of full batches that the envelopes take. */
export function volumeOf(envelopes: Iterable<Envelope>, size: BatchSize): number {
  let volume = 0;
  for (const envelope of envelopes) volume += shareOf(envelope, size);
  return volume;
}

/** Returns the first envelopes that together take at most `shareMax` of a batch, but at least one. */
export function firstWithin(envelopes: Iterable<Envelope>, shareMax: number, size: BatchSize): Envelope[] {
  const first: Envelope[] = [];
  let share = 0;
  for (const envelope of envelopes) {
    share += shareOf(envelope, size);
    if (share > shareMax && first.length > 0) break;
    first.push(envelope);
  }
  return first;
}
