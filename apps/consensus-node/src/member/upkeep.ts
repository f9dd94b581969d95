import { ReplayGuard } from '@concordat/consensus';
import { type Sequence } from '@concordat/protocol';
import { type HaltReason } from '@concordat/replica-host';
import { type DataFolder, type MessageNumbers, StorageFailure } from '@concordat/storage';

/**
 * Wraps what reads or writes the data folder beside the host: a disk that fails there stops the member as well (Spec §6). What is damaged and was
 * only to be read does not: the member promised nothing about it.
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

/** Between two writes of what was heard: so much of it can be said once more after a restart. */
const KEEP_INTERVAL_MS = 1_000;

/** A node's guard against replays, whose marks outlive the process. */
export class KeptReplayGuard {
  readonly guard: ReplayGuard;
  private readonly save: () => Promise<void>;
  private keptAtMs = 0;

  constructor(numbers: Pick<MessageNumbers, 'first' | 'heard' | 'save'>, onHalted: (reason: HaltReason) => void) {
    this.guard = new ReplayGuard(numbers.first, numbers.heard);
    this.save = failStop(() => numbers.save(this.guard.marks()), onHalted);
  }

  /** Writes what was heard, unless that was done a moment ago. A disk that fails stops the member. */
  keep(monotonicMs: number): void {
    if (monotonicMs - this.keptAtMs < KEEP_INTERVAL_MS) return;
    this.keptAtMs = monotonicMs;
    this.save().catch(() => undefined);
  }
}

/** Gives up decisions that are stable and older than what is to be retained. */
export class Retention {
  private isDropping = false;

  constructor(
    private readonly decisions: DataFolder['decisions'],
    /** Decisions that are kept behind the stable checkpoint; 0 for all. */
    private readonly kept: number,
    private readonly onHalted: (reason: HaltReason) => void,
  ) {}

  /** A checkpoint became stable. `onDropped`: called when decisions have gone. */
  onStable(stable: Sequence, onDropped: () => void): void {
    const { decisions, kept, onHalted } = this;
    const below = stable - kept + 1;
    if (kept === 0 || below <= decisions.oldestSequence || this.isDropping) return;
    this.isDropping = true;
    failStop(async () => decisions.dropBelow(below), onHalted)().then(
      () => {
        this.isDropping = false;
        onDropped();
      },
      () => undefined,
    );
  }
}
