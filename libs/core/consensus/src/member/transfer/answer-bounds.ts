import type { MemberIndex, Millis } from '@concordat/protocol';

/** The maximum number of decided sequences that one FETCH requests. */
export const FETCH_DECIDED_MAX = 32;

/** The length of one rate-limit period. */
const PERIOD_MS = 50;
/** The maximum number of FETCHes from one member that are answered per period. */
const FETCHES_PER_PERIOD = 8;
/**
 * The maximum bytes of batches and envelopes sent to one member per period. The last item may exceed the limit, so that
 * an item of any size can be sent.
 */
const BYTES_PER_PERIOD = 1024 * 1024;

/** Rate-limits the responses to FETCH, per member or per class of non-members (Spec §10.2). */
export class FetchRateLimit<Key = MemberIndex> {
  private readonly periods = new Map<Key, { since: Millis; fetches: number; bytes: number }>();

  /** Counts a FETCH from the member. Returns true if the FETCH is within the limit. */
  take(member: Key, at: Millis): boolean {
    let period = this.periods.get(member);
    if (period === undefined || at - period.since >= PERIOD_MS) {
      period = { since: at, fetches: 0, bytes: 0 };
      this.periods.set(member, period);
    }
    period.fetches++;
    return period.fetches <= FETCHES_PER_PERIOD;
  }

  /** Counts bytes to be sent to the member. Returns false if the member's limit for this period is already used up. */
  takeBytes(member: Key, bytes: number): boolean {
    const period = this.periods.get(member);
    if (period === undefined || period.bytes >= BYTES_PER_PERIOD) return false;
    period.bytes += bytes;
    return true;
  }
}
