/** The number of recent silences stored per member, which covers the last few seconds. */
const SILENCES_MAX = 32;

interface Silence {
  readonly fromMs: number;
  readonly untilMs: number;
}

interface Activity {
  lastMessageMs: number;
  readonly silences: Silence[];
}

const overlapMs = ({ fromMs, untilMs }: Silence, sinceMs: number, atMs: number): number =>
  Math.min(untilMs, atMs) - Math.max(fromMs, sinceMs);

/**
 * Tracks the periods in which members sent no messages. Normally a member sends several messages within one leader
 * timeout. If more than f members are silent at the same time, their machines or the monitor's machine must be
 * overloaded. No member is then blamed for delays in that period.
 */
export class Stalls {
  private readonly activities = new Map<string, Activity>();

  /** `pauseMs` returns the shortest silence that counts as a stall, and not as the interval between heartbeats. */
  constructor(private readonly pauseMs: () => number) {}

  onMessage(name: string, atMs: number): void {
    const activity = this.activities.get(name);
    if (activity === undefined) {
      this.activities.set(name, { lastMessageMs: atMs, silences: [] });
      return;
    }
    if (atMs - activity.lastMessageMs >= this.pauseMs()) {
      activity.silences.push({ fromMs: activity.lastMessageMs, untilMs: atMs });
      if (activity.silences.length > SILENCES_MAX) activity.silences.shift();
    }
    activity.lastMessageMs = atMs;
  }

  /**
   * Returns how long more than `f` of these members were stalled between `sinceMs` and `atMs`. This is the (f + 1)-th
   * highest of the members' total stall times.
   */
  withinMs(names: readonly string[], f: number, sinceMs: number, atMs: number): number {
    const stalled = names.map((name) => this.ofMember(name, sinceMs, atMs));
    return stalled.sort((a, b) => b - a)[f] ?? 0;
  }

  /** Removes the data of all nodes that are not in `names`. */
  keepOnly(names: readonly string[]): void {
    for (const name of this.activities.keys()) if (!names.includes(name)) this.activities.delete(name);
  }

  private ofMember(name: string, sinceMs: number, atMs: number): number {
    const activity = this.activities.get(name);
    if (activity === undefined) return 0;
    const open = { fromMs: activity.lastMessageMs, untilMs: atMs };
    const all = atMs - activity.lastMessageMs >= this.pauseMs() ? [...activity.silences, open] : activity.silences;
    return all.reduce((sum, silence) => sum + Math.max(0, overlapMs(silence, sinceMs, atMs)), 0);
  }
}
