/** The maximum number of frames per sender and second. A lower configured rate limit takes precedence. */
const FRAMES_PER_SECOND = 1_000;

/** The name of an admitted client, whose connections share one limit, or else a single connection. */
export type FrameSender = string | object;

/** Counts the WebSocket frames of each sender, for one second from its first frame. */
export class FrameCounts {
  private readonly seconds = new Map<FrameSender, { taken: number; readonly waiting: Set<() => void> }>();
  private readonly perSecond: number;

  /** If `requestsPerSecond` is 0, only FRAMES_PER_SECOND applies. */
  constructor(requestsPerSecond: number) {
    this.perSecond = requestsPerSecond === 0 ? FRAMES_PER_SECOND : Math.min(requestsPerSecond, FRAMES_PER_SECOND);
  }

  /** Returns whether the sender has reached its limit. If so, calls `onRoom` when the second has ended. */
  mustWait(sender: FrameSender, onRoom: () => void): boolean {
    const second = this.seconds.get(sender);
    if (second === undefined || second.taken < this.perSecond) return false;
    second.waiting.add(onRoom);
    return true;
  }

  count(sender: FrameSender): void {
    const second = this.seconds.get(sender) ?? { taken: 0, waiting: new Set<() => void>() };
    if (second.taken++ > 0) return;
    this.seconds.set(sender, second);
    setTimeout(() => {
      this.seconds.delete(sender);
      // The connection that reached the limit goes last, so that it cannot starve the sender's other connections.
      const waiting = [...second.waiting];
      for (const onRoom of [...waiting.slice(1), ...waiting.slice(0, 1)]) onRoom();
    }, 1_000).unref();
  }
}
