import { UnreachableError } from './errors';
import { onAbort, timerMs } from './waiting';

/**
 * The limits on a client's requests in flight. A single call that is larger than the limits is sent when nothing else
 * is in flight.
 */
export interface WindowLimits {
  readonly requestsMax: number;
  readonly bytesMax: number;
  /**
   * The maximum difference between the nonces of the oldest and the newest request in flight. Members reject a nonce
   * that is too far below the client's highest nonce.
   */
  readonly spanMax: number;
}

/** The capacity that one call needs, and how long the call waits for it. */
export interface Load {
  readonly requests: number;
  readonly bytes: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

interface QueuedCall extends Load {
  /** The number of requests that were queued before this call. */
  readonly first: number;
}

/**
 * Sends calls in order, and limits how many are in flight. During a burst, the excess calls wait in the client instead
 * of using the members' memory.
 */
export class SendWindow {
  private readonly sent = new Set<QueuedCall>();
  private readonly queued = new Map<QueuedCall, () => void>();
  private counted = 0;
  private requests = 0;
  private bytes = 0;

  constructor(private readonly limits: WindowLimits) {}

  /**
   * Runs `send` when there is capacity. Rejects with an UnreachableError if the call times out while queued, or with
   * the signal's reason.
   */
  async run<T>(load: Load, send: (waitedMs: number) => Promise<T>): Promise<T> {
    const call = { ...load, first: this.counted };
    this.counted += load.requests;
    load.signal?.throwIfAborted();
    try {
      if (this.queued.size > 0 || !this.take(call)) return await send(await this.turnOf(call));
      return await send(0);
    } finally {
      this.release(call);
    }
  }

  private take(call: QueuedCall): boolean {
    const [oldest] = this.sent;
    const { requestsMax, bytesMax, spanMax } = this.limits;
    if (oldest !== undefined) {
      if (this.requests + call.requests > requestsMax || this.bytes + call.bytes > bytesMax) return false;
      if (call.first + call.requests - oldest.first > spanMax) return false;
    }
    this.sent.add(call);
    this.requests += call.requests;
    this.bytes += call.bytes;
    return true;
  }

  private release(call: QueuedCall): void {
    this.queued.delete(call);
    if (this.sent.delete(call)) {
      this.requests -= call.requests;
      this.bytes -= call.bytes;
    }
    for (const [next, admit] of this.queued) {
      if (!this.take(next)) return;
      this.queued.delete(next);
      admit();
    }
  }

  /** Waits for capacity, and resolves with the waiting time in milliseconds. */
  private turnOf(call: QueuedCall): Promise<number> {
    const { signal, timeoutMs } = call;
    const startMs = performance.now();
    return new Promise((resolve, reject) => {
      const end = (isAdmitted: boolean): void => {
        clearTimeout(timer);
        forget();
        const waitedMs = performance.now() - startMs;
        if (signal?.aborted === true) reject(signal.reason as Error);
        else if (isAdmitted && waitedMs < timeoutMs) resolve(waitedMs);
        else
          reject(
            new UnreachableError("not sent: the request timed out while queued behind this client's earlier requests"),
          );
      };
      const timer = setTimeout(() => end(false), timerMs(Math.max(0, timeoutMs)));
      const forget = onAbort(signal, () => end(false));
      this.queued.set(call, () => end(true));
    });
  }
}
