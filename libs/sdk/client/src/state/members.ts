import type { Committee } from '@concordat/protocol';
import { FAILURES } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { backOffMs } from '../swarm/back-off';
import { isTemporary, UnprovenError, withEarlierCause } from '../swarm/errors';
import { isLockedOut } from '../swarm/links/access-refusals';
import { type AskingOptions, raceAt, type RaceRule, type SwarmLink } from '../swarm/links/link';
import { TRY_MS } from '../swarm/submitter';
import { pause, PAUSE_MS, underAny } from '../swarm/waiting';
import { isDiskFull } from '../swarm/write-outcome';

/** The timeout and abort signal of a call. */
export interface CallLimits {
  /** The start of the call, from `performance.now()`. */
  readonly startMs: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** The limits of a call that fails over from member to member. */
export interface FailoverOptions extends CallLimits {
  /**
   * The timeout for each member. By default the first attempts get a fraction of the call's timeout, so that one
   * unresponsive member cannot use it all.
   */
  readonly tryMs?: number;
  /** Returns false for a failure after which the request must not be sent to another member. */
  readonly mayRepeat?: (thrown: unknown) => boolean;
  /** Without a rule, the call is never at two members at once. */
  readonly race?: RaceRule<unknown> | undefined;
}

export const leftMs = ({ startMs, timeoutMs }: CallLimits): number => startMs + timeoutMs - performance.now();

const FIRST_TRY = { share: 1 / 5, leastMs: 200, growth: 1.5 };

/** Returns how long the first member may take to respond to a call with this timeout. */
export const firstTryMs = (timeoutMs: number): number =>
  Math.min(TRY_MS, Math.max(FIRST_TRY.leastMs, timeoutMs * FIRST_TRY.share));

/**
 * How long to keep retrying when responses fail verification. Just after an epoch change, honest responses fail too,
 * until the client has fetched the new epoch. The client fetches epochs at most four times a second.
 */
const UNPROVEN_MS = 1_000;
const UNPROVEN = 'unproven';

/**
 * Returns a code that identifies a permanent failure, so that failures from several members can be compared. Returns
 * undefined if the failure is temporary.
 */
function verdictOf(thrown: unknown): string | undefined {
  if (thrown instanceof UnprovenError) return UNPROVEN;
  if (!(thrown instanceof RefusedRequest) || isTemporary(thrown)) return undefined;
  return thrown.status < 500 || thrown.status === FAILURES.STATE_FULL ? thrown.code : undefined;
}

/** Sends requests with failover, because any one member may be Byzantine or unresponsive. */
export class Members {
  constructor(
    readonly link: SwarmLink,
    private readonly closed: AbortSignal,
    /** Returns the newest known committee. If absent, the client trusts every member's rejection. */
    readonly committee?: () => Pick<Committee, 'n' | 'f'>,
  ) {}

  /**
   * Calls `ask` for one member after another until it succeeds. Rejects with the last failure at the timeout, or when
   * enough members agree on that failure.
   */
  withFailover<T>(failover: FailoverOptions, ask: (options: AskingOptions) => Promise<T>): Promise<T> {
    const attemptAll = async (signal: AbortSignal): Promise<T> => {
      signal.throwIfAborted();
      const verdicts: (string | undefined)[] = [];
      const byMember = new Map<string, string | undefined>();
      let tryMs = firstTryMs(failover.timeoutMs);
      let pausedMs = 0;
      let fullDisks = 0;
      let earlier: unknown;
      for (let pauseMs = 0; ; pauseMs = Math.min(Math.max(PAUSE_MS.first, 2 * pauseMs), PAUSE_MS.most)) {
        const switchMember = this.link.leaver?.();
        const allowedMs = Math.min(failover.tryMs ?? Math.min(tryMs, TRY_MS), leftMs(failover));
        let member: string | undefined;
        const onSend: AskingOptions['onSend'] = (asked) => (member = asked);
        try {
          const options = { signal, timeoutMs: Math.ceil(Math.max(1, allowedMs)), onSend };
          return await raceAt(this.link, failover.race, options, ask);
        } catch (thrown) {
          signal.throwIfAborted();
          if (failover.mayRepeat?.(thrown) === false) throw thrown;
          if (isLockedOut(thrown)) throw thrown;
          verdicts.push(verdictOf(thrown));
          // A full disk says nothing about the other members' disks. A link over HTTP has already tried them.
          const hasUntried = isDiskFull(thrown) && this.link.isHttp !== true && ++fullDisks <= (this.link.size ?? 1);
          const isAlone = member !== undefined && this.isUnconfirmed(byMember.set(member, verdictOf(thrown)), thrown);
          if (!hasUntried && !isAlone && this.isAgreed(verdicts, pausedMs)) throw thrown;
          switchMember?.();
          if (leftMs(failover) <= pauseMs) throw withEarlierCause(thrown, earlier);
          earlier = thrown;
          const waitMs = backOffMs(thrown, pauseMs, leftMs(failover));
          // Under a test's fake timers, even a pause of 0 ms would never end.
          if (waitMs > 0 || this.link.runtime === undefined) await pause(waitMs, signal);
        }
        pausedMs += pauseMs;
        tryMs *= FIRST_TRY.growth;
      }
    };
    // Creating a signal is slow, and most reads have none of their own.
    return failover.signal === undefined
      ? attemptAll(this.closed)
      : underAny([failover.signal, this.closed], attemptAll);
  }

  /**
   * Returns whether too few different members have reported a failure. While the other members are unavailable, every
   * attempt ends at the same member, which may be another party's and Byzantine.
   */
  private isUnconfirmed(verdicts: ReadonlyMap<string, string | undefined>, thrown: unknown): boolean {
    const { provesKey = false, size = 1 } = this.link;
    if (!provesKey || isDiskFull(thrown)) return false;
    const same = [...verdicts.values()].filter((verdict) => verdict === verdictOf(thrown));
    return same.length < Math.min(size, (this.committee?.().f ?? 0) + 1);
  }

  /**
   * Returns whether the latest failure code has occurred so often that an honest member must have returned it. The
   * threshold is f + 2 instead of f + 1, because one member may be counted twice: over NATS, the client addresses each
   * member once, and also sends one request that any member may answer.
   */
  private isAgreed(verdicts: (string | undefined)[], pausedMs: number): boolean {
    const last = verdicts.at(-1);
    const { n, f } = this.committee?.() ?? { n: 0, f: -1 };
    verdicts.splice(0, verdicts.length - (n + 1));
    if (last === undefined || (last === UNPROVEN && pausedMs < UNPROVEN_MS)) return false;
    return verdicts.filter((verdict) => verdict === last).length >= f + 2;
  }
}
