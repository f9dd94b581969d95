import { OBSERVER, QUIET_INTERVAL_MS, type Digest, type Millis } from '@concordat/protocol';
import type { Context } from './context';

/**
 * Decides when the next STATUS is due (Spec §10.1).
 *
 * By default, a member sends STATUS at every tick. In PBFT, a member that makes progress sends it at
 * every second tick, because its votes carry the same information.
 *
 * With `idleStatusIntervalMs`, a member that is idle or makes progress sends STATUS only at that longer interval, and
 * an idle member also ticks only that often. A stuck member always sends STATUS at every short tick, so lost messages
 * are recovered just as quickly.
 *
 * While all members announce the quiet interval, a member ticks and sends STATUS only at that interval.
 */
export class Heartbeat {
  private sentAt: Millis | undefined;
  private oldestAtLastTick: Digest | undefined;
  /** True if the timer was set to the long interval, because the member was idle at that time. */
  private isIdle = false;
  /** When the timer fires, if it was set for the quiet interval. */
  private quietUntil: number | undefined;

  /** True if votes count as heartbeats. In HotStuff they cannot, because each vote reaches only one member. */
  readonly votesCountAsHeartbeats: boolean;

  constructor(private readonly context: Context) {
    this.votesCountAsHeartbeats = context.committee.table.engine === 'pbft';
  }

  /** Records that a STATUS is being sent. */
  onSent(): void {
    this.sentAt = this.context.at;
    this.quietUntil = undefined;
  }

  /**
   * Returns true if a STATUS must be sent at this tick. `isBusy` means that work is in progress; `hasMoved` means that
   * a sequence was executed since the last tick.
   */
  isDue(isBusy: boolean, hasMoved: boolean): boolean {
    const { at, config, pool } = this.context;
    const { statusIntervalMs, idleStatusIntervalMs } = config;
    // Do not skip STATUS while the same request keeps waiting. The leader may be ignoring that request, and only STATUS
    // reveals this to the other members.
    const lingers = this.oldestAtLastTick !== undefined && pool.get(this.oldestAtLastTick) !== undefined;
    this.oldestAtLastTick = pool.oldest();
    if (hasMoved && !lingers && idleStatusIntervalMs === undefined && this.votesCountAsHeartbeats)
      return at - (this.sentAt ?? -Infinity) >= 1.5 * statusIntervalMs;
    // Timers are not exact, so send up to half a tick early rather than a whole tick late.
    return (isBusy && !hasMoved) || this.untilRegularMs() <= statusIntervalMs / 2;
  }

  /** Starts the timer for the next tick. `isBusy` selects the short interval. */
  startTimer(isBusy: boolean): void {
    const { statusIntervalMs } = this.context.config;
    const delayMs = isBusy ? statusIntervalMs : Math.max(statusIntervalMs, this.untilRegularMs());
    this.isIdle = delayMs > statusIntervalMs;
    this.context.emit({ kind: 'startTimer', timer: 'status', delayMs });
  }

  /** Sets the timer to the end of the quiet interval, or to `deadline` if that is earlier. */
  startQuietTimer(deadline: number): void {
    const { at, config } = this.context;
    const sentAt = this.sentAt ?? at;
    // The lower bound keeps a peer from raising this member's rate above the usual one.
    const until = Math.max(sentAt + config.statusIntervalMs, Math.min(sentAt + QUIET_INTERVAL_MS, deadline));
    // Restarting an expired timer would cancel its tick, so a peer could suppress every tick by changing the deadline.
    if (until === this.quietUntil || (this.quietUntil ?? Infinity) <= at) return;
    this.quietUntil = until;
    this.context.emit({ kind: 'startTimer', timer: 'status', delayMs: Math.max(0, until - at) });
  }

  /**
   * Brings the next tick forward to one status interval from now, at the latest. An immediate STATUS would compete with
   * the first request for CPU time.
   */
  endQuietTimer(): void {
    const { at, config } = this.context;
    this.startQuietTimer(Math.min(this.quietUntil ?? Infinity, at + config.statusIntervalMs));
  }

  /** Runs after every event. Switches to the short interval if the member has become busy. */
  update(isBusy: () => boolean): void {
    if (this.isIdle && isBusy()) this.startTimer(true);
  }

  /** Returns the milliseconds until the next idle STATUS is due. */
  private untilRegularMs(): number {
    const { at, config, self } = this.context;
    const { idleStatusIntervalMs } = config;
    // An observer sends no STATUS and must poll at every tick, so it never uses the long interval.
    if (idleStatusIntervalMs === undefined || this.sentAt === undefined || self === OBSERVER) return 0;
    return idleStatusIntervalMs - (at - this.sentAt);
  }
}
