import type { NodeId } from '@concordat/protocol';
import { FETCH_DECIDED_MAX } from './answer-bounds';

/** The time that a range should take, apart from the wait for the response. */
const RANGE_TICKS = 32;

/**
 * The timeout and size of requests for decisions (Spec §10.2). All suppliers share them, because the bottleneck is this
 * member's link or CPU.
 */
export class FetchBackoff {
  private ticks = 1;
  /** The length that the speed of the last range allows. */
  private measuredLength = 0;
  /** The suppliers that have timed out since the last progress, or since the timeout grew. */
  private readonly silent = new Set<NodeId>();

  get timeoutTicks(): number {
    return this.ticks;
  }

  /**
   * A longer timeout shortens the ranges, so that a slow supplier gets no more time per request. However, a member
   * whose responses are only late needs long ranges, or it would fetch more slowly than the others decide.
   */
  get rangeLength(): number {
    return Math.min(FETCH_DECIDED_MAX, Math.max(RANGE_TICKS / this.ticks, this.measuredLength));
  }

  /** Doubles the timeout once `needed` different suppliers have timed out in a row. */
  onTimeout(node: NodeId, needed: number): void {
    if (this.silent.add(node).size >= needed) this.grow();
  }

  grow(): void {
    this.silent.clear();
    this.ticks = Math.min(RANGE_TICKS, 2 * this.ticks);
  }

  onProgress(): void {
    this.silent.clear();
  }

  /** Halves the timeout if a range was completed with much shorter pauses. */
  onCompleted(pauseTicksMax: number): void {
    if (4 * pauseTicksMax < this.ticks) this.ticks = Math.max(1, this.ticks / 2);
  }

  /** Records that a request has brought `count` decisions in `ticks`, not counting its longest pause. */
  onMeasured(count: number, ticks: number): void {
    this.measuredLength = Math.min(2 * count, Math.floor((count * RANGE_TICKS) / Math.max(1, ticks)));
  }

  reset(): void {
    this.ticks = 1;
    this.silent.clear();
  }
}
