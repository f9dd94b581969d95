import { type DecisionStore, type FolderUsage } from '@concordat/storage';
import { fileBytesFor, type RetentionLimits } from './retention-limits';

/** The index is pruned once it covers this multiple of the stored sequences, because each run reads all of it. */
const INDEX_SLACK = 1.25;
/** The room, in files, for what the decisions, the vote log and the pages add between two measurements. */
const HEADROOM_FILES = 3;
/** Decisions keep this share of the limit even if other files exceed it, so that lagging readers can still follow. */
const DECISION_SHARE_MIN = 1 / 8;

/**
 * Returns the first sequence to keep so that the directory fits `limitBytes`. `indexShare` returns the fraction of the
 * index that remains if the decisions start at a sequence.
 */
export function firstWithin(usage: FolderUsage, limitBytes: number, indexShare: (first: number) => number): number {
  const otherBytes = usage.totalBytes - usage.decisionBytes - usage.indexBytes;
  const budget = limitBytes - HEADROOM_FILES * fileBytesFor(limitBytes) - otherBytes;
  let keptBytes = usage.decisionBytes;
  for (const { firstSequence, bytes } of usage.decisionFiles) {
    const fits = keptBytes + usage.indexBytes * indexShare(firstSequence) <= budget;
    // A file that was written without this limit can be too large to keep.
    const isNeeded = keptBytes - bytes < limitBytes * DECISION_SHARE_MIN && bytes <= limitBytes / 2;
    if (fits || isNeeded) return firstSequence;
    keptBytes -= bytes;
  }
  return usage.decisionFiles.at(-1)?.firstSequence ?? 1;
}

/** The functions through which retention uses its member. */
export interface RetentionPorts {
  /** Returns the time from which the age of decisions is counted. */
  readonly now: () => number;
  readonly checkpointInterval: number;
  /** Orders a no-op request, unless the member cannot do that now. */
  readonly tick: () => void;
  readonly onDropped: () => void;
}

/** Deletes the decisions that exceed a limit (Spec §6.4). The methods reject with a StorageFailure. */
export class Retention {
  private stable = 0;
  /** The result of the last call of `logTimeBefore`, which is usually asked for the same file again. */
  private cached = { sequence: 0, logTime: 0 };

  constructor(
    private readonly decisions: DecisionStore,
    private readonly limits: RetentionLimits,
    private readonly ports: RetentionPorts,
  ) {}

  /** Records a checkpoint that is stable, executed and durable. A restart needs all later decisions. */
  onStable(sequence: number): void {
    this.stable = sequence;
  }

  /** Deletes files of decisions. Resolves with true if there were any to delete. */
  async pruneFiles(usage: FolderUsage): Promise<boolean> {
    const { decisions, limits } = this;
    const before = decisions.firstSequence;
    const wanted = Math.max(
      this.stable - limits.sequences + 1,
      firstWithin(usage, limits.bytes, (first) => this.indexShare(first)),
      limits.ageMs < Infinity ? await this.firstByAge(usage) : 1,
    );
    await decisions.dropBelow(Math.min(wanted, this.stable));
    if (decisions.firstSequence === before) return false;
    this.ports.onDropped();
    return true;
  }

  /** True if enough of the index refers to deleted decisions. */
  get isIndexDue(): boolean {
    // Earlier releases keep the index under RETAIN_SEQUENCES, and an upgrade must not start to delete it.
    if (this.limits.bytes === Infinity && this.limits.ageMs === Infinity) return false;
    return this.indexShare(this.decisions.firstSequence) < 1;
  }

  private indexShare(first: number): number {
    const { lastSequence, indexPrunedBelow = 1 } = this.decisions;
    if (first <= indexPrunedBelow) return 1;
    return Math.min(1, (INDEX_SLACK * (lastSequence + 1 - first)) / (lastSequence + 1 - indexPrunedBelow));
  }

  private async firstByAge({ decisionFiles }: FolderUsage): Promise<number> {
    const { firstSequence, lastSequence } = this.decisions;
    const expiredUpTo = this.ports.now() - this.limits.ageMs;
    const ends = [...decisionFiles.slice(1).map((file) => file.firstSequence), lastSequence + 1];
    let first = firstSequence;
    for (const end of ends) {
      if ((await this.logTimeBefore(end)) > expiredUpTo) break;
      if (end > this.stable) {
        // An idle swarm reaches no checkpoint by itself. Ticks are not worthwhile for as few decisions as they add.
        if (end - first > 2 * this.ports.checkpointInterval) this.ports.tick();
        break;
      }
      first = end;
    }
    return first;
  }

  private async logTimeBefore(sequence: number): Promise<number> {
    if (this.cached.sequence !== sequence) {
      const [last] = await this.decisions.recent(1, sequence);
      this.cached = { sequence, logTime: last?.logTime ?? 0 };
    }
    return this.cached.logTime;
  }
}
