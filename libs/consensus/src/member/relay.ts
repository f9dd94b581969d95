import {
  BATCH_OVERHEAD_BYTES,
  protocolOf,
  type Digest,
  type Envelope,
  type MemberIndex,
  type Sequence,
  type View,
} from '@concordat/protocol';
import type { Context } from './context';

/** Envelopes that come within so many milliseconds of a relay go together in the next one. */
const RELAY_INTERVAL_MS = 5;
/** Share of the leader's time for a request that it alone knows of it, at most. */
const DELAY_SHARE_MAX = 0.25;

/**
 * Brings what was admitted here to the others (Spec §3.5). All must know a request that waits for long: a member whose timer alone
 * runs for it would leave the view alone. Where the leader may be asked first, the others mostly learn of it from the proposal.
 */
export class Relay {
  private readonly unrelayed = new Map<Digest, Envelope>();
  /**
   * What the leader alone was given, and when all are told of it, ascending. The delay is the same for each, so that all members
   * time requests in the order in which the leader got them: with orders that differ, a slow leader is left by some members only.
   */
  private readonly entrusted = new Map<Digest, number>();
  /** Entrusted, and seen proposed: the proposal may have reached this member alone, and die with the view. Swept at each tick. */
  private readonly proposed = new Set<Digest>();
  private entrustedIn = 0 as View;
  private relayedAt = -Infinity;
  /** What is unrelayed waits for the timer. */
  private isPaced = false;
  private timerEndsAt = Infinity;
  private readonly asksLeaderFirst: boolean;

  constructor(private readonly context: Context) {
    const { table } = context.committee;
    this.asksLeaderFirst = table.engine === 'pbft' && protocolOf(table) >= 2;
  }

  /** An envelope was admitted here. */
  add(envelope: Envelope): void {
    const { trustsLeader, context } = this;
    if (trustsLeader) context.pool.setCommon(envelope.id, false);
    if (trustsLeader && context.leads) this.entrust(envelope);
    else this.unrelayed.set(envelope.id, envelope);
  }

  /**
   * At the end of a turn: the first of a burst goes out at once, the rest together a little later. A leader of protocol 1 or HotStuff waits
   * first: most of it travels in its next PRE-PREPARE.
   */
  onDrained(): void {
    const { at, leads } = this.context;
    if (this.unrelayed.size === 0 || this.isPaced) return;
    if (leads) this.dropProposed();
    if (this.unrelayed.size === 0) return;
    const dueAt = (leads ? at : this.relayedAt) + RELAY_INTERVAL_MS;
    this.isPaced = dueAt > at;
    if (this.isPaced) this.wakeAt(dueAt);
    else this.relay();
  }

  /** The relay timer ran out. */
  onTimer(): void {
    this.isPaced = false;
    this.timerEndsAt = Infinity;
    if (this.context.leads) this.dropProposed();
    if (this.unrelayed.size > 0) this.relay();
    this.onTick();
  }

  /** With each heartbeat, which as a rule comes before a delay is over: most requests need no timer. */
  onTick(): void {
    const { at, pool } = this.context;
    const due: Envelope[] = [];
    for (const id of this.proposed) if (pool.get(id) === undefined) this.proposed.delete(id);
    for (const [id, dueAt] of this.entrusted) {
      if (pool.proposedAt(id) !== undefined) this.proposed.add(id);
      const envelope = this.proposed.has(id) ? undefined : pool.get(id);
      if (envelope !== undefined && dueAt > at) {
        this.wakeAt(dueAt);
        break;
      }
      this.entrusted.delete(id);
      if (envelope !== undefined) due.push(envelope);
    }
    this.send(due);
  }

  /** After every event: the leader of the next view or epoch has not got what this one was given. */
  update(): void {
    const { pool, view } = this.context;
    if (this.entrusted.size + this.proposed.size === 0 || (this.trustsLeader && view === this.entrustedIn)) return;
    this.send([...this.proposed, ...this.entrusted.keys()].flatMap((id) => pool.get(id) ?? []));
    this.proposed.clear();
    this.entrusted.clear();
  }

  private get trustsLeader(): boolean {
    return this.asksLeaderFirst && this.context.active && this.context.boundary === 0;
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
    const { at, leader, leads } = this.context;
    const envelopes = [...this.unrelayed.values()];
    this.unrelayed.clear();
    this.relayedAt = at;
    if (this.trustsLeader && !leads) {
      this.send(envelopes, leader);
      for (const envelope of envelopes) this.entrust(envelope);
    } else this.send(envelopes);
  }

  private entrust({ id }: Envelope): void {
    const { at, config, pool, view } = this.context;
    const delayMs = Math.min(config.statusIntervalMs, Math.ceil(config.phaseTimeoutMs * DELAY_SHARE_MAX));
    // Those of one interval share a message.
    const dueAt = Math.ceil((at + delayMs) / RELAY_INTERVAL_MS) * RELAY_INTERVAL_MS;
    if (pool.proposedAt(id) === undefined) pool.setCommon(id, false);
    this.entrustedIn = view;
    this.entrusted.set(id, dueAt);
    if (delayMs < config.statusIntervalMs) this.wakeAt(dueAt);
  }

  /** In as few messages as hold them; to all unless a member is named. */
  private send(all: readonly Envelope[], to?: MemberIndex): void {
    const { context } = this;
    const { batchBytesMax, batchRequestsMax } = context.committee.table;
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
      if (bytes + size > batchBytesMax || envelopes.length >= batchRequestsMax) emit();
      envelopes.push(envelope);
      bytes += size;
    }
    emit();
  }
}
