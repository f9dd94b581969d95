import {
  BATCH_OVERHEAD_BYTES,
  PRIORITIES,
  type Digest,
  type Envelope,
  type MemberIndex,
  type Sequence,
  type View,
} from '@concordat/protocol';
import type { Context } from './context';
import type { LeaderWatch } from './engine';
import { RelayWindow } from './relay-window';

/** Envelopes that arrive within this many milliseconds after a relay are sent together in the next relay. */
const RELAY_INTERVAL_MS = 5;
/**
 * A busy member lengthens that interval, because each relay costs a signature and its verifications. These are the
 * largest fractions of the time that its requests wait anyway, and of the progress timeout.
 */
const BUSY_INTERVAL_SHARE = { ofWait: 1 / 4, ofTimeout: 1 / 20 };
const BUSY_INTERVAL_MS_MAX = 25;
/** The maximum fraction of the progress timeout during which only the leader knows of a request. */
const DELAY_SHARE_MAX = 0.25;

/**
 * Forwards the envelopes that this member admitted to the other members (Spec §3.5). If a request waits a long time,
 * all members must learn of it; otherwise this member would time out and start a view change alone. PBFT
 * forwards a request only to the leader at first, and the other members usually learn of the request from the
 * leader's proposal.
 */
export class Relay {
  private readonly unrelayed = new Map<Digest, Envelope>();
  /**
   * The envelopes that were sent only to the leader, each with the time at which it must be broadcast, in ascending
   * order. The delay until the broadcast is constant. All members therefore learn of the requests, and start timers for
   * them, in the order in which the leader received them. If the orders differed, only some members would time out on a
   * slow leader.
   */
  private readonly leaderOnly = new Map<Digest, number>();
  /**
   * The envelopes that were sent only to the leader and then appeared in a proposal. They are still tracked, because
   * the proposal may have reached only this member and could be lost in a view change. The set is pruned at each tick.
   */
  private readonly proposed = new Set<Digest>();
  /** One window for each priority, so that an urgent envelope does not wait for a burst of others. */
  private readonly windows: readonly RelayWindow[];
  private leaderOnlyView = 0 as View;
  private relayedAt = -Infinity;
  /** The envelope whose time in the pool is being measured, and the result for the previous one. */
  private sample: { readonly id: Digest; readonly addedAt: number } | undefined;
  private sampledWaitMs = 0;
  /** True while the unrelayed envelopes wait for the relay timer. */
  private isPaced = false;
  private timerEndsAt = Infinity;
  private readonly asksLeaderFirst: boolean;

  constructor(
    private readonly context: Context,
    private readonly leaderWatch?: LeaderWatch,
  ) {
    const { table } = context.committee;
    this.windows = PRIORITIES.map(() => new RelayWindow(context));
    this.asksLeaderFirst = table.engine === 'pbft';
  }

  /** Queues an envelope that this member has admitted. */
  add(envelope: Envelope): void {
    if (this.windows[envelope.summary.priority]?.add(envelope) !== false) this.queue(envelope);
  }

  /** Queues the held envelopes for which there is room. Runs at the end of an event-loop turn, before a proposal. */
  release(): void {
    for (const window of this.windows) for (const envelope of window.release()) this.queue(envelope);
  }

  private queue(envelope: Envelope): void {
    const { relaysToLeaderOnly, context } = this;
    this.sample ??= { id: envelope.id, addedAt: context.at };
    if (context.leads) this.leaderWatch?.onSent([envelope]);
    if (relaysToLeaderOnly) context.pool.setCommon(envelope.id, false);
    if (relaysToLeaderOnly && context.leads) this.markLeaderOnly(envelope);
    else this.unrelayed.set(envelope.id, envelope);
  }

  /**
   * Runs at the end of an event-loop turn. Relays the first envelope of a burst immediately, and the rest together a
   * little later. In HotStuff, the leader delays even the first envelope, because its next proposal
   * will deliver most of the envelopes anyway.
   */
  onDrained(): void {
    const { at, leads } = this.context;
    this.measureWait();
    if (this.unrelayed.size === 0 || this.isPaced) return;
    if (leads) this.dropProposed();
    if (this.unrelayed.size === 0) return;
    const dueAt = (leads ? at : this.relayedAt) + this.intervalMs;
    this.isPaced = dueAt > at;
    if (this.isPaced) this.wakeAt(dueAt);
    else this.relay();
  }

  /** Handles the expiry of the relay timer. */
  onTimer(): void {
    this.isPaced = false;
    this.timerEndsAt = Infinity;
    if (this.context.leads) this.dropProposed();
    if (this.unrelayed.size > 0) this.relay();
    this.onTick();
  }

  /**
   * Broadcasts the envelopes that the leader has not proposed in time. Runs at each tick, and starts a timer for
   * envelopes that are not due yet. Most requests are proposed before the next tick, so they never need a timer.
   */
  onTick(): void {
    const { at, leader, pool, transit } = this.context;
    const transitMs = transit.msOf(leader);
    const due: Envelope[] = [];
    for (const window of this.windows) window.dropFinished();
    for (const id of this.proposed) if (pool.get(id) === undefined) this.proposed.delete(id);
    for (const [id, dueAt] of this.leaderOnly) {
      if (pool.proposedAt(id) !== undefined) this.proposed.add(id);
      const envelope = this.proposed.has(id) ? undefined : pool.get(id);
      if (envelope !== undefined && dueAt + transitMs > at) {
        this.wakeAt(dueAt + transitMs);
        break;
      }
      this.leaderOnly.delete(id);
      if (envelope !== undefined) due.push(envelope);
    }
    this.send(due);
  }

  /**
   * Runs after every event. When the view or the epoch is ending, broadcasts all envelopes that only the leader has
   * received, because the next leader lacks them.
   */
  update(): void {
    const { boundary, pool, transit, view } = this.context;
    if (this.leaderOnly.size + this.proposed.size === 0 || (this.relaysToLeaderOnly && view === this.leaderOnlyView))
      return;
    // A large broadcast would delay the view change itself. Wait for NEW-VIEW, and send the rest to the new leader.
    const isLarge = boundary === 0 && transit.ms > 0;
    if (isLarge && !this.relaysToLeaderOnly) return;
    const envelopes = [...this.proposed, ...this.leaderOnly.keys()].flatMap((id) => pool.get(id) ?? []);
    this.proposed.clear();
    this.leaderOnly.clear();
    if (isLarge) this.sendToLeader(envelopes.filter(({ id }) => pool.proposedAt(id) === undefined));
    else this.send(envelopes);
  }

  private get relaysToLeaderOnly(): boolean {
    return this.asksLeaderFirst && this.context.active && this.context.boundary === 0;
  }

  private measureWait(): void {
    const { at, pool } = this.context;
    if (this.sample === undefined || pool.get(this.sample.id) !== undefined) return;
    this.sampledWaitMs = at - this.sample.addedAt;
    this.sample = undefined;
  }

  private get intervalMs(): number {
    const { boundary, config, timeouts } = this.context;
    // An envelope that is still unrelayed when the epoch ends reaches the other members only through STATUS.
    if (boundary > 0 || !timeouts.isBusy()) return RELAY_INTERVAL_MS;
    const { ofWait, ofTimeout } = BUSY_INTERVAL_SHARE;
    const busyMs = Math.min(ofWait * this.sampledWaitMs, ofTimeout * config.phaseTimeoutMs, BUSY_INTERVAL_MS_MAX);
    return Math.max(RELAY_INTERVAL_MS, Math.floor(busyMs));
  }

  private dropProposed(): void {
    const { pool } = this.context;
    for (const id of this.unrelayed.keys())
      if (pool.get(id) === undefined || pool.proposedAt(id) !== undefined) this.unrelayed.delete(id);
  }

  private wakeAt(endsAt: number): void {
    if (endsAt >= this.timerEndsAt) return;
    this.timerEndsAt = endsAt;
    this.context.emit({ kind: 'startTimer', timer: 'relay', delayMs: endsAt - this.context.at });
  }

  private relay(): void {
    const { at, leads } = this.context;
    const envelopes = [...this.unrelayed.values()];
    this.unrelayed.clear();
    this.relayedAt = at;
    this.leaderWatch?.onSent(envelopes);
    if (this.relaysToLeaderOnly && !leads) this.sendToLeader(envelopes);
    else this.send(envelopes);
  }

  private sendToLeader(envelopes: readonly Envelope[]): void {
    if (!this.context.leads) this.send(envelopes, this.context.leader);
    for (const envelope of envelopes) this.markLeaderOnly(envelope);
  }

  private markLeaderOnly({ id }: Envelope): void {
    const { at, config, pool, view } = this.context;
    const delayMs = Math.min(config.statusIntervalMs, Math.ceil(config.phaseTimeoutMs * DELAY_SHARE_MAX));
    // Round the due time up, so that envelopes that are due at about the same time are broadcast in one message.
    const dueAt = Math.ceil((at + delayMs) / RELAY_INTERVAL_MS) * RELAY_INTERVAL_MS;
    if (pool.proposedAt(id) === undefined) pool.setCommon(id, false);
    this.leaderOnlyView = view;
    this.leaderOnly.set(id, dueAt);
    if (delayMs < config.statusIntervalMs) this.wakeAt(dueAt);
  }

  /** Sends the envelopes in as few messages as possible, to one member or, by default, to all. */
  private send(all: readonly Envelope[], to?: MemberIndex): void {
    const { context } = this;
    const { batchRequestsMax } = context.committee.table;
    const { messageBytesMax } = context.transit;
    let envelopes: Envelope[] = [];
    let bytes: number = BATCH_OVERHEAD_BYTES.batch;
    const emit = (): void => {
      if (envelopes.length === 0) return;
      const draft = { kind: 'requests', view: 0 as View, sequence: 0 as Sequence, envelopes } as const;
      context.emit(to === undefined ? { kind: 'broadcast', draft } : { kind: 'send', to, draft });
      envelopes = [];
      bytes = BATCH_OVERHEAD_BYTES.batch;
    };
    for (const envelope of all) {
      if (to === undefined) context.pool.setCommon(envelope.id, true);
      const size = envelope.bytes.length + BATCH_OVERHEAD_BYTES.envelope;
      if (bytes + size > messageBytesMax || envelopes.length >= batchRequestsMax) emit();
      envelopes.push(envelope);
      bytes += size;
    }
    emit();
  }
}
