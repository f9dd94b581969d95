import { setTimeout as pause } from 'node:timers/promises';
import { notice, REPEAT, serverQuote } from './answers';
import { Backoff } from './backoff';
import { type HostCall } from './host-call';
import { paramsLike, type Reply } from './json-rpc';
import { listFailure } from './tool-check';
import { type OwnRequests, UpstreamError } from './upstream';

const LONG_PAUSE_MS = 30_000;

/** The answer to an approved call that has not reached its tool. `when` completes the advice to repeat it. */
export const notSent = (ticket: number, failure: UpstreamError, when: string): Reply =>
  notice(
    'error',
    `ticket ${ticket} is approved, but ${failure.message}. The tool has not run. ${REPEAT} ${when}, and it needs no new approval.${serverQuote(failure)}`,
    ticket,
  );

/** Keeps a ticket granted while its server is unavailable, because members cannot undo the start of a ticket. */
export class ServerCheck {
  /** The end of the latest `Retry-After`, by tool. A rate limit may apply to one tool, and not to the check. */
  private readonly pausedUntilMs = new Map<string, number>();
  /** The tools whose next check is omitted. Under a strict rate limit, each check would use the call's allowance. */
  private readonly unchecked = new Set<string>();

  constructor(
    private readonly own: OwnRequests,
    private readonly timeoutMs: number,
    private readonly listedTools: ReadonlySet<string>,
  ) {}

  /** Notes the pause that the server has asked for after a call of the tool. */
  noteFailure(tool: string, failure: UpstreamError): void {
    this.notePause(tool, failure);
    if (failure.retryAfterMs >= LONG_PAUSE_MS) this.unchecked.add(tool);
  }

  /** Resolves when the server accepts requests. If it does not within the call's wait, answers the call and rejects. */
  async ready(call: HostCall, tool: string, ticket: number): Promise<void> {
    if (!this.own.isRemote) return;
    const backoff = new Backoff();
    for (;;) {
      const failure = this.rateLimit(tool) ?? (await this.probe(call, tool));
      call.signal.throwIfAborted();
      if (failure === undefined) return;
      const delayMs = backoff.nextMs(failure);
      if (!failure.isTransient || performance.now() + delayMs > call.endMs) {
        call.answer(notSent(ticket, failure, 'when that is resolved'));
        throw failure;
      }
      call.reportWaiting(failure.message);
      await pause(delayMs, undefined, { signal: call.signal });
    }
  }

  private notePause(tool: string, { retryAfterMs }: UpstreamError): void {
    if (retryAfterMs > 0) this.pausedUntilMs.set(tool, performance.now() + retryAfterMs);
  }

  private rateLimit(tool: string): UpstreamError | undefined {
    const retryAfterMs = (this.pausedUntilMs.get(tool) ?? 0) - performance.now();
    const message = `the MCP server has asked for a pause that ends in ${Math.ceil(retryAfterMs / 1000)} s`;
    if (retryAfterMs > 0) return new UpstreamError(message, false, { isTransient: true, retryAfterMs });
    this.pausedUntilMs.delete(tool);
    return undefined;
  }

  /** Every server with tools has `tools/list`, whereas `ping` is not part of every MCP version. */
  private async probe(call: HostCall, tool: string): Promise<UpstreamError | undefined> {
    if (this.unchecked.delete(tool)) return undefined;
    const timeoutMs = Math.max(0, call.endMs - performance.now()) + this.timeoutMs / 2;
    try {
      const reply = await this.own.request('tools/list', paramsLike(call.request, {}), {
        timeoutMs,
        signal: call.signal,
      });
      // An error shows a failure only if the server was able to list the tool before.
      return reply.field === 'error' && this.listedTools.has(tool) ? listFailure(reply) : undefined;
    } catch (thrown) {
      if (!(thrown instanceof UpstreamError)) throw thrown;
      this.notePause(tool, thrown);
      return thrown;
    }
  }
}
