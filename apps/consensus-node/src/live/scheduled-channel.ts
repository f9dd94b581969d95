import { type Writable } from 'node:stream';
import { type Channel } from './subscriber';

/**
 * Sends the frames of decisions in the watcher's share of the main thread, and not while the replica executes a batch.
 * The frames that accumulate in the meantime share one write to the socket. All frames keep their order.
 */
export class ScheduledChannel implements Channel {
  private readonly pending: (() => void)[] = [];
  private pendingBytes = 0;

  constructor(
    private readonly channel: Channel,
    private readonly socket: Pick<Writable, 'cork' | 'uncork'>,
    private readonly nextStep: () => Promise<void> | undefined,
  ) {}

  get bufferedBytes(): number {
    return this.channel.bufferedBytes + this.pendingBytes;
  }

  send(frame: Uint8Array, sequence?: number): Promise<void> {
    if (sequence === undefined) {
      this.flush();
      return this.channel.send(frame);
    }
    if (this.pending.length === 0) void Promise.resolve(this.nextStep()).then(() => this.flush());
    this.pendingBytes += frame.length;
    return new Promise((resolve) => this.pending.push(() => resolve(this.channel.send(frame, sequence))));
  }

  close(code: number, reason: string): void {
    this.flush();
    this.channel.close(code, reason);
  }

  private flush(): void {
    this.pendingBytes = 0;
    this.socket.cork();
    for (const send of this.pending.splice(0)) send();
    this.socket.uncork();
  }
}
