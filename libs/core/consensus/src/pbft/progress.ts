import type { Digest, View } from '@concordat/protocol';
import { type Context, oldestWaiting } from '../member/context';
import type { Connectivity } from '../member/engine';
import { doubled } from '../member/timeouts';
import type { RunningTimer } from '../replica';

/**
 * Identifies a checkpoint interval by its number. While an epoch ends, the progress timer waits for the leader to fill
 * that interval with batches.
 */
type Rest = `rest ${number}`;

const isRest = (timed: Digest | Rest | undefined): timed is Rest => timed?.startsWith('rest ') === true;

/**
 * The number of timeouts that one such interval may take. Members vote on a whole window of null batches at once, which
 * takes a busy machine much longer than one request.
 */
const TIMEOUTS_PER_REST = 4;

/**
 * The timers that trigger a view change (Spec §3.5; PBFT §4.4).
 *
 * The progress timer runs for the oldest waiting envelope, and only the execution of that envelope stops it. If the
 * execution of any envelope reset the timer, a leader could censor one client forever. The timeout doubles with each
 * failed view, up to a cap.
 */
export class Progress {
  /** The envelope or checkpoint interval for which the progress timer runs. */
  private timed: Digest | Rest | undefined;
  /** True if the progress timer was started and has not been cancelled or replaced since. */
  private running = false;
  /** The number of views that have failed since the progress timer last ended with the execution of its envelope. */
  private failedViews = 0;
  /**
   * True if the timer expired while this member was disconnected or far behind, and the leader has not had a full
   * timeout since.
   */
  private excused = false;
  /** The part of the timeout that remains after the running timer. It applies only while the leader is reachable. */
  private extensionMs = 0;
  /** The time that the leader has been given for `timed`, including the time before a restart of the timer. */
  private grantedMs = 0;
  /** The view for whose NEW-VIEW the timer waits. */
  private awaited: View | undefined;
  /** The running timer, kept for diagnostics. */
  private started: RunningTimer | undefined;

  constructor(private readonly context: Context) {}

  /** The running timer, if any. */
  get clock(): RunningTimer | undefined {
    return this.started;
  }

  /** Stops waiting and resets the timeout backoff, if the progress timer was running for the executed envelope. */
  onExecuted(id: Digest): void {
    if (id !== this.timed) return;
    this.timed = undefined;
    if (this.context.active) this.failedViews = 0;
  }

  /** Runs after every event. Keeps the progress timer set for the oldest waiting envelope. */
  update(): void {
    const { context } = this;
    if (!context.active) return;
    oldestWaiting(context);
    const oldest = this.awaitedNow();
    if (oldest === this.timed && (oldest !== undefined) === this.running) return;
    this.timed = oldest;
    this.excused = false;
    this.grantedMs = 0;
    this.running = oldest !== undefined;
    if (oldest === undefined) this.cancel('progress');
    else this.startProgressTimer();
  }

  /** True while this member expects progress from the leader. */
  get expectsProgress(): boolean {
    return this.awaitedNow() !== undefined;
  }

  /**
   * Returns the item for which the progress timer waits: normally the oldest waiting envelope. Once the epoch's last
   * sequence is known, the leader proposes null batches, and envelopes wait for the next epoch. The timer then waits
   * for the current checkpoint interval to be filled, and restarts for each interval (Spec §7.5).
   */
  private awaitedNow(): Digest | Rest | undefined {
    const { ledger, committee, boundary, pool } = this.context;
    if (boundary === 0) return pool.oldest();
    if (ledger.executed >= boundary) return undefined;
    return `rest ${Math.floor(ledger.executed / committee.table.checkpointInterval)}`;
  }

  /**
   * Handles the expiry of the progress timer, and returns true if a view change must start. A member that is
   * disconnected or far behind does not blame the leader. It checks again after each STATUS interval, and gives the
   * leader a full timeout once it has recovered.
   */
  isLeadersFault(touch: Connectivity): boolean {
    const { config, leader, transit } = this.context;
    const { isOutOfTouch } = touch;
    this.allowForLoad();
    if (isOutOfTouch) this.startTimer('progress', config.statusIntervalMs);
    else if (this.excused) this.startProgressTimer();
    else if (this.extensionMs > 0 && touch.isReachable(leader, transit.silenceMs(leader))) this.extend();
    else return true;
    this.excused = isOutOfTouch;
    return false;
  }

  /**
   * Stops both timers when this member requests a new view. No timer runs until a quorum has requested the view too
   * (PBFT §4.5.2).
   */
  viewLeft(hasFailed: boolean): void {
    if (hasFailed) this.failedViews++;
    this.timed = undefined;
    this.running = false;
    this.cancel('progress');
    this.cancel('new-view');
  }

  /** Starts the timer within which the new leader must send NEW-VIEW. Called once a quorum has requested `view`. */
  awaitNewView(view: View): void {
    if (this.awaited === view) return;
    this.awaited = view;
    this.startTimer('new-view', this.doubled(this.context.timeouts.newViewMs, Math.max(0, this.failedViews - 1)));
  }

  /** Handles the expiry of the new-view timer. Returns false while NEW-VIEW may still wait behind large messages. */
  isNewViewOverdue(): boolean {
    const { started, context } = this;
    const { at, committee, config, promisedView, transit } = context;
    if (started?.timer !== 'new-view' || config.isViewChangeTimeoutFixed === true) return true;
    const transitMs = transit.msOf(committee.leaderOf(promisedView));
    const delayMs = started.startedAt + started.lengthMs + transitMs - at;
    if (transitMs === 0 || delayMs <= 0) return true;
    context.emit({ kind: 'startTimer', timer: 'new-view', delayMs });
    return false;
  }

  viewEntered(): void {
    this.timed = undefined;
    this.running = false;
    this.awaited = undefined;
    this.cancel('new-view');
    this.cancel('progress');
  }

  /** An unreachable leader gets only the configured timeout, so that distance and load do not delay a failover. */
  private startProgressTimer(): void {
    const { config, timeouts } = this.context;
    const configuredMs = this.doubled(config.phaseTimeoutMs, this.failedViews);
    const lengthMs = this.doubled(timeouts.progressMs, this.failedViews) * (isRest(this.timed) ? TIMEOUTS_PER_REST : 1);
    this.grantedMs += configuredMs;
    this.extensionMs = lengthMs - configuredMs;
    this.startTimer('progress', configuredMs, lengthMs);
  }

  /** Runs when the timer expires, because a burst of calls can begin after the timer has started. */
  private allowForLoad(): void {
    const { timeouts, transit } = this.context;
    const leastMs = Math.max(timeouts.leastProgressMs, timeouts.progressInTransitMs(transit.ms));
    const addedMs = leastMs - this.grantedMs - this.extensionMs;
    if (addedMs <= 0) return;
    this.extensionMs += addedMs;
    this.started &&= { ...this.started, lengthMs: this.started.lengthMs + addedMs };
  }

  private extend(): void {
    const delayMs = Math.min(this.extensionMs, this.context.config.statusIntervalMs);
    this.extensionMs -= delayMs;
    this.grantedMs += delayMs;
    this.context.emit({ kind: 'startTimer', timer: 'progress', delayMs });
  }

  private startTimer(timer: RunningTimer['timer'], delayMs: number, lengthMs = delayMs): void {
    const { at } = this.context;
    const envelope = timer === 'progress' && !isRest(this.timed) ? this.timed : undefined;
    this.started = { timer, startedAt: at, lengthMs, envelope };
    this.context.emit({ kind: 'startTimer', timer, delayMs });
  }

  private cancel(timer: RunningTimer['timer']): void {
    if (this.started?.timer === timer) this.started = undefined;
    this.context.emit({ kind: 'cancelTimer', timer });
  }

  private doubled(baseMs: number, times: number): number {
    return doubled(baseMs, times, this.context.config.viewChangeTimeoutMaxMs);
  }
}
