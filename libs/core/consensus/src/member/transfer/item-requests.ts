/** The longest pause between two requests for one item. It is short, because a view change may wait for the item. */
const PAUSE_TICKS_MAX = 8;

/** Decides when a missing batch or VIEW-CHANGE is requested again. */
export class ItemRequests {
  private readonly items = new Map<string, { readonly attempts: number; readonly dueAt: number }>();
  private ticks = 0;

  onTick(): void {
    // An item that was due and was not requested is no longer missing.
    for (const [key, { dueAt }] of this.items) if (dueAt <= this.ticks) this.items.delete(key);
    this.ticks++;
  }

  /**
   * Returns true, and records the request, if the item may be requested now. The pause is one tick at first, and doubles
   * after every `attemptsPerRound` requests.
   */
  take(key: string, attemptsPerRound: number): boolean {
    const { attempts = 0, dueAt = 0 } = this.items.get(key) ?? {};
    if (dueAt > this.ticks) return false;
    const pauseTicks = Math.min(PAUSE_TICKS_MAX, 2 ** Math.floor(attempts / attemptsPerRound));
    this.items.set(key, { attempts: attempts + 1, dueAt: this.ticks + pauseTicks });
    return true;
  }
}
