import { OBSERVER, protocolOf, type Digest, type Millis } from '@concordat/protocol';
import type { Context } from './context';

/**
 * When the next STATUS is due (Spec §10.1).
 *
 * Without `idleStatusIntervalMs` one goes out with every tick; in protocol 2 of PBFT with every other one while the member moves on, for
 * its votes tell the same. With it, a member that moves on says nothing between its regular ones; and while nothing is under
 * way it ticks as rarely as it speaks. A member that is stuck speaks with every short tick, as always: what was lost comes back as soon.
 */
export class Heartbeat {
  private spokeAt: Millis | undefined;
  private oldestAtLastTick: Digest | undefined;
  /** The timer runs for longer than a short tick: nothing was under way when it was started. */
  private sleeps = false;

  /** Votes stand in for heartbeats. Those of HotStuff reach one member only. */
  readonly isSpared: boolean;

  constructor(private readonly context: Context) {
    const { table } = context.committee;
    this.isSpared = table.engine === 'pbft' && protocolOf(table) >= 2;
  }

  /** A STATUS goes out now. */
  onSpoken(): void {
    this.spokeAt = this.context.at;
  }

  /** At a tick: whether to speak. `isBusy`: something is under way. `hasMoved`: something was executed since the last tick. */
  isDue(isBusy: boolean, hasMoved: boolean): boolean {
    const { at, config, pool } = this.context;
    const { statusIntervalMs, idleStatusIntervalMs } = config;
    // Votes do not tell of a request that is passed over.
    const lingers = this.oldestAtLastTick !== undefined && pool.get(this.oldestAtLastTick) !== undefined;
    this.oldestAtLastTick = pool.oldest();
    if (hasMoved && !lingers && idleStatusIntervalMs === undefined && this.isSpared)
      return at - (this.spokeAt ?? -Infinity) >= 1.5 * statusIntervalMs;
    // By half a tick too early rather than by a whole one too late: timers are not exact.
    return (isBusy && !hasMoved) || this.untilRegularMs() <= statusIntervalMs / 2;
  }

  /** Starts the timer of the next tick. `isBusy`: something is under way, which a lost message could hold up. */
  startTimer(isBusy: boolean): void {
    const { statusIntervalMs } = this.context.config;
    const delayMs = isBusy ? statusIntervalMs : Math.max(statusIntervalMs, this.untilRegularMs());
    this.sleeps = delayMs > statusIntervalMs;
    this.context.emit({ kind: 'startTimer', timer: 'status', delayMs });
  }

  /** After every event: something that came under way shortens the wait. */
  update(isBusy: () => boolean): void {
    if (this.sleeps && isBusy()) this.startTimer(true);
  }

  /** Until a STATUS is due though nothing happens. */
  private untilRegularMs(): number {
    const { at, config, self } = this.context;
    const { idleStatusIntervalMs } = config;
    // An observer never speaks, and asks with every tick.
    if (idleStatusIntervalMs === undefined || this.spokeAt === undefined || self === OBSERVER) return 0;
    return idleStatusIntervalMs - (at - this.spokeAt);
  }
}
