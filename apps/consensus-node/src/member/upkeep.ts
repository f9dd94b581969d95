import { ReplayFilter } from '@concordat/consensus';
import { type HaltReason } from '@concordat/replica-host';
import { type MessageNumbers, StorageFailure } from '@concordat/storage';

/**
 * Wraps an operation that accesses the data directory outside the host, so that a disk failure during the operation
 * fail-stops the member (Spec §6). Reading corrupt data only fails the operation, because the member's votes do not
 * depend on that data.
 */
export function failStop<Arguments extends readonly unknown[], Result>(
  work: (...args: Arguments) => Promise<Result>,
  onHalted: (reason: HaltReason) => void,
): (...args: Arguments) => Promise<Result> {
  return async (...args) => {
    try {
      return await work(...args);
    } catch (error) {
      if (error instanceof StorageFailure) onHalted({ code: 'storage', message: error.message, cause: error });
      throw error;
    }
  };
}

/**
 * The interval at which the replay filter saves the highest message number received from each sender. After a crash,
 * the filter does not recognize replays of the messages received since the last save.
 */
const KEEP_INTERVAL_MS = 1_000;

/** A node's replay filter, whose state is saved to disk so that it survives restarts. */
export class StoredReplayFilter {
  readonly filter: ReplayFilter;
  private readonly save: () => Promise<void>;
  private keptAtMs = 0;

  constructor(numbers: Pick<MessageNumbers, 'first' | 'received' | 'save'>, onHalted: (reason: HaltReason) => void) {
    this.filter = new ReplayFilter(numbers.first, numbers.received);
    this.save = failStop(() => numbers.save(this.filter.marks()), onHalted);
  }

  /** Saves the received message numbers, at most once per interval. A disk failure fail-stops the member. */
  keep(monotonicMs: number): void {
    if (monotonicMs - this.keptAtMs < KEEP_INTERVAL_MS) return;
    this.keptAtMs = monotonicMs;
    this.save().catch(() => undefined);
  }
}
