import type { Committee } from '@concordat/protocol';
import type { Pool } from '../pool';
import type { ReplicaConfig } from '../replica-config';
import { Throughput } from './throughput';
import type { Timeouts } from './timeouts';

/** The bandwidth that a member assumes before it has measured any: 4 Mbit/s. */
const NARROW_BYTES_PER_MS = 500;
/** An envelope crosses a link to the broker and one from it, first in a relay and then in a proposal. */
const LINKS_PER_ENVELOPE = 4;
/** The round trips from the relay of an envelope to its execution in the slower engine, with a margin. */
const ROUND_TRIPS_PER_ENVELOPE = 8;
/** The margin over the measured time, which already includes all links. */
const MEASURED_MARGIN = 2;
/** A faulty member can cause the allowance with large envelopes, so it is at most this many progress timeouts. */
const TIMEOUTS_MAX = 3;

/** The parts of a member's context on which the estimates depend. */
interface TransitContext {
  readonly at: number;
  readonly committee: Committee;
  readonly config: ReplicaConfig;
  readonly pool: Pool;
  readonly timeouts: Timeouts;
}

/**
 * Estimates what the links can carry, and how long the waiting envelopes may be in transit (Spec §3.9). A link carries
 * its messages in order, so heartbeats and votes wait for the same time. Until that time has passed, silence shows
 * neither a lost message nor a failed leader.
 */
export class Transit {
  private readonly throughput = new Throughput();

  constructor(private readonly context: TransitContext) {}

  /** The time that the envelopes in the pool may need, apart from those that this member still holds. */
  get ms(): number {
    return this.msFor(this.context.pool.releasedBytes, this.throughput.bytesPerMs);
  }

  /** The additional time for which a running peer may be silent. Its messages cross only half of the links. */
  get silenceMs(): number {
    return this.ms / 2;
  }

  /** The time for which a window holds work. The current round trip would grow with the queue that the window limits. */
  get windowMs(): number {
    const { config, committee, timeouts } = this.context;
    let distanceMs = 0;
    for (const member of committee.indexesInOrder) distanceMs = Math.max(distanceMs, timeouts.distanceMs(member));
    return config.phaseTimeoutMs + ROUND_TRIPS_PER_ENVELOPE * distanceMs;
  }

  /**
   * The size at which a batch or a relay is full. The broker and the leader forward only whole messages, so the links
   * work at the same time only if a window has a message for each of them.
   */
  get messageBytesMax(): number {
    const bytes = this.windowBytes(this.throughput.bytesPerMs) / LINKS_PER_ENVELOPE;
    return Math.min(Math.ceil(bytes), this.context.committee.table.batchBytesMax);
  }

  /**
   * Returns the size of a window at its measured rate. The size exceeds what that rate needs, so that the rate can
   * grow. The members share this surplus in proportion to their rates, because they share the leader's link.
   */
  windowBytes(ownBytesPerMs: number): number {
    const total = this.throughput.bytesPerMs;
    const share = ownBytesPerMs > 0 && ownBytesPerMs < total ? ownBytesPerMs / total : 1;
    return this.windowMs * (ownBytesPerMs + NARROW_BYTES_PER_MS * Math.max(share, 1 / this.context.committee.n));
  }

  /**
   * Extends the time until which the leader must propose a relayed envelope. While batches are executed, a large
   * envelope may still wait behind those of other members, whose number this member does not know.
   */
  proposedBy(dueAt: number): number {
    const { ms } = this;
    if (ms === 0) return dueAt;
    const latestAt = dueAt + Math.max(ms, this.context.config.viewChangeTimeoutMaxMs);
    return Math.min(latestAt, Math.max(dueAt, this.throughput.lastExecutedAt) + ms);
  }

  /** Returns the time that `bytes` may need. It is rounded down to status intervals, so small requests need none. */
  msFor(bytes: number, measuredBytesPerMs = 0): number {
    const { statusIntervalMs, phaseTimeoutMs } = this.context.config;
    const bytesPerMs = Math.max(NARROW_BYTES_PER_MS / LINKS_PER_ENVELOPE, measuredBytesPerMs / MEASURED_MARGIN);
    const intervals = Math.floor(bytes / bytesPerMs / statusIntervalMs);
    return Math.min(intervals * statusIntervalMs, TIMEOUTS_MAX * phaseTimeoutMs);
  }

  onExecuted(bytes: number): void {
    const { at, config } = this.context;
    this.throughput.add(bytes, at, TIMEOUTS_MAX * config.phaseTimeoutMs);
  }

  /** Runs after every event. */
  update(): void {
    const { at, pool } = this.context;
    if (pool.size > 0) this.throughput.start(at);
    else this.throughput.stop();
  }
}
