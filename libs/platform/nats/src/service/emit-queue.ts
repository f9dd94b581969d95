import { ApiError } from '@concordat/api/api-error';

/** What became of an emitted call. A call is `dropped` if the queue is full. */
export type EmitOutcome = 'executed' | 'failed' | 'dropped';

/** Receives the outcome of each emitted call, with the error of a call that was not executed. It must not throw. */
export type OnEmitted = (outcome: EmitOutcome, verb: string, thrown?: unknown) => void;

/** A call without a reply subject. */
export interface EmittedCall {
  readonly verb: string;
  /** The size of the request. */
  readonly bytes: number;
  readonly run: () => Promise<unknown>;
}

/** The limits of one process. `calls` and `bytes` include the running calls. */
export const EMIT_LIMITS = { running: 256, calls: 16_384, bytes: 32 * 1024 * 1024, attempts: 60 };
const RETRY_PAUSE_MS = 1_000;

/** Repeats a call that was refused with OVERLOADED, as a client would. Such a call was not executed (Spec §13.1). */
async function runWithRetries({ run }: EmittedCall): Promise<unknown> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await run();
    } catch (thrown) {
      if (!(thrown instanceof ApiError && thrown.code === 'OVERLOADED') || attempt === EMIT_LIMITS.attempts)
        throw thrown;
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_PAUSE_MS).unref());
  }
}

/**
 * Starts the emitted calls of all endpoints in their order of arrival. An emitter does not wait for responses, so it can
 * send faster than a member executes. A burst waits here, because the member refuses calls that wait in its own queues
 * for seconds.
 */
export class EmitQueue {
  private readonly waiting: EmittedCall[] = [];
  private readonly running = new Set<Promise<void>>();
  private bytes = 0;

  constructor(private readonly onEmitted: OnEmitted) {}

  /** The number of calls that wait or run. */
  get size(): number {
    return this.waiting.length + this.running.size;
  }

  push(call: EmittedCall): void {
    if (this.size >= EMIT_LIMITS.calls || this.bytes + call.bytes > EMIT_LIMITS.bytes) {
      const message = `${this.size} emitted calls with ${this.bytes} bytes are already waiting: emit fewer, or use send`;
      this.onEmitted('dropped', call.verb, new ApiError(503, 'OVERLOADED', message));
      return;
    }
    this.bytes += call.bytes;
    this.waiting.push(call);
    this.startNext();
  }

  /** Resolves when no call waits or runs. */
  async idle(): Promise<void> {
    while (this.running.size > 0) await Promise.all(this.running);
  }

  private startNext(): void {
    const call = this.running.size < EMIT_LIMITS.running ? this.waiting.shift() : undefined;
    if (call === undefined) return;
    const work = runWithRetries(call)
      .then(
        () => this.onEmitted('executed', call.verb),
        (thrown: unknown) => this.onEmitted('failed', call.verb, thrown),
      )
      .finally(() => {
        this.running.delete(work);
        this.bytes -= call.bytes;
        this.startNext();
      });
    this.running.add(work);
  }
}
