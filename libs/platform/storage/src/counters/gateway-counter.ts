import { Coalesced } from '../coalesced';
import type { EndMark } from '../end-marks';
import { FailureLatch } from '../failure-latch';
import { KeptNumber } from './kept-number';
import type { Level } from '../level';

const NAME = 'gateway-counter';
/** The number of nonces that are reserved at a time. Each reservation costs about one synchronous write. */
const BLOCK_SIZE = 1024;

/** The start value and storage options of a counter. */
export interface GatewayCounterOptions {
  /** The number of nonces that are reserved at a time. Default: 1024. */
  readonly blockSize?: number;
  /** The first number of a new counter. Default: 1. */
  readonly first?: bigint;
  /**
   * The database of the decision index, which stores a backup copy, so that one damaged file cannot cause numbers to be
   * reused.
   */
  readonly second?: Level;
  /**
   * The lowest value at which the counter resumes if there is no backup copy. Set it only if the primary database may
   * have lost its last write.
   */
  readonly doubt?: bigint | undefined;
  /** The end of the reservations outside the databases, in case both are older copies. */
  readonly mark?: EndMark;
}

/**
 * Issues a gateway's nonces: ascending numbers that are never reused, even after a crash. Numbers are reserved in
 * blocks, and a reservation is durable before any of its numbers is issued. A crash skips the unused numbers of the
 * reservation.
 */
export class GatewayCounter {
  private readonly reservations = new Coalesced(() => this.reserve());

  private constructor(
    private readonly end: KeptNumber,
    private readonly blockSize: number,
    private following: bigint,
    private reservedEnd: bigint,
    private readonly mark: EndMark | undefined,
  ) {}

  /** Loads the counter from a database, or creates it. Rejects with a StorageFailure. */
  static async open(level: Level, options: GatewayCounterOptions = {}): Promise<GatewayCounter> {
    const { blockSize = BLOCK_SIZE, first = 1n, second, doubt, mark } = options;
    const end = new KeptNumber(new FailureLatch(), NAME, level, second);
    // Any number below the stored end of the reservation may already have been issued.
    const stored = (await end.read(doubt)) ?? first;
    const start = mark !== undefined && mark.found > stored ? mark.found : stored;
    const counter = new GatewayCounter(end, blockSize, start, start, mark);
    await counter.reservations.run();
    return counter;
  }

  /**
   * Allocates `count` consecutive numbers and returns the first. `count` must not exceed the block size. Waits only if
   * numbers are requested faster than reservations become durable. Rejects with a RangeError or a StorageFailure.
   */
  async next(count = 1): Promise<bigint> {
    if (!Number.isInteger(count) || count < 1 || count > this.blockSize) {
      throw new RangeError(
        `cannot allocate ${String(count)} numbers: the count must be an integer from 1 to ${String(this.blockSize)}`,
      );
    }
    const wanted = BigInt(count);
    while (this.following + wanted > this.reservedEnd) {
      await (this.reservations.current ?? this.reservations.run());
    }
    const first = this.following;
    this.following += wanted;
    if (this.reservations.current === undefined && this.reservedEnd - this.following < BigInt(this.blockSize)) {
      // Reserve the next block in advance. If that fails, the first call that needs the block receives the error.
      this.reservations.run().catch(() => undefined);
    }
    return first;
  }

  /** Resolves when no reservation is in progress, so that the database can be closed. */
  async settle(): Promise<void> {
    await this.reservations.current?.catch(() => undefined);
  }

  private async reserve(): Promise<void> {
    const end = this.following + 2n * BigInt(this.blockSize);
    await this.end.write(end);
    this.mark?.set(end);
    this.reservedEnd = end;
  }
}
