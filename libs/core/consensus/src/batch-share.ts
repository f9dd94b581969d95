import { BATCH_OVERHEAD_BYTES, type Envelope } from '@concordat/protocol';

/** The size of a full batch. */
export interface BatchSize {
  readonly requestsMax: number;
  readonly bytesMax: number;
}

/** Returns the fraction of a full batch that an envelope takes, at most 1. */
export const shareOf = ({ summary, bytes }: Envelope, { requestsMax, bytesMax }: BatchSize): number =>
  Math.min(1, Math.max(summary.count / requestsMax, (bytes.length + BATCH_OVERHEAD_BYTES.envelope) / bytesMax));
