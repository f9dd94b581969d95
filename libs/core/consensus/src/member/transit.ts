import type { Committee, MemberIndex } from '@concordat/protocol';
import type { Pool } from '../pool';
import type { ReplicaConfig } from '../replica-config';
import { Throughput } from './throughput';
import type { Timeouts } from './timeouts';

/** The bytes that every link is assumed to carry in one progress timeout. By default, that is 4 Mbit/s. */
const BYTES_PER_TIMEOUT = 250_000;
/** An envelope crosses a link to the broker and one from it, first in a relay and then in a proposal. */
const LINKS_PER_ENVELOPE = 4;
/** The round trips from the relay of an envelope to its execution in the slower engine, with a margin. */
const ROUND_TRIPS_PER_ENVELOPE = 8;
/** The margin over the measured time, which already includes all links. */
const MEASURED_MARGIN = 2;
/** The number of progress timeouts that the measurement covers. */
const TIMEOUTS_MEASURED = 3;
/** Any member can send large envelopes, so their size alone justifies at most this many progress timeouts. */
const TIMEOUTS_UNMEASURED_MAX = 2;
/** This fraction of the time without an execution is allowed too. It is below 1, so that no stall extends itself. */
const STALL_SHARE = 1 / 2;

/** The parts of a member's context on which the estimates depend. */
interface TransitContext {
  readonly at: number;
  readonly committee: Committee;
  readonly config: ReplicaConfig;
  readonly pool: Pick<Pool, 'size' | 'releasedBytes'>;
  readonly timeouts: Timeouts;
}

/**
 * Estimates what the links can carry, and how long the waiting envelopes may be in transit (Spec §3.9, ADR 64). A link
 * carries its messages in order, so heartbeats and votes wait for the same time. Until that time has passed, silence
 * shows neither a lost message nor a failed leader.
 */
export class Transit {
  /** The executions since the pool was last empty. Resends rely only on these, because links can become narrow. */
  private readonly current = new Throughput();
  /** The executions across short pauses, so that a leader that fails on wide links is replaced as quickly as ever. */
  private readonly recent = new Throughput();
  /** The allowance at the time at which each silent member missed its heartbeat. */
  private readonly silent = new Map<MemberIndex, number>();

  constructor(private readonly context: TransitContext) {}

  /** The allowance: the time that the envelopes in the pool may need, apart from those that this member holds. */
  get ms(): number {
    return this.msFor(this.context.pool.releasedBytes);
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
    const bytes = this.windowBytes(this.recent.bytesPerMs) / LINKS_PER_ENVELOPE;
    return Math.min(Math.ceil(bytes), this.context.committee.table.batchBytesMax);
  }

  /**
   * Returns the size of a window at its measured rate. The size exceeds what that rate needs, so that the rate can
   * grow. The members share this surplus in proportion to their rates, because they share the leader's link.
   */
  windowBytes(ownBytesPerMs: number): number {
    const total = this.recent.bytesPerMs;
    const share = ownBytesPerMs > 0 && ownBytesPerMs < total ? ownBytesPerMs / total : 1;
    return this.windowMs * (ownBytesPerMs + this.assumedBytesPerMs * Math.max(share, 1 / this.context.committee.n));
  }

  /** Returns the allowance for a member's response. It stops growing once the member has missed a heartbeat. */
  msOf(member: MemberIndex): number {
    const ms = this.estimate(this.context.pool.releasedBytes, this.recent);
    return Math.min(ms, this.silent.get(member) ?? Infinity);
  }

  /** Returns the additional time for which a running member may be silent. Its messages cross only half of the links. */
  silenceMs(member: MemberIndex): number {
    return this.msOf(member) / 2;
  }

  /** Returns the time that `bytes` may need. It is rounded down to status intervals, so small requests need none. */
  msFor(bytes: number): number {
    return this.estimate(bytes, this.current);
  }

  /** Returns true if a message would get an allowance on a link whose rate is not measured. */
  isLarge(bytes: number): boolean {
    return (LINKS_PER_ENVELOPE * bytes) / this.assumedBytesPerMs >= this.context.config.statusIntervalMs;
  }

  /** Records at each tick whether a member has missed a heartbeat. Later envelopes cannot be the reason for that. */
  onHeartbeatCheck(member: MemberIndex, isSilent: boolean): void {
    if (!isSilent) this.silent.delete(member);
    else if (!this.silent.has(member)) this.silent.set(member, this.msOf(member));
  }

  onExecuted(bytes: number): void {
    this.update();
    this.current.add(bytes, this.spanMs);
    this.recent.add(bytes, this.spanMs);
  }

  /** Runs after every event. */
  update(): void {
    const { at, pool } = this.context;
    this.current.update(at, pool.size > 0, 0);
    this.recent.update(at, pool.size > 0, this.spanMs);
  }

  private estimate(bytes: number, throughput: Throughput): number {
    const { statusIntervalMs, phaseTimeoutMs, viewChangeTimeoutMaxMs } = this.context.config;
    const bytesPerMs = Math.max(this.assumedBytesPerMs / LINKS_PER_ENVELOPE, throughput.bytesPerMs / MEASURED_MARGIN);
    const maxMs = Math.max(
      TIMEOUTS_UNMEASURED_MAX * phaseTimeoutMs,
      LINKS_PER_ENVELOPE * throughput.intervalMs,
      STALL_SHARE * throughput.stalledMs,
    );
    const ms = Math.min(bytes / bytesPerMs, maxMs, viewChangeTimeoutMaxMs);
    return Math.floor(ms / statusIntervalMs) * statusIntervalMs;
  }

  private get assumedBytesPerMs(): number {
    return BYTES_PER_TIMEOUT / this.context.config.phaseTimeoutMs;
  }

  private get spanMs(): number {
    return TIMEOUTS_MEASURED * this.context.config.phaseTimeoutMs;
  }
}
