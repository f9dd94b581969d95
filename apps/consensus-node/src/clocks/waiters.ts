/** Callers that wait for something, each until a time by a clock that never goes back. Their owner bounds their number. */
export class Waiters<Awaited> {
  private readonly waiters = new Set<{ awaited: Awaited; untilMs: number; settle: (happened: boolean) => void }>();

  /** Resolves with true when it has happened, and with false when the time is over before: both at a `look`. */
  wait(awaited: Awaited, untilMs: number): Promise<boolean> {
    return new Promise((settle) => void this.waiters.add({ awaited, untilMs, settle }));
  }

  look(nowMs: number, hasHappened: (awaited: Awaited) => boolean): void {
    for (const waiter of this.waiters) {
      const happened = hasHappened(waiter.awaited);
      if ((happened || waiter.untilMs <= nowMs) && this.waiters.delete(waiter)) waiter.settle(happened);
    }
  }

  /** Resolves all with false: the member stops. */
  close(): void {
    this.look(Infinity, () => false);
  }
}
