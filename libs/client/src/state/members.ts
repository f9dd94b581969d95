import type { Committee } from '@concordat/protocol';
import { FAILURES } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { isPassing, UnprovenError } from '../swarm/errors';
import type { LinkOptions, SwarmLink } from '../swarm/link';
import { TRY_MS } from '../swarm/submitter';
import { pause, PAUSE_MS, underAny } from '../swarm/waiting';

/** How long a call goes on. */
export interface Patience {
  /** Of the call, by `performance.now()`. */
  readonly startMs: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** How a question goes from member to member. */
export interface Insistence extends Patience {
  /** How long each member has. By default a short call gives the first ones less, so that it outlasts one that is silent. */
  readonly tryMs?: number;
  /** False for a failure after which nobody else may be asked. */
  readonly mayRepeat?: (thrown: unknown) => boolean;
}

export const leftMs = ({ startMs, timeoutMs }: Patience): number => startMs + timeoutMs - performance.now();

const FIRST_TRY = { share: 1 / 5, leastMs: 200, growth: 1.5 };
/** Epochs are asked for four times a second at most: until then, honest answers of a new one look like lies. */
const UNPROVEN_MS = 1_000;
const UNPROVEN = 'unproven';

/** What a failure says, if asking again would not change it. */
function verdictOf(thrown: unknown): string | undefined {
  if (thrown instanceof UnprovenError) return UNPROVEN;
  if (!(thrown instanceof RefusedRequest) || isPassing(thrown)) return undefined;
  return thrown.status < 500 || thrown.status === FAILURES.STATE_FULL ? thrown.code : undefined;
}

/** The members, of which any one may lie or be silent. */
export class Members {
  constructor(
    readonly link: SwarmLink,
    private readonly closed: AbortSignal,
    /** The newest that is known. Without it the client believes each member. */
    private readonly committee?: () => Pick<Committee, 'n' | 'f'>,
  ) {}

  /** Asks one after the other, until `ask` takes an answer. Rejects with the last failure when the time is over, or when too many agree on it. */
  insist<T>(insistence: Insistence, ask: (options: LinkOptions) => Promise<T>): Promise<T> {
    return underAny([insistence.signal, this.closed], async (signal) => {
      const verdicts: (string | undefined)[] = [];
      let tryMs = Math.max(FIRST_TRY.leastMs, insistence.timeoutMs * FIRST_TRY.share);
      let pausedMs = 0;
      for (let pauseMs = 0; ; pauseMs = Math.min(Math.max(PAUSE_MS.first, 2 * pauseMs), PAUSE_MS.most)) {
        const leave = this.link.leaver?.();
        const allowedMs = Math.min(insistence.tryMs ?? Math.min(tryMs, TRY_MS), leftMs(insistence));
        try {
          return await ask({ signal, timeoutMs: Math.ceil(Math.max(1, allowedMs)) });
        } catch (thrown) {
          signal.throwIfAborted();
          if (insistence.mayRepeat?.(thrown) === false) throw thrown;
          verdicts.push(verdictOf(thrown));
          if (this.isAgreed(verdicts, pausedMs)) throw thrown;
          leave?.();
          if (leftMs(insistence) <= pauseMs) throw thrown;
        }
        await pause(pauseMs, signal);
        pausedMs += pauseMs;
        tryMs *= FIRST_TRY.growth;
      }
    });
  }

  /** Whether the last verdict is more than liars can bring about. A round over NATS asks each member, and whoever is ready: a liar may answer twice. */
  private isAgreed(verdicts: (string | undefined)[], pausedMs: number): boolean {
    const last = verdicts.at(-1);
    const { n, f } = this.committee?.() ?? { n: 0, f: -1 };
    verdicts.splice(0, verdicts.length - (n + 1));
    if (last === undefined || (last === UNPROVEN && pausedMs < UNPROVEN_MS)) return false;
    return verdicts.filter((verdict) => verdict === last).length >= f + 2;
  }
}
