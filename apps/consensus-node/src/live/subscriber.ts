import { setTimeout as pause } from 'node:timers/promises';
import { errorReply } from '@concordat/api';
import { type DecisionRecord } from '@concordat/records';
import { type PastDecisions } from '../api/past-decisions';
import { decidedFrame, frameBytes, type LiveEvent } from '../events/frames';
import { type LiveEvents, type LiveListener } from '../events/live-events';

/** One watcher's connection. */
export interface Channel {
  /**
   * Sends a text frame. `sequence` is set if the frame describes a batch. Resolves when the frame has left this process
   * or has been discarded.
   */
  send(frame: Uint8Array, sequence?: number): Promise<void>;
  /** The number of bytes that were passed to `send` and have not left this process yet. */
  readonly bufferedBytes: number;
  /** Closes the connection once the buffered frames have been sent, or after a timeout. */
  close(code: number, reason: string): void;
}

/**
 * The limit on the bytes buffered for one watcher. A watcher that exceeds it is disconnected as too slow. Watchers
 * share frames, so a frame that is buffered for many watchers is in memory only once.
 */
export const BUFFERED_BYTES_MAX = 4 * 1024 * 1024;
/** The WebSocket close code for a watcher that reads too slowly. */
const TOO_SLOW = 4_008;
/** The WebSocket close code for a server error (RFC 6455). */
const INTERNAL_ERROR = 1_011;
/** The delay before retrying to read a decision that is still being written to the store. */
const NOT_THERE_YET_MS = 20;

/**
 * Sends every decision to one watcher, once and in order, starting at the requested cursor. Past decisions are read
 * from the store as fast as the watcher consumes them. New decisions are sent immediately. A watcher that cannot keep
 * up with new decisions receives an error with its cursor and is disconnected, so that a slow watcher never delays the
 * member.
 */
export class Subscriber implements LiveListener {
  events: ReadonlySet<LiveEvent> = new Set();
  /** The last sequence that was sent to the watcher, or the cursor that it requested. */
  private position = 0;
  private isCatchingUp = false;
  private isChecking = false;
  private hasEnded = false;
  private wasCut = false;
  private stopListening: (() => void) | undefined;

  constructor(
    private readonly channel: Channel,
    private readonly past: PastDecisions,
    private readonly live: LiveEvents,
    /**
     * Checks whether the swarm has reached a cursor. Resolves with true if it has, and with false if that is not known
     * yet. Rejects with FUTURE_CURSOR if it has not. The default accepts every cursor.
     */
    private readonly checkCursor: (cursor: number) => Promise<boolean> = () => Promise.resolve(true),
  ) {}

  /** The sequence of the last decision that was sent to the watcher. */
  get cursor(): number {
    return this.position;
  }

  /** True if the watcher was disconnected for reading too slowly. */
  get isCut(): boolean {
    return this.wasCut;
  }

  /** Replaces the watcher's subscription. Without `after`, only new decisions are sent. */
  subscribe(events: readonly LiveEvent[], after?: number): void {
    this.position = after ?? this.past.bounds().executed;
    this.events = new Set(events);
    this.stopListening ??= this.live.listen(this);
    this.sendFrame({ type: 'subscribed', events, cursor: this.position });
    this.catchUp();
    void this.checkPosition();
  }

  onEvent(event: LiveEvent, bytes: Uint8Array, sequence?: number): void {
    if (event === 'decided') {
      // The watcher may be ahead of this member, if it received decisions from another member.
      if (this.isCatchingUp || sequence === undefined || sequence <= this.position) return;
      if (sequence !== this.position + 1) {
        this.catchUp();
        return;
      }
      this.position = sequence;
    }
    this.send(bytes, sequence);
  }

  /** Sends a frame to this watcher only. */
  sendFrame(frame: Readonly<Record<string, unknown>>): void {
    this.send(frameBytes(frame));
  }

  /**
   * Sends a frame to this watcher, and resolves when the frame has left this process. Awaiting the result sends data
   * only as fast as the watcher reads.
   */
  async sendInOrder(frame: Readonly<Record<string, unknown>>): Promise<void> {
    if (!this.hasEnded) await this.channel.send(frameBytes(frame));
  }

  /** Stops sending to the watcher. */
  end(): void {
    this.hasEnded = true;
    this.stopListening?.();
  }

  private send(bytes: Uint8Array, sequence?: number): void {
    if (this.hasEnded) return;
    void this.channel.send(bytes, sequence);
    if (this.channel.bufferedBytes <= BUFFERED_BYTES_MAX) return;
    const message =
      'this client reads events too slowly: subscribe again, starting after the last cursor that you received';
    const cursor = this.position;
    void this.channel.send(frameBytes({ type: 'error', code: 'TOO_SLOW', message, cursor }));
    this.wasCut = true;
    this.end();
    this.channel.close(TOO_SLOW, 'too slow');
  }

  /**
   * If the swarm has not reached the watcher's cursor, sends an error and continues with new decisions. Never rejects.
   */
  private async checkPosition(): Promise<void> {
    if (this.isChecking) return;
    this.isChecking = true;
    while (!this.hasEnded && this.position > this.past.bounds().executed) {
      const { position } = this;
      try {
        if (!(await this.checkCursor(position))) await pause(NOT_THERE_YET_MS, undefined, { ref: false });
        else if (position === this.position) break;
      } catch (thrown) {
        // Ignore the error if the client has subscribed again with a different cursor in the meantime.
        if (position !== this.position) continue;
        this.position = this.past.bounds().executed;
        this.sendFrame({ type: 'error', ...errorReply(thrown).body.error });
      }
    }
    this.isChecking = false;
  }

  private catchUp(): void {
    if (this.isCatchingUp || !this.events.has('decided')) return;
    this.isCatchingUp = true;
    this.readOn().catch(() => {
      // The disk has failed, so the member is fail-stopping.
      this.end();
      this.channel.close(INTERNAL_ERROR, 'this member is stopping');
    });
  }

  /**
   * Sends stored decisions until the watcher has caught up. The final check and the switch to live events happen in one
   * synchronous step, so that no decision is missed between them.
   */
  private async readOn(): Promise<void> {
    while (!this.hasEnded && this.events.has('decided')) {
      const { executed, oldest } = this.past.bounds();
      if (this.position >= executed) break;
      if (this.position + 1 < oldest) this.skip(oldest);
      const records = await this.past.read(this.position + 1, executed, () => !this.hasEnded);
      if (records.length === 0) await pause(NOT_THERE_YET_MS);
      for (const record of records) await this.sendPast(record);
    }
    this.isCatchingUp = false;
  }

  /** Sends a stored decision, unless the watcher has changed its cursor since the record was read. */
  private async sendPast(record: DecisionRecord): Promise<void> {
    if (this.hasEnded || record.sequence !== this.position + 1) return;
    this.position = record.sequence;
    await this.channel.send(frameBytes(decidedFrame(record)), record.sequence);
  }

  private skip(oldest: number): void {
    const message = `this member stores decisions only from sequence ${oldest} onward: try another member for earlier ones`;
    const details = { after: this.position, oldest };
    this.sendFrame({ type: 'error', code: 'DECISIONS_GONE', message, details });
    this.position = oldest - 1;
  }
}
