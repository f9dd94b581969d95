import { reject, type Fetch, type Rejection, type Status } from '@concordat/protocol';

/**
 * The size of the window of message numbers that may arrive out of order. STATUS and FETCH messages can overtake each
 * other.
 */
export const REPLAY_WINDOW = 64;
const WHOLE_WINDOW = (1n << BigInt(REPLAY_WINDOW)) - 1n;

/** The replay window of one public key. */
interface ReplayWindow {
  highest: bigint;
  /** Bit i is set if the number `highest - i` was accepted. */
  taken: bigint;
  /** The number of the newest STATUS. Any older STATUS is out of date. */
  newestStatus: bigint;
}

/**
 * Rejects replayed STATUS and FETCH messages (Spec §10.4). A replayed STATUS would make a dead member look alive, and
 * replayed FETCHes would use up their sender's rate limit. Other messages can be replayed harmlessly, because each is
 * bound to a view and sequence or carries its own proof.
 *
 * A node uses one filter across all epochs, because a sender's message numbers keep increasing for the lifetime of its
 * signing key.
 */
export class ReplayFilter {
  private readonly windowsByKey = new Map<string, ReplayWindow>();

  /**
   * `nextNumber` must exceed every message number that this node has used with its signing key. `highest` is the result
   * of `marks` from before a restart; numbers up to those values are rejected.
   */
  constructor(
    private nextNumber: bigint,
    highest: Iterable<readonly [string, bigint]> = [],
  ) {
    for (const [key, number] of highest)
      this.windowsByKey.set(key, { highest: number, taken: WHOLE_WINDOW, newestStatus: number });
  }

  /** Returns the number for this node's next STATUS or FETCH. */
  next(): bigint {
    return this.nextNumber++;
  }

  /**
   * Records the number of a message whose signature by `publicKey` is already verified. Returns a rejection if the
   * message is a replay or is out of date.
   */
  take(publicKey: Uint8Array, { kind, number }: Pick<Status | Fetch, 'kind' | 'number'>): Rejection | undefined {
    const key = publicKey.toHex();
    const seen = this.windowsByKey.get(key);
    if (seen === undefined) {
      this.windowsByKey.set(key, { highest: number, taken: 1n, newestStatus: kind === 'status' ? number : 0n });
      return undefined;
    }
    const behind = seen.highest - number;
    if (behind >= REPLAY_WINDOW || (behind >= 0n && ((seen.taken >> behind) & 1n) === 1n))
      return reject(
        'replayed',
        `${kind} message number ${String(number)} was already received, or is older than the last ${String(REPLAY_WINDOW)} messages`,
      );
    if (behind < 0n) {
      seen.taken = -behind >= REPLAY_WINDOW ? 1n : ((seen.taken << -behind) | 1n) & WHOLE_WINDOW;
      seen.highest = number;
    } else seen.taken |= 1n << behind;
    if (kind === 'fetch') return undefined;
    if (number < seen.newestStatus)
      return reject(
        'redundant',
        `status message number ${String(number)} is outdated: a newer one was already received`,
      );
    seen.newestStatus = number;
    return undefined;
  }

  /**
   * Returns the highest message number received from each public key. The caller persists these numbers across
   * restarts.
   */
  marks(): [string, bigint][] {
    return [...this.windowsByKey].map(([key, { highest }]) => [key, highest]);
  }
}
