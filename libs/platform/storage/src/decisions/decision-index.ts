import { LayoutError } from '@concordat/protocol';
import type { DecisionRecord } from '@concordat/records';
import type { BlockLocation } from './block-location';
import { asFailure, StorageCorruption } from '../errors';
import type { FailureLatch } from '../failure-latch';
import { RequestSearch, type FoundRequest } from './find-request';
import {
  blockKey,
  blockKeysBelow,
  decodeEnvelopeEntry,
  decodeGapEntry,
  decodeHead,
  decodeLocation,
  decodeSequence,
  decodeView,
  DISTRUST_KEY,
  encodeEnvelopeEntry,
  encodeGapEnd,
  encodeHead,
  encodeLocation,
  encodeView,
  envelopeKey,
  envelopeKeysUpTo,
  GAP_KEYS,
  gapKey,
  HEAD_KEY,
  PRUNED_KEY,
  VIEW_KEYS,
  viewKey,
  type IndexedBlock,
} from './index-layout';
import { IndexPruner } from './index-pruner';
import { Gaps, type Gap } from './gaps';
import { isLevelDamage, openOrRecreateLevel, type Level, type OpenedLevel, writeDurably } from '../level';
import { countBlock, StatisticsCounter, type DecisionStatistics } from '../statistics';

/** The maximum number of entries that `find` examines in each key space. */
const FIND_STEPS_MAX = 32;
const CACHE_BYTES = 4 << 20;

interface Put {
  readonly type: 'put';
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}
interface Del {
  readonly type: 'del';
  readonly key: Uint8Array;
}
type Change = Put | Del;
const put = (key: Uint8Array, value: Uint8Array): Put => ({ type: 'put', key, value });
const del = (key: Uint8Array): Del => ({ type: 'del', key });

/**
 * Indexes the locations of blocks and requests, and keeps statistics over all blocks. The index is derived from the
 * blocks, and its database only ever refers to durable blocks. New blocks stay in memory until `write` is called, but
 * queries already include them.
 */
export class DecisionIndex {
  readonly pruner: IndexPruner;
  private readonly pending = new Map<number, IndexedBlock>();
  /** Gap changes that are not yet in the database, by first sequence. Undefined marks a gap to delete. */
  private readonly pendingGaps = new Map<number, Gap | undefined>();
  private entries = 0;
  private lastExclusive: Promise<unknown> = Promise.resolve();
  /** The statistics over all blocks, including pending ones. */
  private current: StatisticsCounter;

  private constructor(
    /** The index's database. It also stores backup copies of the member's nonce and message counters. */
    readonly level: Level,
    private readonly latch: FailureLatch,
    private writtenSequence: number,
    /**
     * The statistics over only the blocks that are already in the database. They are kept separately, because the
     * stored statistics must match the stored blocks.
     */
    private readonly written: StatisticsCounter,
    /** For each view in `written`, the sequence of the first block that decided a request in that view. */
    private readonly viewRanks: Map<number, number>,
    /** The ranges of missing decisions, including pending ones. */
    readonly gaps: Gaps,
    /** The reason why the index was recreated; undefined if it was not. */
    readonly damage: string | undefined,
    prunedBelow?: number,
  ) {
    this.pruner = new IndexPruner(this, latch, prunedBelow);
    this.current = new StatisticsCounter(written);
  }

  /**
   * Opens or creates the index in the directory `location`. Recreates the index if it is damaged or if `isStale` is
   * true. Rejects with a FolderInUse or a StorageFailure.
   */
  static async open(
    location: string,
    dataFolder: string,
    latch: FailureLatch,
    isStale = false,
  ): Promise<DecisionIndex> {
    let opened = await openOrRecreateLevel(location, CACHE_BYTES, dataFolder, isStale);
    try {
      if ((await opened.level.get(DISTRUST_KEY)) !== undefined) {
        await opened.level.close();
        opened = await openOrRecreateLevel(location, CACHE_BYTES, dataFolder, true);
      }
      return await DecisionIndex.load(opened, latch);
    } catch (error) {
      await opened.level.close();
      throw asFailure(location, 'index', error);
    }
  }

  private static async load({ level, damage }: OpenedLevel, latch: FailureLatch): Promise<DecisionIndex> {
    const value = await level.get(HEAD_KEY);
    if (value === undefined)
      return new DecisionIndex(level, latch, 0, new StatisticsCounter(), new Map(), new Gaps(), damage);
    const pruned = await level.get(PRUNED_KEY);
    const gaps = new Gaps();
    for (const [key, end] of await level.iterator(GAP_KEYS).all()) gaps.add(decodeGapEntry(key, end));
    const entries = await level.iterator(VIEW_KEYS).all();
    const views = entries.map(([key, count]) => decodeView(key, count)).sort((a, b) => a.rank - b.rank);
    const { lastSequence, requests, durations } = decodeHead(value);
    const decidedByView = new Map(views.map(({ view, decided }) => [view, decided]));
    const ranks = new Map(views.map(({ view, rank }) => [view, rank]));
    return new DecisionIndex(
      level,
      latch,
      lastSequence,
      new StatisticsCounter({ requests, durations, decidedByView }),
      ranks,
      gaps,
      damage,
      pruned && decodeSequence(pruned),
    );
  }

  /** The sequence of the last block in the database; 0 if there is none. */
  get lastWritten(): number {
    return this.writtenSequence;
  }

  /** The number of entries waiting for `write`: one per block and one per envelope. */
  get pendingEntries(): number {
    return this.entries;
  }

  /** The statistics over all added blocks. */
  get statistics(): DecisionStatistics {
    return this.current.snapshot();
  }

  /** Adds the next block in memory. */
  add(block: IndexedBlock): void {
    this.pending.set(block.sequence, block);
    this.entries += 1 + block.envelopes.length;
    this.current.add(block.counts);
  }

  /** Records a gap after the blocks added so far. */
  addGap(gap: Gap): void {
    this.gaps.add(gap);
    this.pendingGaps.set(gap.from, gap);
  }

  /** Removes the gap that starts at `from`. */
  voidGap(from: number): void {
    this.gaps.void(from);
    this.pendingGaps.set(from, undefined);
  }

  /**
   * Deletes the locations of the blocks below a sequence. The outcomes of their requests stay in the index. Rejects
   * with a StorageFailure.
   */
  async dropBelow(sequence: number): Promise<void> {
    await this.latch.runLater(this.level.location, 'index', () => this.level.clear(blockKeysBelow(sequence)));
  }

  /**
   * Removes the blocks and gaps that follow `gap`, in one atomic and durable batch. `last` is the last block that
   * remains. The outcomes of the removed requests stay in the index. No blocks may be pending. Rejects with a
   * StorageFailure.
   */
  async forget(blocks: readonly DecisionRecord[], gap: Gap, last: number): Promise<void> {
    const changes: Change[] = blocks.map(({ sequence }) => del(blockKey(sequence)));
    for (const block of blocks) this.written.remove(countBlock(block));
    for (const [view, rank] of this.viewRanks) {
      const decided = this.written.decidedByView.get(view);
      changes.push(decided === undefined ? del(viewKey(view)) : put(viewKey(view), encodeView(decided, rank)));
      if (decided === undefined) this.viewRanks.delete(view);
    }
    for (const { from } of this.gaps.all.filter(({ from }) => from > gap.from)) {
      this.voidGap(from);
      changes.push(del(gapKey(from)));
    }
    const { requests, durations } = this.written;
    changes.push(put(HEAD_KEY, encodeHead({ lastSequence: last, requests, durations })));
    await this.latch.runLater(this.level.location, 'index', () =>
      writeDurably(this.level, (sync) => this.level.batch(changes, sync)),
    );
    this.writtenSequence = last;
    this.current = new StatisticsCounter(this.written);
  }

  /**
   * Writes the pending blocks up to the sequence `upTo` in one atomic batch. Those blocks must already be durable, and
   * calls must not overlap. Rejects with a StorageFailure.
   */
  async write(upTo: number): Promise<void> {
    const blocks = [...this.pending.values()].filter(({ sequence }) => sequence <= upTo);
    const last = blocks.at(-1);
    if (last === undefined) return;
    const changes: Change[] = [];
    const views = new Set<number>();
    for (const block of blocks) {
      changes.push(put(blockKey(block.sequence), encodeLocation(block.location)));
      for (const envelope of block.envelopes) changes.push(put(envelopeKey(envelope), encodeEnvelopeEntry(envelope)));
      const dropped = this.written.add(block.counts);
      if (block.counts.requests.decided > 0) {
        views.add(block.counts.view);
        if (!this.viewRanks.has(block.counts.view)) this.viewRanks.set(block.counts.view, block.sequence);
      }
      if (dropped !== undefined) {
        changes.push(del(viewKey(dropped)));
        this.viewRanks.delete(dropped);
      }
    }
    for (const view of views) {
      const decided = this.written.decidedByView.get(view);
      const rank = this.viewRanks.get(view);
      if (decided !== undefined && rank !== undefined) changes.push(put(viewKey(view), encodeView(decided, rank)));
    }
    // Write a gap to the index only once a block follows it. Until then, each start reads the gap from the decision
    // file.
    const gaps = [...this.pendingGaps].filter(([from]) => from <= last.sequence);
    for (const [from, gap] of gaps)
      changes.push(gap === undefined ? del(gapKey(from)) : put(gapKey(from), encodeGapEnd(gap)));
    const { requests, durations } = this.written;
    changes.push(put(HEAD_KEY, encodeHead({ lastSequence: last.sequence, requests, durations })));
    await this.latch.runLater(this.level.location, 'index', () => this.exclusively(() => this.level.batch(changes)));
    this.writtenSequence = last.sequence;
    for (const { sequence, envelopes } of blocks) {
      this.pending.delete(sequence);
      this.entries -= 1 + envelopes.length;
    }
    for (const [from, gap] of gaps) if (this.pendingGaps.get(from) === gap) this.pendingGaps.delete(from);
  }

  /**
   * Returns a block's location, or undefined if the block is not indexed. Rejects with a StorageCorruption or a
   * StorageFailure.
   */
  async locate(sequence: number): Promise<BlockLocation | undefined> {
    const pending = this.pending.get(sequence);
    if (pending !== undefined) return pending.location;
    const value = await this.reading(() => this.level.get(blockKey(sequence)));
    return value === undefined ? undefined : this.decode(() => decodeLocation(value));
  }

  /**
   * Looks up a request by signer and nonce. If the request was decided, returns that position. Otherwise returns the
   * request's most informative outcome, or undefined if the request is not found. If many envelopes have overlapping
   * nonces, only the nearest are examined. Rejects with a StorageCorruption or a StorageFailure.
   */
  async find(signerKey: string, nonce: bigint): Promise<FoundRequest | undefined> {
    const search = new RequestSearch(nonce);
    for (const { envelopes } of this.pending.values()) {
      for (const envelope of envelopes) if (envelope.signerKey === signerKey) search.consider(envelope);
    }
    for (const decided of [true, false]) {
      if (!search.isOver) await this.searchDown(signerKey, nonce, decided, search);
    }
    return search.result;
  }

  private async searchDown(signerKey: string, nonce: bigint, decided: boolean, search: RequestSearch): Promise<void> {
    const range = envelopeKeysUpTo(signerKey, nonce, decided);
    const iterator = this.level.iterator({ ...range, reverse: true, limit: FIND_STEPS_MAX });
    try {
      while (!search.isOver) {
        const entry = await this.reading(() => iterator.next());
        if (entry === undefined) break;
        search.consider(this.decode(() => decodeEnvelopeEntry(signerKey, ...entry)));
      }
    } finally {
      await iterator.close();
    }
  }

  /** Runs `work` after the work of all earlier calls has ended. */
  exclusively<T>(work: () => Promise<T>): Promise<T> {
    const result = this.lastExclusive.then(work);
    this.lastExclusive = result.catch(() => undefined);
    return result;
  }

  /** Marks the index as inconsistent, so that the next start rebuilds it. Rejects with a StorageFailure. */
  async distrust(): Promise<void> {
    const put = (): Promise<void> =>
      writeDurably(this.level, (sync) => this.level.put(DISTRUST_KEY, DISTRUST_KEY, sync));
    await this.latch.runLater(this.level.location, 'index', put);
  }

  /** Closes the database. The next start derives any pending entries from the blocks again. */
  async close(): Promise<void> {
    await this.pruner.stop();
    await this.level.close();
  }

  private async reading<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (isLevelDamage(error)) throw new StorageCorruption(this.level.location, 0, (error as Error).message);
      throw asFailure(this.level.location, 'index', error);
    }
  }

  private decode<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof LayoutError)) throw error;
      throw new StorageCorruption(this.level.location, 0, error.message);
    }
  }
}
