import { type FrameCounts, type FrameSender } from './frame-counts';

/** The maximum number of frames per connection that are handled concurrently. */
const UNDER_WAY_MAX = 64;

/** Applies backpressure to one WebSocket client by pausing its socket, so that other clients are not delayed. */
export class Pace {
  /**
   * The work for frames that had already been read when the socket was paused. One read from a socket can return a
   * thousand frames.
   */
  private readonly waiting: (() => Promise<void> | void)[] = [];
  private underWay = 0;
  private isPaused = false;
  private readonly onRoom = (): void => this.look();

  constructor(
    private readonly client: { pause(): void; resume(): void },
    private readonly counts: FrameCounts,
    private readonly sender: FrameSender = client,
  ) {}

  /**
   * Runs the work for a frame immediately, or queues it while the client is over its limits. `work` must not throw or
   * reject.
   */
  take(work: () => Promise<void> | void): void {
    this.waiting.push(work);
    this.look();
  }

  private get isFull(): boolean {
    return this.underWay >= UNDER_WAY_MAX || this.counts.mustWait(this.sender, this.onRoom);
  }

  private begin(work: () => Promise<void> | void): void {
    this.underWay++;
    this.counts.count(this.sender);
    void Promise.resolve(work()).finally(() => this.end());
  }

  private end(): void {
    this.underWay--;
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
