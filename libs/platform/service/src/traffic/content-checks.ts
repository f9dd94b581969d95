/** The limits of the queue. Messages that arrive while the queue is full are not verified. */
export interface CheckBounds {
  readonly messagesMax: number;
  readonly bytesMax: number;
}

const BOUNDS: CheckBounds = { messagesMax: 20_000, bytesMax: 64 * 1024 * 1024 };
/** After verifying for this long, the queue yields to the event loop, so that new messages and requests are handled. */
const SLICE_MS = 3;

/**
 * A queue that fully verifies messages in idle time: their signatures, certificates and envelopes. Under load, the
 * queue skips messages and reports each skipped one. That is safe, because detecting contradictory messages does not
 * depend on these checks.
 */
export class ContentChecks<T extends { readonly bytes: Uint8Array }> {
  /** The entries from index `next` onward are waiting. Processed entries are removed in bulk. */
  private queue: (T | undefined)[] = [];
  private next = 0;
  private bytes = 0;
  private timer: NodeJS.Immediate | undefined;

  constructor(
    private readonly check: (message: T) => void,
    private readonly onUnchecked: (message: T) => void,
    private readonly bounds: CheckBounds = BOUNDS,
  ) {}

  /** The number of queued messages. */
  get size(): number {
    return this.queue.length - this.next;
  }

  /** Queues a message, or skips it if the queue is full. The caller must not modify the bytes afterwards. */
  add(message: T): void {
    const { messagesMax, bytesMax } = this.bounds;
    const { length } = message.bytes;
    if (this.size >= messagesMax || this.bytes + length > bytesMax) {
      this.onUnchecked(message);
      return;
    }
    this.queue.push(message);
    this.bytes += length;
    this.timer ??= setImmediate(() => this.work());
  }

  /** Discards all queued messages. */
  stop(): void {
    clearImmediate(this.timer);
    [this.queue, this.next, this.bytes] = [[], 0, 0];
  }

  private work(): void {
    const endMs = performance.now() + SLICE_MS;
    while (this.next < this.queue.length && performance.now() < endMs) {
      const message = this.queue[this.next];
      if (message === undefined) break;
      // Release the message now, because it no longer counts against `bytesMax`.
      this.queue[this.next++] = undefined;
      this.bytes -= message.bytes.length;
      this.check(message);
    }
    const isDone = this.next === this.queue.length;
    if (isDone || this.next > 1_024) {
      this.queue = this.queue.slice(this.next);
      this.next = 0;
    }
    this.timer = isDone ? undefined : setImmediate(() => this.work());
  }
}
