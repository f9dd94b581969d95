import { RefusedRequest } from '../ask-members';
import { backOffMs } from './back-off';
import {
  isTemporary,
  NotDecidedError,
  NotSentError,
  SwarmError,
  UnknownOutcomeError,
  UnprovenError,
  withEarlierCause,
} from './errors';
import { isLockedOut, RefusedAccess } from './links/access-refusals';
import { type AskingOptions, raceAt, type RaceRule, type SwarmLink } from './links/link';
import { pause, PAUSE_MS } from './waiting';
import { isDiskFull, isInDoubt, isRefusal } from './write-outcome';

/** The time limits of a write's attempts. */
export interface TryLimits {
  readonly signal: AbortSignal | undefined;
  /** The overall deadline, from `performance.now()`. */
  readonly endMs: number;
  /** The timeout for each member. */
  readonly tryMs: number;
}

const FAILURES_KEPT = 8;

/**
 * Returns a code that identifies a permanent rejection of the request, so that rejections from several members can be
 * compared. Returns undefined if a retry could succeed.
 */
function verdictOf(thrown: unknown): string | undefined {
  if (thrown instanceof NotDecidedError) return thrown.status === 'active' ? undefined : thrown.status;
  if (thrown instanceof UnprovenError) return 'unproven';
  // UNKNOWN_PROPOSAL is not final, because the member may be lagging.
  if (!isRefusal(thrown) || isTemporary(thrown) || thrown.code === 'UNKNOWN_PROPOSAL') return undefined;
  return thrown.code;
}

/**
 * Sends one signed write with failover. The write is executed at most once, even if several members receive it.
 *
 * Rejections are not signed, and a Byzantine member can forward a request that it claims to have rejected. The write
 * therefore counts as rejected only if f + 1 members reject it and no earlier attempt may have succeeded.
 */
export class SignedWrite {
  /** For each rejection code, the members that returned it. */
  private readonly verdicts = new Map<string, Set<string>>();
  private readonly failures: unknown[] = [];
  private poolFull: RefusedRequest | undefined;
  private refusals = 0;
  private wasReceived = false;
  private mayBeAccepted = false;
  /** The copies at other members that have not failed. */
  private openCopies = 0;

  constructor(
    private readonly link: SwarmLink,
    private readonly f: number,
    /** True if the client knows that no honest member executes this write. The first rejection is then final. */
    private readonly isInadmissible = false,
  ) {}

  /**
   * Tries one member after another. Rejects with the last failure at the deadline, or when trying more members would
   * not help. Pass a `rule` only if members that get the call at the same time all report its success.
   */
  async withFailover<T>(
    { signal, endMs, tryMs }: TryLimits,
    ask: (options: AskingOptions) => Promise<T>,
    rule?: RaceRule<T>,
  ): Promise<T> {
    const askOrCopy = (options: AskingOptions): Promise<T> =>
      options.address === undefined ? ask(options) : this.trackCopy(ask(options));
    for (let pauseMs = PAUSE_MS.first; ;) {
      const timeoutMs = Math.ceil(Math.min(tryMs, Math.max(1, endMs - performance.now())));
      const switchMember = this.link.leaver?.();
      let member: string | undefined;
      try {
        const options: AskingOptions = { signal, timeoutMs, once: true, onSend: (asked) => (member = asked) };
        return await raceAt(this.link, rule, options, askOrCopy);
      } catch (thrown) {
        signal?.throwIfAborted();
        if (!(thrown instanceof SwarmError || thrown instanceof RefusedRequest)) throw thrown;
        this.note(thrown, member);
        if (isLockedOut(thrown)) throw thrown;
        const isVerdict = verdictOf(thrown) !== undefined;
        if ((isVerdict && this.isSettled(thrown)) || performance.now() + pauseMs >= endMs) throw thrown;
        switchMember?.();
        if (isVerdict && this.refusals < (this.link.size ?? 1)) continue;
        await pause(backOffMs(thrown, pauseMs, endMs - performance.now()), signal);
      }
      pauseMs = Math.min(2 * pauseMs, PAUSE_MS.most);
    }
  }

  /**
   * Discards the rejections so far, and records that a member may have accepted the write. Later rejections then no
   * longer prove that the write was not executed.
   */
  restartInDoubt(): void {
    this.verdicts.clear();
    this.refusals = 0;
    this.wasReceived = true;
    this.mayBeAccepted = true;
  }

  /**
   * Returns whether f + 1 members have rejected the write with the same code as `thrown`. At least one of those members
   * is honest.
   */
  isConfirmed(thrown: unknown): boolean {
    return (this.verdicts.get(verdictOf(thrown) ?? '')?.size ?? 0) > this.f;
  }

  /** Returns the error for the caller: the failure itself if it is conclusive, and otherwise an UnknownOutcomeError. */
  outcome(thrown: unknown): unknown {
    if (this.openCopies > 0 && !this.isInadmissible) return new UnknownOutcomeError([...this.failures, thrown]);
    if (!this.wasReceived) return withEarlierCause(thrown, this.failures.at(-2));
    const isProven = this.isInadmissible || (this.isConfirmed(thrown) && !this.mayBeAccepted);
    if (!isRefusal(thrown) || !isProven) return new UnknownOutcomeError([...this.failures, thrown]);
    // Members check the fields before they look for room. After POOL_FULL, only the deadline can have become invalid.
    return thrown.code === 'INVALID_FIELD' ? (this.poolFull ?? thrown) : thrown;
  }

  private trackCopy<T>(copy: Promise<T>): Promise<T> {
    this.openCopies++;
    return copy.catch((thrown: unknown) => {
      this.openCopies--;
      this.wasReceived ||= !(thrown instanceof NotSentError);
      if (isInDoubt(thrown)) this.mayBeAccepted = true;
      throw thrown;
    });
  }

  private note(thrown: unknown, member: string | undefined): void {
    if (this.failures.push(thrown) > FAILURES_KEPT) this.failures.splice(1, 1);
    if (thrown instanceof NotSentError) return;
    this.wasReceived = true;
    this.mayBeAccepted ||= isInDoubt(thrown);
    if (isRefusal(thrown) && thrown.code === 'POOL_FULL') this.poolFull = thrown;
    const verdict = verdictOf(thrown);
    if (verdict === undefined) return;
    this.refusals++;
    // If the broker chose the member, its identity is unknown. Do not count its rejection, because the same member
    // could be counted twice. With f = 0 this does not matter, because one rejection is enough.
    if (member === undefined && this.f > 0) return;
    const refusing = thrown instanceof RefusedAccess ? thrown.servers : [member ?? ''];
    this.verdicts.set(verdict, new Set([...(this.verdicts.get(verdict) ?? []), ...refusing]));
  }

  private isSettled(thrown: unknown): boolean {
    // A full disk says nothing about the other members' disks.
    if (this.isInadmissible || (this.isConfirmed(thrown) && !isDiskFull(thrown))) return true;
    const { size = 1 } = this.link;
    const refusing = new Set([...this.verdicts.values()].flatMap((members) => [...members]));
    // Allow several attempts per member. Concurrent calls also advance the link to the next member, so this call may
    // reach some members repeatedly and skip others.
    return size === 1 || refusing.size >= size || this.refusals >= 4 * size;
  }
}
