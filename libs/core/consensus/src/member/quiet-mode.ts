import { isServed, OBSERVER, QUIET_INTERVAL_MS, type Millis } from '@concordat/protocol';
import type { PeerState } from '../replica';
import type { Context } from './context';

/**
 * Decides whether this member announces the quiet interval, and whether it accepts its peers' announcements (Spec
 * §10.1, ADR 46).
 *
 * A member does both or neither. A member with work therefore measures silence as if no peer had announced anything,
 * and its STATUS makes the peers return to the status interval.
 */
export class QuietMode {
  /** The time without work after which this member announces the quiet interval. Infinite if it never does. */
  private readonly afterMs: number;
  private workedAt: Millis | undefined;
  /** When this member stopped announcing the quiet interval. Infinite while it announces the interval. */
  private endedAt = -Infinity;

  constructor(private readonly context: Context) {
    const { quietAfterMs = Infinity, idleStatusIntervalMs, statusIntervalMs } = context.config;
    // Members of an older release, which may still run before a migration, cannot decode the announcement.
    const isOn =
      isServed(context.committee.table) &&
      context.self !== OBSERVER &&
      idleStatusIntervalMs === undefined &&
      statusIntervalMs < QUIET_INTERVAL_MS;
    this.afterMs = isOn ? quietAfterMs : Infinity;
  }

  get isAnnounced(): boolean {
    return this.endedAt === Infinity;
  }

  /** Records that work is in progress, or that a sequence was executed. */
  onWork(): void {
    this.workedAt = this.context.at;
    this.end();
  }

  /** Runs at every tick, before STATUS is sent. */
  onTick(areAllReachable: () => boolean): void {
    const { at } = this.context;
    this.workedAt ??= at;
    if (at - this.workedAt >= this.afterMs && areAllReachable()) this.endedAt = Infinity;
    else this.end();
  }

  /** Returns the time from which a peer's silence counts. The time may be in the future. */
  silentFrom({ receivedAt, quietIntervalMs = 0 }: PeerState): Millis {
    // An observer sends no STATUS, so it cannot make the members return to the status interval.
    const endedAt = this.context.self === OBSERVER ? Infinity : this.endedAt;
    return Math.max(receivedAt, Math.min(receivedAt + quietIntervalMs, endedAt)) as Millis;
  }

  private end(): void {
    this.endedAt = Math.min(this.endedAt, this.context.at);
  }
}
