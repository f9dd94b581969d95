import type { MessageKind } from '@concordat/protocol';

/** The frequent kinds of message that contain no certificate. Only their header can become evidence. */
const SAMPLED: ReadonlySet<MessageKind> = new Set([
  'requests',
  'prePrepare',
  'prepare',
  'commit',
  'vote',
  'checkpoint',
  'status',
]);
/** This covers a swarm of four members that decides about 20 small requests a second, one at a time. */
export const SAMPLE_BYTES_PER_SECOND = 32 * 1024;

/**
 * Selects the messages whose content the validator verifies. The members and the security monitor verify all of them,
 * so another verification of each client signature would only take CPU time from a busy swarm.
 */
export class ContentSample {
  private leftBytes = SAMPLE_BYTES_PER_SECOND;
  private refilledMs = -Infinity;

  /** Returns true if the message is in the sample. A message of any size is, unless the allowance is used up. */
  takes(kind: MessageKind, bytes: number, nowMs: number): boolean {
    if (!SAMPLED.has(kind)) return true;
    const earned = (SAMPLE_BYTES_PER_SECOND * Math.max(0, nowMs - this.refilledMs)) / 1_000;
    this.leftBytes = Math.min(SAMPLE_BYTES_PER_SECOND, this.leftBytes + earned);
    this.refilledMs = nowMs;
    if (this.leftBytes <= 0) return false;
    this.leftBytes -= bytes;
    return true;
  }
}
