import { type AnswerOf, type InputOf } from '@concordat/api';
import { invalidFields } from '@concordat/service';
import { type SharedStatePort, type StatusPort } from '../member/member-port';
import { leaving } from './refusals';
import { checkedScope, type ReaderId } from './scoped-reads';

/**
 * Serves `watch_state` requests that name a `lease`, with which a client waits for a lock. A waiting client gets its
 * response when its lease acquires the lock, not each time the lock is released. All methods throw ApiErrors.
 */
export class LockTurns {
  /**
   * The holders of each watched lock, cached for the current `revision`. After every batch, each waiting client checks
   * its lock. With this cache, a lock is read only once, however many clients wait for it.
   */
  private readonly holders = new Map<string, ReadonlyMap<number, number>>();
  private revision = 0;

  constructor(private readonly member: StatusPort & SharedStatePort) {}

  /** Responds when the lease holds the lock or has ended, or after `wait_ms`. */
  async wait(lease: number, question: InputOf<'watch_state'>, reader: ReaderId): Promise<AnswerOf<'watch_state'>> {
    const { of, prefix: name, after, wait_ms: waitMs, attest } = question;
    if (of !== 'locks' || attest)
      throw invalidFields([
        { field: 'lease', message: 'is allowed only with of=locks, and cannot be combined with attest' },
      ]);
    const { member } = this;
    const { shared } = member;
    checkedScope(shared.view, reader, { op: 'get_lock', name });
    // Wait until this member has reached revision `after`. Before that, a missing lease may only mean that this member
    // lags, not that the lease has ended.
    const isCurrent = (): boolean => shared.view.revision >= after;
    const isOver = (): boolean => isCurrent() && (!shared.view.leases.has(lease) || this.holdersOf(name).has(lease));
    await shared.until(() => member.isLeaving || isOver(), waitMs);
    if (member.isLeaving && !isOver()) throw leaving();
    // The reader may have lost its access while it waited.
    checkedScope(shared.view, reader, { op: 'get_lock', name });
    return {
      revision: after,
      changes: [],
      holders: Array.from(this.holdersOf(name), ([id, fence]) => ({ lease: id, fence })),
      queued: !isCurrent() || shared.view.fenceOf(name, lease) === 0,
    };
  }

  private holdersOf(name: string): ReadonlyMap<number, number> {
    const { view } = this.member.shared;
    if (view.revision !== this.revision) this.holders.clear();
    this.revision = view.revision;
    const holders = this.holders.get(name) ?? view.fences(name);
    // Only locks that exist are cached, which bounds the cache.
    if (holders.size > 0) this.holders.set(name, holders);
    return holders;
  }
}
