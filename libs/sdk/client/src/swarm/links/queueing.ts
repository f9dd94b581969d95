/** A member that works through a queue returns results at least this often. */
const RECENT_MS = 750;

/**
 * Recognizes calls that wait behind the client's own backlog. A copy at another member would be faster, but copying the
 * backlog would double the load.
 */
export class Queueing {
  /** For each member, the latest successful call. A much shorter call does not replace a recent one. */
  private readonly latest = new Map<string | undefined, { readonly tookMs: number; readonly endMs: number }>();

  onResult(member: string | undefined, tookMs: number): void {
    if (!this.explains(member, 4 * tookMs)) this.latest.set(member, { tookMs, endMs: performance.now() });
  }

  /** Returns true if the member has just answered a call that took at least half as long as this one has waited. */
  explains(member: string | undefined, waitedMs: number): boolean {
    const call = this.latest.get(member);
    return call !== undefined && performance.now() - call.endMs < RECENT_MS && 2 * call.tookMs >= waitedMs;
  }
}
