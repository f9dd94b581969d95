import { LayoutError } from '@concordat/protocol';
import { Coalesced } from '../coalesced';
import type { FailureLatch } from '../failure-latch';
import { isLevelDamage, type Level, writeDurably } from '../level';
import { blockKeysBelow, decodeSequence, encodeSequence, ENVELOPE_KEYS, PRUNED_KEY } from './index-layout';

/** The number of entries in one step. A step blocks the main thread for a few milliseconds at most. */
const STEP_ENTRIES = 500;
/** A deletion occupies space until its key range is compacted, so a long scan compacts after this many steps. */
const STEPS_PER_COMPACTION = 200;

interface KeyRange {
  readonly gt: Uint8Array;
  readonly lt: Uint8Array;
}

/** The parts of the index that the pruner uses. */
export interface PrunedIndex {
  readonly level: Level;
  /** Runs `work` while no new entries are written. */
  exclusively<T>(work: () => Promise<T>): Promise<T>;
  distrust(): Promise<void>;
}

/**
 * Deletes the requests of deleted blocks from the index, and returns their space to the file system. The entries are
 * sorted by signer, so a run scans all of them. A run is recorded only at its end, so an interrupted run is repeated.
 */
export class IndexPruner {
  private wanted = 1;
  private isStopped = false;
  private readonly runs = new Coalesced(() =>
    this.latch.runLater(this.index.level.location, 'index', () => this.runUnlessDamaged()),
  );

  constructor(
    private readonly index: PrunedIndex,
    private readonly latch: FailureLatch,
    private recorded: number | undefined,
  ) {}

  /** The sequence below which the index has no requests. Undefined if no request has ever been deleted. */
  get prunedBelow(): number | undefined {
    return this.recorded;
  }

  /** Deletes the requests below a sequence. Rejects with a StorageFailure. */
  prune(below: number): Promise<void> {
    this.wanted = below;
    return this.runs.run();
  }

  /** Durably records that the index has no requests below a sequence. */
  async record(below: number): Promise<void> {
    const { level } = this.index;
    await writeDurably(level, (sync) => level.put(PRUNED_KEY, encodeSequence(below), sync));
    this.recorded = below;
  }

  /** Interrupts a run, and resolves once it no longer uses the database. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.runs.current?.catch(() => undefined);
  }

  private async runUnlessDamaged(): Promise<void> {
    if (this.isStopped) return;
    try {
      await this.run(this.wanted);
    } catch (error) {
      if (!isLevelDamage(error) && !(error instanceof LayoutError)) throw error;
      // Votes do not depend on the index, and the next start rebuilds it.
      this.isStopped = true;
      await this.index.distrust();
    }
  }

  private async run(below: number): Promise<void> {
    // A lookup must know that requests may be missing before the first one is deleted.
    if (this.recorded === undefined) await this.record(1);
    for (const range of ENVELOPE_KEYS) await this.pruneRange(range, below);
    if (this.isStopped) return;
    const locations = blockKeysBelow(below);
    await this.index.level.clear(locations);
    await this.index.level.compactRange(locations.gte, locations.lt);
    await this.record(below);
  }

  private async pruneRange({ gt, lt }: KeyRange, below: number): Promise<void> {
    let position = gt;
    let compacted = gt;
    for (let steps = 1; !this.isStopped; steps++) {
      // A repeated envelope overwrites its entry, which must not happen between reading and deleting that entry.
      const last = await this.index.exclusively(() => this.step({ gt: position, lt }, below));
      position = last ?? lt;
      if (last === undefined || steps % STEPS_PER_COMPACTION === 0) {
        await this.index.level.compactRange(compacted, position);
        compacted = position;
      }
      if (last === undefined) return;
    }
  }

  /** Returns the last examined key. Each step has its own iterator, because an open one keeps old files on disk. */
  private async step(range: KeyRange, below: number): Promise<Uint8Array | undefined> {
    const { level } = this.index;
    const entries = await level.iterator({ ...range, limit: STEP_ENTRIES }).all();
    const stale = entries.filter(([, value]) => decodeSequence(value) < below);
    await level.batch(stale.map(([key]) => ({ type: 'del', key })));
    return entries.at(-1)?.[0];
  }
}
