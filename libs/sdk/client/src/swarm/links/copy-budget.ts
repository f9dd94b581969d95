/** A client starts with `most` copies. Comparisons leave the last `reserved` ones to late calls. */
const COPIES = { most: 8, reserved: 4, perCall: 1 / 10, perMs: 1 / 10_000 };
/** A client makes no comparison before this number of calls, so that short programs send no copies. */
const FIRST_CALLS = 3;
const COMPARE_EVERY_MS = 1_000;
/** The least time between two copies of late calls. */
export const STEP_MS = 250;
/** A member is left after it has lost this number of comparisons in a row. */
const LOSSES_MAX = 3;
/** The time after a move during which the client stays. It doubles, until the client has stayed for `forgotten`. */
const STAY_MS = { first: 2_000, most: 60_000, forgotten: 300_000 };

/** Limits the copies of calls and the moves between members, so that a slow swarm gets little additional load. */
export class CopyBudget {
  /** Selects the member for the next copy. It advances unless that member has won a comparison. */
  turn = 0;
  private copies = COPIES.most;
  private calls = 0;
  private losses = 0;
  private refilledMs = performance.now();
  private compareAtMs = performance.now() + COMPARE_EVERY_MS;
  private lateCopyMs = -Infinity;
  private movedMs = -Infinity;
  private stayMs = 0;

  /** True if the client's member has lost the last comparison. */
  get isSuspicious(): boolean {
    return this.losses > 0;
  }

  get mayCompare(): boolean {
    const isAffordable = this.copies >= 1 + (this.isSuspicious ? 0 : COPIES.reserved);
    return isAffordable && this.calls > FIRST_CALLS && performance.now() >= this.compareAtMs;
  }

  onCall(): void {
    const nowMs = performance.now();
    this.calls++;
    this.copies = Math.min(COPIES.most, this.copies + COPIES.perCall + (nowMs - this.refilledMs) * COPIES.perMs);
    this.refilledMs = nowMs;
  }

  /** Returns whether a call may be copied now, and counts the copy. */
  take(isLate: boolean): boolean {
    const nowMs = performance.now();
    if (isLate ? this.copies < 1 || nowMs - this.lateCopyMs < STEP_MS : !this.mayCompare) return false;
    this.copies--;
    if (isLate) {
      this.lateCopyMs = nowMs;
      this.turn++;
    } else this.compareAtMs = nowMs + COMPARE_EVERY_MS;
    return true;
  }

  /** Records that a copy was not clearly faster. */
  onTie(): void {
    this.losses = 0;
    this.turn++;
  }

  /**
   * Records that a copy was clearly faster, and returns true if the client must move to that copy's member.
   * `isRepeated` means that the client last left the same member. Load balancing returns to it from time to time.
   */
  onLoss(isLate: boolean, isRepeated: boolean): boolean {
    const nowMs = performance.now();
    const stayedMs = nowMs - this.movedMs;
    if (stayedMs < this.stayMs && !isRepeated) return false;
    this.copies = Math.min(COPIES.most, this.copies + 1);
    if (isRepeated && stayedMs <= STAY_MS.forgotten) return true;
    this.compareAtMs = nowMs;
    if (!isLate && ++this.losses < LOSSES_MAX) return false;
    this.losses = 0;
    this.stayMs = stayedMs > STAY_MS.forgotten ? STAY_MS.first : Math.min(2 * this.stayMs, STAY_MS.most);
    this.movedMs = nowMs;
    this.compareAtMs = nowMs + this.stayMs;
    return true;
  }
}
