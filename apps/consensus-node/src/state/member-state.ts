import { randomUUID } from 'node:crypto';
import { ApiError } from '@concordat/api';
import {
  resultsOf,
  type CommittedBlock,
  type EnvelopeResults,
  type Replica,
  type StableState,
} from '@concordat/consensus';
import { sharedStateModule } from '@concordat/modules';
import { type ClockPort } from '@concordat/replica-host';
import {
  encodeStateRequest,
  LeaseClock,
  LeaseVoter,
  type Elapsed,
  type Lease,
  type Result,
  type RunObserver,
  type StateView,
  type VerifiedKeepAlive,
  type VoterInput,
} from '@concordat/shared-state';
import { systemClock } from '../clocks/system-clock';
import { Waiters } from '../clocks/waiters';
import { type OrderRequest } from '../requests/order-request';
import { type AttesterPorts, Attesters } from './attesters';
import { RecentResults } from './recent-results';
import { type SavedTimes } from './saved-times';

/** The dependencies of MemberState. */
export interface StatePorts extends AttesterPorts {
  /** Returns the replica of the current epoch. */
  readonly replica: () => Pick<Replica, 'moduleView' | 'stableState'>;
  readonly order: OrderRequest;
  /** The monotonic clock. */
  readonly monotonicMs: () => number;
  /** The wall clock, in milliseconds since 1970. */
  readonly clock: () => number;
  /** Default: the timers of the process. */
  readonly timers?: Pick<ClockPort, 'setTimer'>;
  readonly savedTimes: Pick<SavedTimes, 'restored' | 'saveIfDue' | 'close'>;
  readonly runObserver: RunObserver;
  readonly onLeaseExpired: () => void;
}

/** The interval at which leases, tickets and waiting callers are checked, while there are any. */
const LOOK_MS = 100;
const WAITERS_MAX = 16_384;
const TICK = encodeStateRequest({ op: 'tick' });

/**
 * Does a member's work on the shared state, other than executing requests: tracks when leases and tickets expire,
 * caches results, and lets callers wait for changes.
 */
export class MemberState {
  readonly attesters: Attesters;
  /** True after `stop`. Callers can then no longer wait. */
  hasStopped = false;
  private readonly results = new RecentResults();
  private readonly voter: LeaseVoter;
  private readonly ticketClock: LeaseClock;
  private readonly waiters = new Waiters<() => boolean>();
  private waiting = 0;
  private cancelTimer: (() => void) | undefined;
  private ticking: Promise<unknown> | undefined;
  /** The number of executed batches that contained shared-state requests. */
  private batches = 0;

  constructor(private readonly ports: StatePorts) {
    this.attesters = new Attesters(ports);
    // The timers for leases and the timers for tickets are restored from one list of elapsed times, keyed by id. A
    // lease and a ticket never have the same id, because each id is the revision that created the lease or ticket.
    this.voter = new LeaseVoter(ports.identity.nodeId, randomUUID(), ports.savedTimes.restored);
    this.ticketClock = new LeaseClock(ports.identity.nodeId, ports.savedTimes.restored);
  }

  /** The shared state as this member has executed it. Do not keep the value across an `await`. */
  get view(): StateView {
    const view = this.ports.replica().moduleView(sharedStateModule);
    // A state transfer or a new epoch replaces the state. Every query and every executed batch comes through here.
    if (view.runObserver === this.ports.runObserver) return view;
    view.runObserver = this.ports.runObserver;
    view.onLeaseExpired = this.ports.onLeaseExpired;
    // Loading all modules can take seconds, so it happens before the swarm relies on this member's votes again.
    view.preloadApps();
    return view;
  }

  /**
   * Returns the results of an envelope. Returns undefined if this member has not executed the envelope, or has evicted
   * its results.
   */
  resultsOf(envelope: string): EnvelopeResults<Result>['results'] | undefined {
    return this.results.get(envelope);
  }

  /** Returns the time until this member considers the lease expired, unless it is renewed. */
  leftMs(lease: Lease): number {
    return this.voter.clock.leftMs(lease, this.ports.monotonicMs());
  }

  /** See `LeaseVoter.accept`. */
  acceptKeepAlive(keepAlive: VerifiedKeepAlive, clockMs: number): boolean {
    return this.voter.accept(this.voterInput(), keepAlive, clockMs);
  }

  /**
   * Resolves with true once the condition is true, or with false after `waitMs`. Rejects with an ApiError if too many
   * callers are waiting, unless this caller has a limit of its own.
   */
  async until(condition: () => boolean, waitMs: number, hasOwnLimit = false): Promise<boolean> {
    if (condition()) return true;
    if (waitMs <= 0 || this.hasStopped) return false;
    if (this.waiting >= WAITERS_MAX && !hasOwnLimit)
      throw new ApiError(
        429,
        'POOL_FULL',
        'too many requests are waiting for the shared state at this member: retry later',
      );
    this.waiting++;
    this.wake();
    const happened = await this.waiters.wait(condition, this.ports.monotonicMs() + waitMs);
    this.waiting--;
    return happened;
  }

  /**
   * Waits for a stable checkpoint in this epoch that contains at least the given revision, and returns its state.
   * Returns undefined after `waitMs`. An idle swarm creates no checkpoints, so the member orders no-op requests until
   * the next checkpoint is reached.
   */
  async stable(revision: number, waitMs: number): Promise<StableState | undefined> {
    const { committee, replica, monotonicMs } = this.ports;
    const untilMs = monotonicMs() + waitMs;
    if (!(await this.until(() => this.view.revision >= revision, waitMs))) return undefined;
    for (;;) {
      const stable = replica().stableState();
      // Skip the checkpoint at which this epoch began. It is signed by the members of the previous epoch, so a client
      // that requires at least the current epoch would reject it.
      const isOfEpoch = stable !== undefined && stable.certificate.sequence > committee().table.baseSequence;
      if (isOfEpoch && (stable.shape.shared?.revision ?? 0) >= revision) return stable;
      if (monotonicMs() >= untilMs || this.hasStopped) return undefined;
      this.ticking ??= this.tick().finally(() => (this.ticking = undefined));
      await this.ticking;
    }
  }

  onExecuted(block: CommittedBlock): void {
    const results = resultsOf(sharedStateModule, block);
    if (results.length === 0) return;
    this.batches++;
    for (const each of results) this.results.add(each);
    this.look();
  }

  /** Resolves the waiters whose condition is now true, and starts the timer if any lease or ticket needs timing. */
  look(): void {
    this.waiters.look(this.ports.monotonicMs(), (condition) => condition());
    const { leases, tickets } = this.view;
    if (leases.size > 0 || tickets.registry.timed.size > 0) this.wake();
  }

  /** Stops the timer, and resolves all waiters with false. */
  stop(): void {
    this.hasStopped = true;
    this.cancelTimer?.();
    this.waiters.close();
  }

  /** Saves the elapsed time of leases and tickets for the next start. Call it after `stop`. Never rejects. */
  saveTimes(): Promise<void> {
    return this.ports.savedTimes.close(this.elapsed());
  }

  private voterInput(): VoterInput {
    return { view: this.view, committee: this.ports.committee(), nowMs: this.ports.monotonicMs() };
  }

  private elapsed(): Elapsed[] {
    const nowMs = this.ports.monotonicMs();
    return [...this.voter.clock.elapsed(nowMs), ...this.ticketClock.elapsed(nowMs)];
  }

  /**
   * Orders one no-op request. If it is rejected immediately, pauses briefly so that the caller does not retry in a
   * tight loop.
   */
  private async tick(): Promise<void> {
    const before = this.batches;
    await this.ports.order('state', TICK);
    await this.until(() => this.batches > before, LOOK_MS);
  }

  private wake(): void {
    const { timers = systemClock } = this.ports;
    if (!this.hasStopped) this.cancelTimer ??= timers.setTimer(() => this.onTimer(), LOOK_MS);
  }

  private onTimer(): void {
    const { committee, order, monotonicMs, clock } = this.ports;
    this.cancelTimer = undefined;
    for (const request of this.voter.look(this.voterInput()))
      void order('state', encodeStateRequest(request), 'critical');
    const tickets = this.ticketClock.look(this.view.tickets.registry.timed, committee().epoch, monotonicMs(), clock());
    if (tickets.length > 0) void order('state', encodeStateRequest({ op: 'expire_tickets', tickets }), 'critical');
    this.ports.savedTimes.saveIfDue(monotonicMs(), () => this.elapsed());
    this.look();
    if (this.waiting > 0) this.wake();
  }
}
