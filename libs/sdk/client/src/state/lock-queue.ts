import type { Change } from '@concordat/shared-state';
import { UnreachableError } from '../swarm/errors';
import { type AskingOptions, call } from '../swarm/links/link';
import { TRY_MS } from '../swarm/submitter';
import { pause, PAUSE_MS, unlessAborted } from '../swarm/waiting';
import { type Channel, type Outcome, callLimitsOf } from './channel';
import { hasCode } from './state-error';
import { WATCH_WAIT_MS } from './checked-polls';
import { pageAfter } from './watch';

/** A lease that waits in the queue of a lock. */
export interface QueuedLease {
  readonly lease: number;
  /**
   * The revision at which the lease joined the queue. When the lease gets the lock, its fence will be higher than this
   * revision.
   */
  readonly revision: number;
  /** The number of waiters that were ahead of the lease when it joined. */
  readonly ahead: number;
  /** Repeats the `acquire` request, which keeps the lease's position in the queue. */
  readonly acquire: () => Promise<Outcome<'acquire'>>;
}

interface Waiter extends QueuedLease {
  readonly resolve: (fence: number) => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * One member's unsigned response about a lock. The client does not trust the response, and uses it only to decide when
 * to request the signed changes of the lock.
 */
interface Hint {
  /**
   * The lowest fence among this client's waiters that now hold the lock, according to the member. Undefined if none
   * holds it.
   */
  readonly fence: number | undefined;
  readonly isQueued: boolean;
}

/**
 * The duration of a long poll for a lock. The duration grows with the number of waiters ahead in the queue. It also
 * limits how long one Byzantine member can hide from a waiter that the waiter has acquired the lock.
 */
const POLL_MS = { least: WATCH_WAIT_MS, perWaiterAhead: 100, most: 10_000 };
const OVERDUE_MS = 500;

/**
 * The waiters of one client for one lock. The lock passes to waiters in order, so only this client's first waiter sends
 * a long poll. A member responds to the poll early only if that waiter gets the lock. Releasing a lock therefore causes
 * a constant number of requests, regardless of how many clients wait.
 */
export class LockQueue {
  private readonly waiters = new Map<number, Waiter>();
  /** The waiter for which the current poll was sent. */
  private head: Waiter | undefined;
  private round: AbortController | undefined;
  private crossChecks = 0;

  constructor(
    private readonly channel: Channel,
    private readonly name: string,
    private readonly onEmpty: () => void,
  ) {}

  /**
   * Resolves with the fence, which f + 1 members have signed. Rejects with the signal's reason, or with LEASE_ENDED.
   */
  async fenceOf(queued: QueuedLease, signal: AbortSignal): Promise<number> {
    const fence = new Promise<number>((resolve, reject) => this.add({ ...queued, resolve, reject }));
    try {
      return await unlessAborted(fence, signal);
    } finally {
      this.remove(queued.lease);
    }
  }

  private add(waiter: Waiter): void {
    this.waiters.set(waiter.lease, waiter);
    if (this.round === undefined) void this.run();
    // Responses to `acquire` can arrive out of order. If the new waiter joined the queue before the waiter that is
    // being polled for, restart the poll.
    else if (waiter.revision <= (this.head?.revision ?? 0)) this.round.abort();
  }

  private remove(lease: number): void {
    if (!this.waiters.delete(lease)) return;
    if (this.waiters.size === 0 || lease === this.head?.lease) this.round?.abort();
  }

  private first(): Waiter | undefined {
    let first: Waiter | undefined;
    for (const waiter of this.waiters.values()) if (waiter.revision < (first?.revision ?? Infinity)) first = waiter;
    return first;
  }

  /** Runs until no waiter is left. Never rejects. */
  private async run(): Promise<void> {
    for (this.head = this.first(); this.head !== undefined; this.head = this.first()) {
      const round = new AbortController();
      this.round = round;
      try {
        for (;;) await this.poll(this.head, round.signal);
      } catch (thrown) {
        if (!round.signal.aborted) for (const waiter of this.waiters.values()) this.fail(waiter, thrown);
      }
      round.abort();
    }
    this.onEmpty();
  }

  /** Runs one long poll. Rejects when the signal aborts, which also happens when the first waiter gets the lock. */
  private async poll(head: Waiter, signal: AbortSignal): Promise<void> {
    const { members } = this.channel;
    const waitMs = Math.min(POLL_MS.most, POLL_MS.least + POLL_MS.perWaiterAhead * head.ahead);
    const failover = { signal, startMs: 0, timeoutMs: Infinity, tryMs: waitMs + TRY_MS };
    const {
      hint,
      leave: switchMember,
      hasWaited,
    } = await members.withFailover(failover, async (options) => {
      const asked = { leave: members.link.leaver?.(), hasWaited: false };
      // Halfway through the poll, also query a second member. The polled member may be Byzantine, or may have crashed,
      // which NATS does not report.
      //
      // A member should end the poll early only when the waiter gets the lock. If the polled member responds before
      // this timer fires without reporting that, the code below switches to another member.
      const check = (): void => {
        asked.hasWaited = true;
        // The second check is due only if the member has not ended the poll in time.
        timer = setTimeout(check, waitMs / 2 + OVERDUE_MS);
        void this.crossCheck(head, signal, asked.leave);
      };
      let timer = setTimeout(check, waitMs / 2);
      const answer = await this.ask(head, waitMs, options).finally(() => clearTimeout(timer));
      return { ...asked, hint: answer };
    });
    if (hint.fence !== undefined && (await this.confirm(head, hint.fence, signal))) return;
    if (!hint.isQueued) await this.acquireAgain(head);
    signal.throwIfAborted();
    if (hint.fence === undefined && hasWaited) return;
    switchMember?.();
    await pause(PAUSE_MS.most / 4, signal);
  }

  private async crossCheck(head: Waiter, signal: AbortSignal, switchMember: (() => void) | undefined): Promise<void> {
    try {
      const hint = await this.ask(head, 0, { aside: this.crossChecks++, timeoutMs: TRY_MS, signal });
      if (hint.fence === undefined) return;
      switchMember?.();
      await this.confirm(head, hint.fence, signal);
    } catch {
      // Ignore the failure. The next check goes to a different member.
    }
  }

  /** Asks one member whether a waiter has acquired the lock. */
  private async ask({ lease, revision }: Waiter, waitMs: number, options: AskingOptions): Promise<Hint> {
    const question = { of: 'locks', prefix: this.name, after: revision, lease, wait_ms: waitMs } as const;
    const answer: unknown = await call(this.channel.members.link, 'watch_state', question, options);
    const { holders, queued } = Object(answer) as { readonly holders?: unknown; readonly queued?: unknown };
    if (!Array.isArray(holders)) throw new UnreachableError("a member's response omits the holders of the lock");
    let lowest: number | undefined;
    for (const holder of holders) {
      const { lease: id = 0, fence = 0 } = Object(holder) as { readonly lease?: number; readonly fence?: number };
      if (Number.isSafeInteger(fence) && fence > (this.waiters.get(id)?.revision ?? Infinity))
        lowest = Math.min(lowest ?? fence, fence);
    }
    return { fence: lowest, isQueued: queued !== false };
  }

  /**
   * Reads the lock's signed changes, starting at the revision `fence`. Resolves with true if they show that a waiter of
   * this client acquired the lock.
   */
  private async confirm(head: Waiter, fence: number, signal: AbortSignal): Promise<boolean> {
    const question = { of: 'locks', prefix: this.name, after: fence - 1 } as const;
    try {
      const { changes } = await pageAfter(this.channel, question, callLimitsOf({ timeoutMs: 2 * TRY_MS, signal }));
      return changes.filter((change) => this.onChange(change)).length > 0;
    } catch (thrown) {
      // A failure other than COMPACTED means that the member's unsigned response was false, or that members are
      // unavailable. The next poll handles either case.
      if (hasCode(thrown, 'COMPACTED')) await this.acquireAgain(head);
      return false;
    }
  }

  private onChange(change: Change): boolean {
    const waiter = change.kind === 'acquired' && change.key === this.name ? this.waiters.get(change.lease) : undefined;
    if (waiter !== undefined) this.grant(waiter, change.revision);
    return waiter !== undefined;
  }

  /** Repeats a waiter's request, to find out whether it has acquired the lock or lost its lease. */
  private async acquireAgain(waiter: Waiter): Promise<void> {
    try {
      const { fence } = await waiter.acquire();
      if (fence !== null) this.grant(waiter, fence);
    } catch (thrown) {
      this.fail(waiter, thrown);
    }
  }

  private grant(waiter: Waiter, fence: number): void {
    waiter.resolve(fence);
    this.remove(waiter.lease);
  }

  private fail(waiter: Waiter, reason: unknown): void {
    waiter.reject(reason);
    this.remove(waiter.lease);
  }
}
