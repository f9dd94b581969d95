import type { NodeId } from '@concordat/protocol';
import { FETCH_DECIDED_MAX } from './answer-bounds';

/**
 * The timeout and size of requests for decisions (Spec §10.2). All suppliers share them, because the bottleneck is this
 * member's link or CPU. Their product is constant, so a longer timeout gives a slow supplier no more time per request.
 */
export class FetchBackoff {
  private ticks = 1;
  /** The suppliers that have timed out since the last progress, or since the timeout grew. */
  private readonly silent = new Set<NodeId>();

  get timeoutTicks(): number {
    return this.ticks;
  }

  get rangeLength(): number {
    return FETCH_DECIDED_MAX / this.ticks;
  }

  /** Doubles the timeout once `needed` different suppliers have timed out in a row. */
  onTimeout(node: NodeId, needed: number): void {
    if (this.silent.add(node).size >= needed) this.grow();
  }

  grow(): void {
    this.silent.clear();
    this.ticks = Math.min(FETCH_DECIDED_MAX, 2 * this.ticks);
  }

  onProgress(): void {
    this.silent.clear();
  }

  /** Halves the timeout if a range was completed with much shorter pauses. */
  onCompleted(pauseTicksMax: number): void {
    if (4 * pauseTicksMax < this.ticks) this.ticks = Math.max(1, this.ticks / 2);
  }

  reset(): void {
    this.ticks = 1;
    this.silent.clear();
  }
}
