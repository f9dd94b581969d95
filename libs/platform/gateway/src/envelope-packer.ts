import type { EpochTable, Request, Digest, Envelope, Millis } from '@concordat/protocol';

/** The limits of one envelope that a gateway signs. */
export interface PackLimits {
  /** The maximum number of requests in an envelope. */
  readonly requestsMax: number;
  /** The maximum total encoded size of the requests that share an envelope. */
  readonly sharedBytesMax: number;
  /** The maximum size of one request. A request larger than `sharedBytesMax` gets a separate envelope. */
  readonly requestBytesMax: number;
}

/** An upper bound on the size of an envelope's layout marker, signer, nonce, count and signature. */
const ENVELOPE_HEAD_BYTES = 400;
/**
 * The maximum number of requests in an envelope that unrelated callers share. Such envelopes are kept small, because
 * the certificate of each decision contains the whole envelope. Larger envelopes would save little signing time.
 */
const SHARED_REQUESTS_MAX = 100;
const SHARED_BYTES_MAX = 32 * 1024;

/** Returns the limits of a gateway's envelopes, which must satisfy the member table and fit in one batch. */
export function packLimits(table: EpochTable, envelopeBytesMax: number, batchSize: number): PackLimits {
  const requestBytesMax = envelopeBytesMax - ENVELOPE_HEAD_BYTES;
  return {
    requestsMax: Math.max(1, Math.min(table.batchRequestsMax, batchSize, SHARED_REQUESTS_MAX)),
    sharedBytesMax: Math.min(SHARED_BYTES_MAX, requestBytesMax),
    requestBytesMax,
  };
}

/** Returns the encoded size of a request in an envelope. */
export const requestBytes = ({ proposer, value, metadata }: Request): number =>
  8 + 1 + 1 + 1 + proposer.length + 4 + value.length + 2 + metadata.length;

/**
 * Returns how many of the leading requests fit in one envelope, at least one. The size of a single request is checked
 * earlier, at admission.
 */
export function takeWhileFitting(requests: readonly Request[], limits: PackLimits): number {
  let bytes = 0;
  let count = 0;
  for (const request of requests) {
    bytes += requestBytes(request);
    if (count > 0 && (count >= limits.requestsMax || bytes > limits.sharedBytesMax)) break;
    count++;
  }
  return count;
}

interface Outstanding {
  readonly firstNonce: bigint;
  /** The latest deadline among the envelope's requests. */
  readonly expiresAt: Millis;
}

/**
 * Tracks the nonces that this gateway has signed and that are not executed yet. The difference between the highest and
 * the lowest such nonce must stay below the nonce window of the member table. Otherwise the members could reject the
 * lowest nonce as too old, if higher nonces were executed first (Spec §9).
 *
 * Expired envelopes are ignored, because they may never be executed and would block new envelopes forever.
 */
export class NonceSpan {
  /** The outstanding envelopes, in ascending nonce order. */
  private outstanding = new Map<Digest, Outstanding>();
  private last = 0n;

  constructor(private readonly window: number) {}

  /** The number of envelopes that are not executed yet, including any that have expired. */
  get size(): number {
    return this.outstanding.size;
  }

  /** Returns true if the next `count` consecutive nonces would stay within the window. */
  hasRoomFor(count: number, now: Millis): boolean {
    return this.reaches(this.last + BigInt(count), now);
  }

  /**
   * Returns true if `count` nonces that were already allocated, starting at `firstNonce`, stay within the nonce window.
   * Calling `hasRoomFor` before the allocation is not enough, because the counter skips nonces after a crash.
   */
  admits(firstNonce: bigint, count: number, now: Millis): boolean {
    return this.reaches(firstNonce + BigInt(count - 1), now);
  }

  /** Starts tracking a submitted envelope. */
  open(envelope: Envelope): void {
    const { id, firstNonce, summary } = envelope;
    this.outstanding.set(id, { firstNonce, expiresAt: summary.latestDeadline });
    const last = firstNonce + BigInt(summary.count - 1);
    // Keep the map sorted by nonce. Envelopes normally arrive in nonce order. Only an envelope that was signed again
    // after a key change can arrive out of order.
    if (last < this.last) this.outstanding = new Map([...this.outstanding].sort(([, a], [, b]) => compare(a, b)));
    else this.last = last;
  }

  /** Stops tracking an envelope that was executed or rejected. */
  close(id: Digest): void {
    this.outstanding.delete(id);
  }

  private reaches(highest: bigint, now: Millis): boolean {
    for (const [id, { firstNonce, expiresAt }] of this.outstanding) {
      if (expiresAt >= now) return highest - firstNonce < BigInt(this.window);
      this.outstanding.delete(id);
    }
    return true;
  }
}

const compare = (a: Outstanding, b: Outstanding): number => (a.firstNonce < b.firstNonce ? -1 : 1);
