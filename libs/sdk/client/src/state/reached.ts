import { RefusedRequest } from '../ask-members';
import { UnprovenError, UnreachableError } from '../swarm/errors';
import type { AskingOptions } from '../swarm/links/link';
import { TRY_MS } from '../swarm/submitter';
import { underAny } from '../swarm/waiting';
import { type Channel, order, callLimitsOf } from './channel';
import type { FailoverOptions, CallLimits } from './members';
import { StateError } from './state-error';
import type { CallOptions } from './types';

const ENDED = new Error('the call has ended');

/**
 * Throws FUTURE_REVISION if the revision `wanted` is greater than `current`. `current` must come from a linearizable
 * read.
 */
export function assertReached(wanted: number, current: number): void {
  if (wanted <= current) return;
  const message = `the swarm has not reached revision ${wanted}, it is at revision ${current}: check that the revision comes from this swarm`;
  throw new StateError('FUTURE_REVISION', message);
}

const hasRefusalCode = (thrown: unknown, code: string): boolean =>
  thrown instanceof RefusedRequest && thrown.code === code;

/**
 * Sends requests that refer to a revision, and detects if the swarm has not reached that revision.
 *
 * The client does not rely on one member's error for this. The member may be Byzantine, so the client gets the swarm's
 * current revision with a linearizable read.
 */
export class RevisionCheck {
  /** The highest revision that a linearizable read has shown. */
  private confirmed = 0;

  constructor(private readonly channel: Channel) {}

  /**
   * Calls `ask` with failover between members, and rejects with FUTURE_REVISION if the swarm has not reached
   * `revision`. The swarm's current revision is checked only after a request fails.
   */
  withFailover<T>(
    revision: number,
    failover: FailoverOptions,
    ask: (options: AskingOptions) => Promise<T>,
  ): Promise<T> {
    return this.run(revision, failover.signal, (signal, suspect) =>
      this.channel.members.withFailover({ ...failover, signal }, (options) =>
        ask(options).catch((thrown: unknown) => {
          if (hasRefusalCode(thrown, 'FUTURE_REVISION')) {
            // Forget the confirmed revision, because a different swarm with a lower revision may have replaced this one
            // since the last check.
            this.confirmed = 0;
            suspect();
            throw new UnreachableError(`a member has not reached revision ${revision}`, { cause: thrown });
          }
          if (!(thrown instanceof UnprovenError) && !hasRefusalCode(thrown, 'COMPACTED')) suspect();
          throw thrown;
        }),
      ),
    );
  }

  /**
   * Runs `work`, which must handle failover itself, and rejects with FUTURE_REVISION if the swarm has not reached
   * `revision`. The swarm's current revision is checked only if `work` is slow or a member returns FUTURE_REVISION.
   */
  around<T>(revision: number, options: CallOptions, work: (limits: CallLimits) => Promise<T>): Promise<T> {
    const limits = callLimitsOf(options, this.channel);
    return this.run(revision, options.signal, async (signal, suspect) => {
      const timer = setTimeout(suspect, TRY_MS);
      try {
        return await work({ ...limits, signal });
      } catch (thrown) {
        if (hasRefusalCode(thrown, 'FUTURE_REVISION'))
          assertReached(revision, (await order(this.channel, { op: 'tick' }, options)).revision);
        throw thrown;
      } finally {
        clearTimeout(timer);
      }
    });
  }

  /**
   * Runs `work` and passes it a `suspect` callback. The callback reads the swarm's current revision in the background.
   * If the swarm has not reached `revision`, `work` is aborted with FUTURE_REVISION.
   */
  private async run<T>(
    revision: number,
    signal: AbortSignal | undefined,
    work: (signal: AbortSignal, suspect: () => void) => Promise<T>,
  ): Promise<T> {
    const ended = new AbortController();
    let isChecking = false;
    const check = async (): Promise<void> => {
      // If this read fails, for example without a quorum, the check has no result. The next failed request starts a new
      // check.
      const answer = await order(this.channel, { op: 'tick' }, { signal: ended.signal }).catch(() => undefined);
      isChecking = false;
      if (answer === undefined) return;
      this.confirmed = answer.revision;
      assertReached(revision, answer.revision);
    };
    const suspect = (): void => {
      if (isChecking || revision <= this.confirmed || ended.signal.aborted || signal?.aborted === true) return;
      isChecking = true;
      check().catch((thrown: unknown) => ended.abort(thrown));
    };
    try {
      return await underAny([signal, ended.signal], (any) => work(any, suspect));
    } finally {
      // Without a reason, `abort` would capture a stack trace.
      ended.abort(ENDED);
    }
  }
}
