/** Frames of one client that are worked on at a time. */
const UNDER_WAY_MAX = 64;
/** Frames that are taken of it in a second, unless fewer are allowed. */
const FRAMES_PER_SECOND = 1_000;

/** Lets a client go on no faster than it is answered: it waits, and nobody else does. */
export class Pace {
  /** Frames that had been read when the client was paused: one read of a socket may bring a thousand. */
  private readonly waiting: (() => Promise<void> | void)[] = [];
  private underWay = 0;
  private taken = 0;
  private isPaused = false;

  private readonly perSecond: number;

  /** `requestsPerSecond`: 0 for any number. */
  constructor(
    private readonly client: { pause(): void; resume(): void },
    requestsPerSecond: number,
  ) {
    this.perSecond = requestsPerSecond === 0 ? FRAMES_PER_SECOND : Math.min(requestsPerSecond, FRAMES_PER_SECOND);
  }

  /** Works on a frame now, or when it is its turn. `work` must not fail. */
  take(work: () => Promise<void> | void): void {
    this.waiting.push(work);
    this.look();
  }

  private get isFull(): boolean {
    return this.underWay >= UNDER_WAY_MAX || this.taken >= this.perSecond;
  }

  private begin(work: () => Promise<void> | void): void {
    this.underWay++;
    if (this.taken++ === 0) setTimeout(() => this.beginSecond(), 1_000).unref();
    void Promise.resolve(work()).finally(() => this.end());
  }

  private end(): void {
    this.underWay--;
    this.look();
  }

  private beginSecond(): void {
    this.taken = 0;
    this.look();
  }

  private look(): void {
    while (!this.isFull) {
      const work = this.waiting.shift();
      if (work === undefined) break;
      this.begin(work);
    }
    const { isFull } = this;
    if (isFull === this.isPaused) return;
    this.isPaused = isFull;
    if (isFull) this.client.pause();
    else this.client.resume();
  }
}
