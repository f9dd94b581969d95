import { BOUNDS, type Outcomes } from '@concordat/shared-state';
import { checkOptions } from '../options/check-options';
import { disposal } from '../swarm/disposal';
import { reasonsOf } from '../swarm/errors';
import { isLockedOut } from '../swarm/links/access-refusals';
import { ageMs, type Moment, now, RESUME_CHECK_MS } from '../swarm/moment';
import { TIMEOUT_MS, unlessAborted } from '../swarm/waiting';
import { type Channel, order, callLimitsOf } from './channel';
import { leftMs } from './members';
import type { RunningWork } from './running-work';
import { hasCode, StateError } from './state-error';
import type { CallOptions, HeldLease } from './types';

/** The number of renewals per ttl. With three, the lease survives one failed renewal. */
const RENEWALS = 3;
/** How long `close` waits for leases to be revoked. Any remaining leases expire. */
const CLOSE_MS = 2_000;

/**
 * Rounds a timeout down to whole seconds. Requests can share an envelope only if their timeouts are equal. Rounding
 * therefore lets many retried lease requests be sent in one envelope instead of one by one.
 */
const inSteps = (ms: number): number => (ms < 1_000 ? ms : ms - (ms % 1_000));

/** Returns the timeout for ending a lease. Waiting longer than the ttl is pointless, because the lease expires anyway. */
export const revocationMs = (ttlMs: number): number => Math.min(TIMEOUT_MS, Math.max(CLOSE_MS, ttlMs));

interface TrackedLease {
  readonly id: number;
  readonly ttlMs: number;
  /** Whether keep-alives renew the lease (Spec §14.12). */
  readonly isUnordered: boolean;
  readonly ended: AbortController;
  /**
   * When this client sent the last successful request to create or renew the lease. The client counts the ttl from
   * then. Members start counting later, so the lease always expires on the client first.
   */
  confirmedAt: Moment;
  /** When this client sent the last such request, successful or not. */
  askedAt: Moment;
  revoked?: Promise<void>;
  /** Set while the program holds a lock with this lease. */
  endWork?: () => void;
}

const remainingMs = ({ ttlMs, confirmedAt }: TrackedLease): number => ttlMs - ageMs(confirmedAt);

/** Renews a client's leases, and signals when one is lost (Spec §14.5). */
export class Leases {
  private readonly kept = new Map<number, TrackedLease>();
  private readonly revoking = new Set<Promise<unknown>>();
  private timer: ReturnType<typeof setTimeout> | undefined;
  /** The reason, in parentheses, for which the members refuse this client's renewals. Empty if they do not. */
  private refusal = '';
  private wakeMs = Infinity;

  constructor(
    private readonly channel: Channel,
    private readonly closing: AbortSignal,
    private readonly running: RunningWork,
  ) {
    channel.members.link.runtime?.onRenewalDue(() => this.renewEach([...this.kept.values()], false));
  }

  /**
   * Creates a lease. If the response takes longer than the ttl, the lease may already have expired, so this method
   * requests a new one.
   */
  async grant(ttlMs: number, options: CallOptions): Promise<HeldLease> {
    const limits = callLimitsOf(options, this.channel);
    for (let { timeoutMs } = limits; timeoutMs > 0; timeoutMs = inSteps(leftMs(limits))) {
      const askedAt = now();
      const granted = await order(this.channel, { op: 'grant', ...this.termsOf(ttlMs) }, { ...options, timeoutMs });
      // It is safe to abandon the new lease here: it has no keys or locks yet, and will expire.
      this.closing.throwIfAborted();
      const lease = this.adopt(granted, ttlMs, askedAt);
      if (lease !== undefined) return lease;
    }
    throw new StateError('LEASE_ENDED', `the swarm did not grant a lease within its ttl of ${ttlMs} ms`);
  }

  /** Returns the fields with which a request creates a lease that this client will renew. */
  termsOf(ttlMs: number): { readonly ttl_ms: number; readonly unordered?: true } {
    const isUnordered = this.channel.keepAlive !== undefined && ttlMs <= BOUNDS.unorderedTtlMsMax;
    return { ttl_ms: ttlMs, ...(isUnordered && { unordered: true }) };
  }

  /** Starts to renew a lease that was requested at `askedAt`. Returns undefined if the lease may have expired. */
  adopt({ lease: id, unordered }: Outcomes['grant'], ttlMs: number, askedAt: Moment): HeldLease | undefined {
    const isUnordered = unordered === true;
    const lease = { id, ttlMs, isUnordered, ended: new AbortController(), askedAt, confirmedAt: askedAt };
    return remainingMs(lease) > 0 ? this.keep(lease) : undefined;
  }

  /** Makes `close` wait for a request that ends a lease. */
  finishBeforeClose(ending: Promise<unknown>): void {
    const settled: Promise<unknown> = ending.catch(() => undefined).then(() => this.revoking.delete(settled));
    this.revoking.add(settled);
  }

  /** Makes `close` wait until this lease has ended, because the program works under a lock that it holds with it. */
  markHolder(id: number): void {
    const lease = this.kept.get(id);
    if (lease !== undefined) lease.endWork ??= this.running.begin();
  }

  /**
   * Revokes all leases when no lock is held and no function is running, because that work may rely on any of them. If
   * it outlasts the wait, the leases expire instead. Never rejects.
   */
  async close(): Promise<void> {
    const { running } = this;
    if (!running.isIdle) {
      for (const { id, ended } of this.kept.values())
        ended.abort(new StateError('LEASE_ENDED', `lease ${id} is ending, because the client is closing`));
      if (!(await running.waitUntilIdle()))
        for (const lease of this.kept.values()) this.end(lease, 'is no longer renewed');
    }
    for (const lease of this.kept.values()) void this.revoke(lease, {}).catch(() => undefined);
    if (this.revoking.size === 0) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    await Promise.race([Promise.all(this.revoking), new Promise((resolve) => (timer = setTimeout(resolve, CLOSE_MS)))]);
    clearTimeout(timer);
  }

  private untilRenewalMs({ ttlMs, askedAt }: TrackedLease): number {
    return Math.min(ttlMs / RENEWALS, this.channel.renewalMaxMs ?? Infinity) - ageMs(askedAt);
  }

  private keep(lease: TrackedLease): HeldLease {
    this.kept.set(lease.id, lease);
    this.wakeFor(lease);
    const checkHeld = (): boolean => this.isHeld(lease);
    return {
      id: lease.id,
      // Check for expiry on every access. After the process or the machine was suspended, the caller's code may run
      // before the expiry timer fires.
      get signal() {
        checkHeld();
        return lease.ended.signal;
      },
      leftMs: () => (checkHeld() ? Math.max(0, remainingMs(lease)) : 0),
      revoke: async (options = {}, ...surplus: []) => {
        checkOptions('lease.revoke', options, surplus);
        return this.revoke(lease, options);
      },
      // A failed revocation must not replace the block's result. The lease is no longer renewed, so it expires.
      ...disposal(() => this.revoke(lease, {}).catch(() => undefined)),
    };
  }

  private isHeld(lease: TrackedLease): boolean {
    if (remainingMs(lease) <= 0)
      this.end(lease, `is lost: no renewal was confirmed within ${lease.ttlMs} ms${this.refusal}`);
    return this.kept.has(lease.id);
  }

  private end({ id, ended, endWork }: TrackedLease, why: string): void {
    if (!this.kept.delete(id)) return;
    if (this.kept.size === 0) this.sleep();
    ended.abort(new StateError('LEASE_ENDED', `lease ${id} ${why}`));
    endWork?.();
  }

  private async revoke(lease: TrackedLease, { timeoutMs, signal }: CallOptions): Promise<void> {
    const limits = callLimitsOf({ timeoutMs: timeoutMs ?? revocationMs(lease.ttlMs) });
    if (lease.revoked === undefined) {
      const wasHeld = this.isHeld(lease);
      // Do not pass the caller's signal: aborting the wait must not cancel the revocation.
      lease.revoked = order(this.channel, { op: 'revoke', lease: lease.id }, limits).then(
        () => undefined,
        (thrown: unknown) => {
          if (wasHeld && !hasCode(thrown, 'LEASE_ENDED')) throw thrown;
        },
      );
      this.finishBeforeClose(lease.revoked);
      this.end(lease, 'was revoked');
    }
    await unlessAborted(lease.revoked, signal);
  }

  private sleep(): void {
    clearTimeout(this.timer);
    this.wakeMs = Infinity;
  }

  private wakeFor(lease: TrackedLease): void {
    const waitMs = Math.min(this.untilRenewalMs(lease), remainingMs(lease), RESUME_CHECK_MS);
    const atMs = performance.now() + waitMs;
    if (atMs >= this.wakeMs) return;
    clearTimeout(this.timer);
    this.wakeMs = atMs;
    this.timer = setTimeout(() => this.wake(), Math.max(0, Math.ceil(waitMs)));
  }

  /**
   * Renews all ordered or all unordered leases when any of them is due. It does not wait for a previous renewal to
   * finish, because that request may be stuck at an unresponsive member.
   */
  private wake(): void {
    this.sleep();
    const held = [...this.kept.values()].filter((lease) => this.isHeld(lease));
    for (const isUnordered of [false, true]) {
      const leases = held.filter((lease) => lease.isUnordered === isUnordered);
      if (leases.some((lease) => this.untilRenewalMs(lease) <= 0)) void this.renewEach(leases, isUnordered);
    }
    for (const lease of this.kept.values()) this.wakeFor(lease);
  }

  private renewEach(leases: readonly TrackedLease[], isUnordered: boolean): Promise<unknown> {
    const renewals: Promise<void>[] = [];
    for (let at = 0; at < leases.length; at += BOUNDS.leasesAtOnce)
      renewals.push(this.renew(leases.slice(at, at + BOUNDS.leasesAtOnce), isUnordered));
    return Promise.all(renewals);
  }

  private async renew(leases: readonly TrackedLease[], isUnordered: boolean): Promise<void> {
    const askedAt = now();
    for (const lease of leases) lease.askedAt = askedAt;
    const timeoutMs = Math.min(TIMEOUT_MS, ...leases.map(({ ttlMs }) => ttlMs));
    const request = { op: 'renew', leases: leases.map(({ id }) => id) } as const;
    const keepAlive = isUnordered
      ? this.channel.keepAlive?.(request.leases, callLimitsOf({ timeoutMs }), Math.min(...leases.map(remainingMs)))
      : undefined;
    // Ignore a failed renewal. If no later one succeeds, each lease's signal aborts when the lease expires.
    const answer = await (keepAlive ?? order(this.channel, request, { timeoutMs })).catch((thrown: unknown) => {
      const refusal = [thrown, (thrown as Error | undefined)?.cause].find(isLockedOut);
      if (refusal !== undefined) this.refusal = ` (${reasonsOf([refusal])})`;
      return undefined;
    });
    if (answer === undefined) return;
    this.refusal = '';
    const ended = new Set(answer.ended);
    for (const lease of leases) {
      if (ended.has(lease.id)) this.end(lease, 'has ended');
      else if (this.isHeld(lease) && ageMs(askedAt) < ageMs(lease.confirmedAt)) lease.confirmedAt = askedAt;
    }
  }
}
