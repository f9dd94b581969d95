import { EffectError, StateError, type Ticket } from '@concordat/client';
import { ageMs, now } from '@concordat/client/internal';
import { messageOf } from '@concordat/tooling';
import { Backoff } from './backoff';
import { type HostCall } from './host-call';
import { type Reply } from './json-rpc';
import { checkRefusal } from './reply-outcome';
import { TOOL_CALL } from './screening';
import { notSent } from './server-check';
import { type OwnRequests, UpstreamError } from './upstream';

/** The started ticket under which a tool runs. */
export interface Permit {
  readonly ticket: Ticket;
  /** Repeats the start. Members reject that during a halt, and when the ticket has ended or its time has passed. */
  readonly confirm: () => Promise<unknown>;
  readonly onFailure: (failure: UpstreamError) => void;
}

const CLOCK_ERROR_MS = 250;
const SLEEP_MS_MAX = 60_000;

/**
 * Sends the first request of a run. After a failure that proves that the tool did not run, it sends the request again
 * under the same ticket, but only while a request of the host waits for it, and only until the ticket's `use_by`.
 */
export class CallSender {
  private readonly started = now();
  private readonly backoff = new Backoff();
  private wake: ((hasRetry: boolean) => void) | undefined;

  constructor(
    private readonly own: OwnRequests,
    private readonly permit: Permit,
    /** The requests that wait. The value is true for a retry, whose answer says that the tool ran earlier. */
    private readonly calls: Map<HostCall, boolean>,
    private readonly stopping: AbortSignal,
  ) {}

  /** Call this after a retry has been added to `calls`. */
  onRetry(): void {
    this.wake?.(true);
  }

  /** Resolves with the server's reply. Rejects with an EffectError if the tool has not run, and no longer may. */
  async send(params: string): Promise<Reply> {
    const isWanted = (): boolean => this.calls.size > 0 && this.leftMs() > 0;
    for (let isResend = false; ; isResend = true) {
      try {
        if (isResend) await this.prepareResend();
        const reply = await this.own.request(TOOL_CALL, params, { isWanted });
        checkRefusal(reply, this.own.refusalCodes);
        return reply;
      } catch (thrown) {
        if (!(thrown instanceof UpstreamError)) throw thrown;
        this.permit.onFailure(thrown);
        if (thrown.mayHaveRun) throw thrown;
        await this.awaitResend(thrown);
      }
    }
  }

  /** The time since the start counts too, so that a slow local clock does not extend the ticket. */
  private leftMs(): number {
    const { started_at, use_by } = this.permit.ticket;
    return (use_by ?? 0) - CLOCK_ERROR_MS - Math.max(now().wallMs, (started_at ?? 0) + ageMs(this.started));
  }

  private async prepareResend(): Promise<void> {
    await this.permit.confirm().catch((thrown: unknown) => {
      throw thrown instanceof StateError && thrown.code === 'WRONG_STATE'
        ? new EffectError('no_effect', thrown.message)
        : new UpstreamError(messageOf(thrown), false);
    });
    const [oldest] = this.calls.keys();
    if (oldest !== undefined) this.calls.set(oldest, false);
  }

  /** Resolves when the next attempt is due. Answers the requests that cannot wait that long. */
  private async awaitResend(failure: UpstreamError): Promise<void> {
    const allowedMs = performance.now() + failure.retryAfterMs;
    let dueMs = failure.isTransient ? performance.now() + this.backoff.nextMs(failure) : Infinity;
    for (;;) {
      const nowMs = performance.now();
      const leftMs = this.leftMs();
      if (this.stopping.aborted || this.own.ended.aborted) throw new EffectError('no_effect', failure.message);
      if (leftMs <= Math.max(0, allowedMs - nowMs))
        throw new EffectError(
          'no_effect',
          `${failure.message}. To keep an approval longer, raise the policy's receipt_ms`,
        );
      if (this.calls.size > 0 && dueMs <= nowMs) return;
      for (const call of this.calls.keys())
        if (dueMs <= call.endMs) call.reportWaiting(failure.message);
        else call.answer(notSent(this.permit.ticket.id, failure, `within ${Math.floor(leftMs / 1000)} s`));
      if (await this.sleep(this.calls.size > 0 ? Math.min(leftMs, dueMs - nowMs) : leftMs)) dueMs = allowedMs;
    }
  }

  /** Resolves with true if a retry of the host ends the sleep. */
  private async sleep(ms: number): Promise<boolean> {
    const end = (): void => this.wake?.(false);
    const timer = setTimeout(end, Math.min(Math.ceil(ms), SLEEP_MS_MAX));
    this.stopping.addEventListener('abort', end);
    const hasRetry = await new Promise<boolean>((resolve) => (this.wake = resolve));
    clearTimeout(timer);
    this.stopping.removeEventListener('abort', end);
    return hasRetry;
  }
}
