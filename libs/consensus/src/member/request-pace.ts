/** Ticks of silence after which a request counts as lost. */
const TIMEOUT_TICKS = { min: 2, max: 32 } as const;
/** The smallest request, as a share of a full FETCH: one chunk. */
const SHARE_MIN = 1 / 8;
/** Requests grow while they are answered within this many ticks, and shrink when they take twice as long. */
const PROMPT_TICKS = 4;

/**
 * Size and timeout of the requests to one supplier. As in TCP, they start small and back off: answers to repeated requests
 * would otherwise fill a slow link with duplicates.
 */
export class RequestPace {
  private size = SHARE_MIN;
  private timeout: number = TIMEOUT_TICKS.min;
  private isRetry = false;

  /** Size of the next request, as a share of a full FETCH. */
  get share(): number {
    return this.size;
  }

  get timeoutTicks(): number {
    return this.timeout;
  }

  /** A request of that share was answered completely after that many ticks. */
  onAnswered(share: number, ticks: number): void {
    // The answer to a repeated request may be that to the first one, so its time says nothing (Karn's algorithm).
    if (this.isRetry) {
      this.isRetry = false;
      return;
    }
    this.timeout = Math.min(TIMEOUT_TICKS.max, Math.max(TIMEOUT_TICKS.min, 2 * ticks));
    if (ticks <= PROMPT_TICKS && share >= this.size) this.size = Math.min(1, 2 * this.size);
    else if (ticks > 2 * PROMPT_TICKS) this.shrink();
  }

  /** Nothing of a request arrived within the timeout. */
  onLost(): void {
    this.isRetry = true;
    this.timeout = Math.min(TIMEOUT_TICKS.max, 2 * this.timeout);
    this.shrink();
  }

  private shrink(): void {
    this.size = Math.max(SHARE_MIN, this.size / 2);
  }
}
