import { type RetentionPorts } from './retention';
import { MEBIBYTE } from './retention-limits';

/** The state must shrink by this share of its size, and by more than the no-op requests add to the disk. */
const SHRINK_MIN = { share: 1 / 8, bytes: MEBIBYTE, bytesPerTick: 8192 };
/** The time without a decision after which the next no-op request is ordered. */
const IDLE_MS = 200;

/**
 * Brings an idle swarm to its next checkpoint after the shared state has shrunk. Until then, a restart needs the pages
 * of the deleted keys, and a member that rejects writes for lack of space would never free them.
 */
export class EarlyCheckpoint {
  private checkpoint = 0;
  private last = { sequence: 0, atMs: 0 };

  /** `peakBytes` starts as the size of the stored state, because keys may have been deleted before a restart. */
  constructor(
    private peakBytes: number,
    private readonly ports: Pick<RetentionPorts, 'checkpointInterval' | 'tick'>,
  ) {}

  /** `stateBytes` is the size of the shared state after `sequence`. */
  check(sequence: number, stateBytes: number, atMs: number): void {
    const { checkpointInterval, tick } = this.ports;
    const { share, bytes, bytesPerTick } = SHRINK_MIN;
    this.peakBytes = Math.max(this.peakBytes, stateBytes);
    if (this.peakBytes - stateBytes > Math.max(share * this.peakBytes, bytes, bytesPerTick * checkpointInterval)) {
      this.peakBytes = stateBytes;
      this.checkpoint = Math.ceil(sequence / checkpointInterval) * checkpointInterval;
    }
    if (sequence !== this.last.sequence) this.last = { sequence, atMs };
    else if (sequence < this.checkpoint && atMs - this.last.atMs >= IDLE_MS) {
      this.last = { sequence, atMs };
      tick();
    }
  }
}
