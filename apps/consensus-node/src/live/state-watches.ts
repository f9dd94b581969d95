import { ApiError, fields, integer, OPERATIONS } from '@concordat/api';
import { type CallSource } from '@concordat/service';
import { readerField } from '@concordat/shared-state';
import { type z } from 'zod';
import { reachRevision, VERDICT_MS } from '../api/reached';
import { leaving } from '../api/refusals';
import { checkWatch, type ReaderId } from '../api/scoped-reads';
import { checkedRequest, compactedError } from '../api/state-refusals';
import { createJob } from '../load/member-load';
import { type OrderingPort } from '../member/member-port';
import { type Subscriber } from './subscriber';

/** The maximum number of watches per connection. */
export const WATCHES_MAX = 32;
/**
 * The interval at which a watch that has no changes still receives the current revision. This keeps the client's
 * position up to date, so that after a reconnect it does not resume from a compacted revision.
 */
export const PROGRESS_EVERY_MS = 5_000;

/** The fields of a `watch` frame. */
export const watchRequest = OPERATIONS.watch_state.request
  .pick({ of: true, prefix: true, after: true })
  .partial({ after: true });
/** The fields of an `unwatch` frame. */
export const unwatchRequest = fields({ watch_id: integer(1) });

/** The dependencies of StateWatches. */
export interface WatchPorts {
  readonly member: OrderingPort;
  readonly source?: CallSource;
  readonly reader?: ReaderId;
  readonly subscriber: Pick<Subscriber, 'sendFrame' | 'sendInOrder'>;
  /** Sends the client the error that ended a watch. */
  readonly refuse: (thrown: unknown, about: object) => void;
}

interface Watch extends Omit<z.output<typeof watchRequest>, 'after'> {
  /** The identifying fields that every frame of this watch carries. */
  readonly about: object;
  /** All changes up to this revision have been sent. */
  after: number;
  isCatchingUp: boolean;
  sentMs: number;
}

/**
 * The shared-state watches of one connection (Spec §13.3). Every frame is read from the state's history, starting at
 * the revision where the previous frame ended, so no change is skipped or repeated. Past changes are sent only as fast
 * as the client reads them. A client that cannot keep up with new changes is disconnected.
 */
export class StateWatches {
  private readonly watches = new Map<number, Watch>();
  private lastId = 0;
  private isSending = false;
  private isWaiting = false;
  private hasEnded = false;

  constructor(private readonly ports: WatchPorts) {}

  /**
   * Starts a watch and confirms it to the client. Without `after`, the watch starts at the current revision. Throws an
   * ApiError.
   */
  watch({ of, prefix, after: wanted }: z.output<typeof watchRequest>, asked: object): void {
    const { member, subscriber } = this.ports;
    // Do not start a watch on a closed connection. This can be requested because frames that were queued before the
    // close are still handled.
    if (this.hasEnded) return;
    checkedRequest({ op: 'list', prefix });
    if (this.watches.size >= WATCHES_MAX)
      throw new ApiError(429, 'RATE_LIMITED', `one connection may have at most ${WATCHES_MAX} watches`);
    const { view } = member.shared;
    const after = wanted ?? view.revision;
    checkWatch(view, { of, prefix, after, ...readerField(this.ports.reader) });
    if (after < view.usage.compacted) throw compactedError(after, view);
    const about = { watch_id: ++this.lastId, ...asked };
    const isCatchingUp = after < view.revision;
    this.watches.set(this.lastId, { of, prefix, after, about, isCatchingUp, sentMs: member.monotonicMs() });
    subscriber.sendFrame({ type: 'watching', revision: after, ...about });
    if (after > view.revision) void this.checkReached(this.lastId, after);
    void this.sendAllChanges();
  }

  /**
   * Ends a watch. An unknown id is not an error: the watch may have just ended, and the client may not have received
   * that notice yet.
   */
  unwatch(id: number): void {
    this.watches.delete(id);
  }

  /** Ends all watches. Call this when the connection has closed. */
  end(): void {
    this.hasEnded = true;
    this.watches.clear();
  }

  /** Ends the watch with FUTURE_REVISION if the swarm has not reached its revision. Never rejects. */
  private async checkReached(id: number, after: number): Promise<void> {
    const { member } = this.ports;
    try {
      while (this.watches.has(id) && !member.isLeaving) if (await reachRevision(member, after, VERDICT_MS)) return;
    } catch (thrown) {
      this.fail([id], thrown);
    }
  }

  private isBehind({ after }: Watch): boolean {
    return after < this.ports.member.shared.view.revision;
  }

  private hasNews(): boolean {
    for (const watch of this.watches.values()) if (this.isBehind(watch)) return true;
    return false;
  }

  /**
   * Sends pending changes to all watches, in round-robin order. Each scan of the history is a separate step in
   * the client's share of the main thread. Never rejects.
   */
  private async sendAllChanges(): Promise<void> {
    if (this.isSending) return;
    this.isSending = true;
    while (this.hasNews()) {
      for (const [id, watch] of this.watches) {
        if (!this.isBehind(watch)) continue;
        await this.ports.member.load.thread.resume(createJob('watch', 'normal', this.ports.source));
        if (this.watches.has(id)) await this.sendChanges(watch).catch((thrown: unknown) => this.fail([id], thrown));
      }
    }
    this.isSending = false;
    this.wait().catch((thrown: unknown) => this.fail([...this.watches.keys()], thrown));
  }

  private async sendChanges(watch: Watch): Promise<void> {
    const { member, subscriber } = this.ports;
    const { of, prefix, after, isCatchingUp } = watch;
    const { view } = member.shared;
    const question = { of, prefix, after, ...readerField(this.ports.reader) };
    checkWatch(view, question);
    const found = view.changes(question);
    if (found === undefined) throw compactedError(after, view);
    watch.after = found.revision;
    watch.isCatchingUp &&= this.isBehind(watch);
    const nowMs = member.monotonicMs();
    if (found.changes.length === 0 && nowMs - watch.sentMs < PROGRESS_EVERY_MS) return;
    watch.sentMs = nowMs;
    const frame = { type: 'changes', ...found, ...watch.about };
    if (isCatchingUp) await subscriber.sendInOrder(frame);
    else subscriber.sendFrame(frame);
  }

  /**
   * Waits for the next change of the shared state. All watches of the connection share one wait, so they count only
   * once toward the member's limit on waiting callers.
   */
  private async wait(): Promise<void> {
    if (this.isWaiting || this.watches.size === 0) return;
    this.isWaiting = true;
    const goesOn = await this.ports.member.shared
      .until(() => this.watches.size === 0 || this.hasNews(), Infinity)
      .finally(() => (this.isWaiting = false));
    if (!goesOn) throw leaving();
    void this.sendAllChanges();
  }

  private fail(ids: readonly number[], thrown: unknown): void {
    for (const id of ids) {
      const watch = this.watches.get(id);
      this.watches.delete(id);
      if (watch !== undefined) this.ports.refuse(thrown, watch.about);
    }
  }
}
