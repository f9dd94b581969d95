/** The number of requests that start in one turn of the event loop. Parsing and validating them takes about 4 ms. */
export const STARTS_PER_TURN = 128;

/**
 * Spreads a burst of requests over turns of the event loop (ADR 48). Requests and votes arrive on one connection, so
 * the votes behind a burst would otherwise wait until all its requests were parsed. The callers take turns, and the
 * requests of one caller keep their order. The endpoints' limits bound the number of waiting requests.
 */
export class Intake {
  /** The waiting requests of each caller. The first caller is next. */
  private readonly waiting = new Map<string, (() => void)[]>();
  private left = STARTS_PER_TURN;
  private isRefilling = false;

  /** Returns undefined if a request may start now, and otherwise a promise for its start. */
  enter(caller: string): Promise<void> | undefined {
    if (this.left > 0) {
      this.left--;
      this.refillInNextTurn();
      return undefined;
    }
    return new Promise((start) => {
      const requests = this.waiting.get(caller);
      if (requests === undefined) this.waiting.set(caller, [start]);
      else requests.push(start);
    });
  }

  /** A refill costs an idle process a turn of the event loop, so it waits until half of the starts are used. */
  private refillInNextTurn(): void {
    if (this.isRefilling || this.left > STARTS_PER_TURN / 2) return;
    this.isRefilling = true;
    setImmediate(() => {
      this.isRefilling = false;
      this.left = STARTS_PER_TURN;
      this.startWaiting();
      this.refillInNextTurn();
    });
  }

  private startWaiting(): void {
    // The iterator also visits the callers that this loop moves to the end.
    for (const [caller, requests] of this.waiting) {
      if (this.left === 0) return;
      this.left--;
      requests.shift()?.();
      this.waiting.delete(caller);
      if (requests.length > 0) this.waiting.set(caller, requests);
    }
  }
}
