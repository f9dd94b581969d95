import { RefusedRequest } from '../ask-members';
import { isPassing, NotDecidedError, NotSentError, SwarmError, UnknownOutcomeError, UnprovenError } from './errors';
import type { AskingOptions, SwarmLink } from './link';
import { pause, PAUSE_MS } from './waiting';
import { isInDoubt, isRefusal } from './write-outcome';

/** How long members are asked. */
export interface TryLimits {
  readonly signal: AbortSignal | undefined;
  /** By `performance.now()`. */
  readonly endMs: number;
  /** How long each member has. */
  readonly tryMs: number;
}

const FAILURES_KEPT = 8;

/** What a member says about the request, if asking it again would not change that. */
function verdictOf(thrown: unknown): string | undefined {
  if (thrown instanceof NotDecidedError) return thrown.status === 'active' ? undefined : thrown.status;
  if (thrown instanceof UnprovenError) return 'unproven';
  // The member may be behind.
  if (!isRefusal(thrown) || isPassing(thrown) || thrown.code === 'UNKNOWN_PROPOSAL') return undefined;
  return thrown.code;
}

/**
 * The tries of one signed write, which is executed once however many members get it. No refusal is signed, and a member may hand on what it
 * says that it refused. So a refusal stands only when f + 1 members give it, and no earlier try may have succeeded.
 */
export class SignedWrite {
  /** The members that gave each verdict. */
  private readonly verdicts = new Map<string, Set<string>>();
  private readonly failures: unknown[] = [];
  private refusals = 0;
  private wasReceived = false;
  private mayBeTaken = false;

  constructor(
    private readonly link: SwarmLink,
    private readonly f: number,
    /** The client knows by itself that no correct member executes the write, so the first refusal stands. */
    private readonly isInadmissible = false,
  ) {}

  /** Asks one member after the other. Rejects with the last failure when the time is over, or when asking more would not help. */
  async insist<T>({ signal, endMs, tryMs }: TryLimits, ask: (options: AskingOptions) => Promise<T>): Promise<T> {
    for (let pauseMs = PAUSE_MS.first; ;) {
      const timeoutMs = Math.ceil(Math.min(tryMs, Math.max(1, endMs - performance.now())));
      const leave = this.link.leaver?.();
      let member: string | undefined;
      try {
        return await ask({ signal, timeoutMs, once: true, onSend: (asked) => (member = asked) });
      } catch (thrown) {
        signal?.throwIfAborted();
        if (!(thrown instanceof SwarmError || thrown instanceof RefusedRequest)) throw thrown;
        this.note(thrown, member);
        const isVerdict = verdictOf(thrown) !== undefined;
        if ((isVerdict && this.isSettled(thrown)) || performance.now() + pauseMs >= endMs) throw thrown;
        leave?.();
        if (isVerdict && this.refusals < (this.link.size ?? 1)) continue;
      }
      await pause(pauseMs, signal);
      pauseMs = Math.min(2 * pauseMs, PAUSE_MS.most);
    }
  }

  /** Forgets the verdicts so far. From now on no refusal shows that the write was not executed. */
  restartInDoubt(): void {
    this.verdicts.clear();
    this.refusals = 0;
    this.wasReceived = true;
    this.mayBeTaken = true;
  }

  /** Whether at least one correct member has said this. */
  isConfirmed(thrown: unknown): boolean {
    return (this.verdicts.get(verdictOf(thrown) ?? '')?.size ?? 0) > this.f;
  }

  /** What the caller is told when the write has failed with `thrown`. */
  outcome(thrown: unknown): unknown {
    if (!this.wasReceived) return thrown;
    const isProven = this.isInadmissible || (this.isConfirmed(thrown) && !this.mayBeTaken);
    return isRefusal(thrown) && isProven ? thrown : new UnknownOutcomeError([...this.failures, thrown]);
  }

  private note(thrown: unknown, member: string | undefined): void {
    if (this.failures.push(thrown) > FAILURES_KEPT) this.failures.splice(1, 1);
    if (thrown instanceof NotSentError) return;
    this.wasReceived = true;
    this.mayBeTaken ||= isInDoubt(thrown);
    const verdict = verdictOf(thrown);
    if (verdict === undefined) return;
    this.refusals++;
    // An unnamed member may be one of those that are counted by name, unless there is no liar to fear.
    if (member === undefined && this.f > 0) return;
    this.verdicts.set(verdict, (this.verdicts.get(verdict) ?? new Set<string>()).add(member ?? ''));
  }

  private isSettled(thrown: unknown): boolean {
    if (this.isInadmissible || this.isConfirmed(thrown)) return true;
    const { size = 1 } = this.link;
    const refusing = new Set([...this.verdicts.values()].flatMap((members) => [...members]));
    // Concurrent calls move the link too, so a member may be asked twice before the next one is.
    return size === 1 || refusing.size >= size || this.refusals >= 4 * size;
  }
}
