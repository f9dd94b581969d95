/** A logger that has not caught up with the members for this long reports that it does not log. */
export const BEHIND_AFTER_MS = 30_000;

/**
 * Measures how long ago the members had only what the logger has now. Under load the members are always a little
 * ahead, so the logger has caught up as soon as it reaches a position that they reported earlier.
 */
export class Backlog {
  private goal: { readonly position: number; readonly atMs: number } | undefined;
  private caughtUpMs: number;

  constructor(private readonly monotonicMs: () => number) {
    this.caughtUpMs = monotonicMs();
  }

  get ageMs(): number {
    return this.monotonicMs() - this.caughtUpMs;
  }

  /** Takes the position that a member has just reported, and the logger's own. */
  update(reported: number, own: number): void {
    // A later, lower report replaces the goal, so that one Byzantine member cannot set a goal that is never reached.
    const position = Math.min(reported, this.goal?.position ?? reported);
    const atMs = own >= reported ? this.monotonicMs() : (this.goal?.atMs ?? this.monotonicMs());
    if (own >= position) this.caughtUpMs = atMs;
    this.goal = own >= position ? undefined : { position, atMs };
  }
}
