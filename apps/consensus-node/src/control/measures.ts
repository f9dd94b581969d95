import { type EpochTable } from '@concordat/protocol';
import { type Patience } from '@concordat/replica-host';

/** Requests that a gateway takes of its clients each second, while somebody asked for a limit. */
export class ClientLimit {
  private perSecond = Infinity;
  private untilMs = -Infinity;
  private second = -1;
  private taken = 0;

  constructor(
    /** No limit is lower than that, whoever asks for it. */
    private readonly perSecondMin: number,
    /** A clock that never goes back. */
    private readonly monotonicMs: () => number,
  ) {}

  /** The limit of now; undefined for none. */
  get current(): number | undefined {
    return this.monotonicMs() < this.untilMs ? this.perSecond : undefined;
  }

  /** Limits clients for a while, in place of any earlier limit. Gives the limit that stands. */
  set(perSecond: number, forMs: number): number {
    this.perSecond = Math.max(perSecond, this.perSecondMin);
    this.untilMs = this.monotonicMs() + forMs;
    return this.perSecond;
  }

  /** Whether so many requests more may come in now. */
  take(requests: number): boolean {
    const limit = this.current;
    if (limit === undefined) return true;
    const second = Math.floor(this.monotonicMs() / 1_000);
    if (second !== this.second) [this.second, this.taken] = [second, 0];
    if (this.taken > 0 && this.taken + requests > limit) return false;
    this.taken += requests;
    return true;
  }
}

/** Timers in which a leader's time runs out. */
const LEADERS_TIME: ReadonlySet<string> = new Set(['progress', 'new-view']);

/**
 * Makes the time after which leaders are given up a random one, while somebody asked for that: a leader that is always
 * just fast enough cannot know any more what that is.
 */
export class LeaderPatience {
  private percent = 0;
  private untilMs = -Infinity;

  constructor(
    /** From 0 to below 1, and nothing that others can foresee. */
    private readonly random: () => number,
    /** A clock that never goes back. */
    private readonly monotonicMs: () => number,
  ) {}

  /** Timers that start from now on run up to `percent` longer, for a while. */
  randomise(percent: number, forMs: number): void {
    this.percent = percent;
    this.untilMs = this.monotonicMs() + forMs;
  }

  /** How long a timer runs. Never less than asked for: a legal leader keeps its time. */
  readonly stretch: Patience = (timer, delayMs) =>
    LEADERS_TIME.has(timer) && this.monotonicMs() < this.untilMs
      ? delayMs * (1 + (this.percent / 100) * this.random())
      : delayMs;
}

/** Since when members are isolated, as far as this process saw it. A restart begins anew: probations get longer by that, never shorter. */
export class IsolationClock {
  private readonly sinceMs = new Map<string, number>();

  constructor(private readonly monotonicMs: () => number) {}

  /** Looks at the table of the moment. */
  look({ members }: Pick<EpochTable, 'members'>): void {
    const isolated = new Set<string>(members.filter((member) => member.isolated).map(({ nodeId }) => nodeId));
    for (const node of this.sinceMs.keys()) if (!isolated.has(node)) this.sinceMs.delete(node);
    for (const node of isolated) if (!this.sinceMs.has(node)) this.sinceMs.set(node, this.monotonicMs());
  }

  /** How long a member is isolated; undefined when it is not. */
  forMs(nodeId: string): number | undefined {
    const since = this.sinceMs.get(nodeId);
    return since === undefined ? undefined : this.monotonicMs() - since;
  }
}
