import {
  type EntrySummary,
  type KeptEntry,
  type LogChain,
  type LogEntry,
  Repetitions,
  summaryOf,
} from '@concordat/audit-log';
import { Coalesced } from '../coalesced';
import type { LogArchive } from './log-archive';
import { findIn, inBatches, type IndexRange, SharedTags } from './summary-list';

/** An entry of the archive with its proof, or an entry of the files. */
export type StoredEntry = KeptEntry | Pick<KeptEntry, 'index' | 'entry'>;

/** The parts of an audit log that its index reads. */
interface IndexedLog {
  readonly archive: LogArchive;
  readonly chain: LogChain;
  readonly durableSize: number;
  read(from: number, limit: number): Promise<string[]>;
  nextIntact(index: number): number;
}

type Filter = (summary: EntrySummary) => boolean;

/** One read of a file covers the wanted entries that are at most this far from the first one. */
const READ_SPAN = 256;
/** Takes the place of the time of a damaged entry, which has no summary. */
const DAMAGED = -1;
const NO_TAGS: readonly number[] = [];

const decisionSummary = (index: number, at: number): EntrySummary => ({
  index,
  at,
  critical: false,
  entryClass: 'routine',
  topic: 'other',
  time: 0,
  endedAt: 0,
  kind: 'decision',
  ticket: 0,
  key: 0,
  tags: NO_TAGS,
});

/**
 * Finds entries by their summaries, and reads only those. The archive stores its summaries. Those of the files exist
 * only in memory, and the first call reads all files to compute them.
 */
export class LogIndex {
  private readonly updating = new Coalesced(() => this.readNewEntries());
  private repetitions = new Repetitions();
  private readonly tags = new SharedTags();
  /** The index of the first entry in `times` and `summaries`. */
  private first = 0;
  private times: number[] = [];
  /** Most entries are decisions. They have no element here, because their summaries differ only in index and time. */
  private summaries: (EntrySummary | undefined)[] = [];
  /** The damaged entries that have no summary, each as its first index and the index after it. */
  private skipped: (readonly [from: number, end: number])[] = [];

  constructor(private readonly log: IndexedLog) {}

  /** Adds the entries that have become durable, and forgets pruned ones. Rejects with a StorageFailure. */
  update(): Promise<void> {
    return this.updating.run();
  }

  /** Returns the summaries of all matching entries of a range, oldest first. Rejects with a StorageFailure. */
  async find(matches: Filter, { from, before }: IndexRange = {}): Promise<EntrySummary[]> {
    await this.update();
    const { archived, inFiles } = this.split({ from, before });
    return [...this.log.archive.find(matches, archived, Infinity), ...this.findInFiles(matches, inFiles, Infinity)];
  }

  /**
   * Yields the entries of a range whose summary matches. Rejects with a StorageFailure. After a concurrent pruning, it
   * may omit entries or reject with a RangeError, so call it inside `withoutPruning`.
   */
  async *select(matches: Filter, range: IndexRange = {}): AsyncGenerator<StoredEntry> {
    await this.update();
    const { archived, inFiles } = this.split(range);
    const parts = [
      this.log.archive.select(matches, archived),
      inBatches(
        (rest, limit) => this.findInFiles(matches, rest, limit),
        (indexes) => this.entriesAt(indexes),
        inFiles,
      ),
    ];
    for (const part of range.newestFirst === true ? parts.toReversed() : parts) yield* part;
  }

  /** Repeats a search until no pruning has moved entries to the archive or deleted receipts while it ran. */
  async withoutPruning<T>(search: () => Promise<T>): Promise<T> {
    const { receipts } = this.log.archive;
    const searching = search();
    await Promise.allSettled([searching]);
    return receipts === this.log.archive.receipts ? searching : this.withoutPruning(search);
  }

  private get pruned(): number {
    return this.log.chain.tree.base.size;
  }

  private split(range: IndexRange): { readonly archived: IndexRange; readonly inFiles: IndexRange } {
    const { from = 0, before = Infinity } = range;
    const { pruned } = this;
    return {
      archived: { ...range, before: Math.min(before, pruned) },
      inFiles: { ...range, from: Math.max(from, pruned) },
    };
  }

  private findInFiles(matches: Filter, range: IndexRange, limit: number): EntrySummary[] {
    const { first, times, summaries } = this;
    const { from = 0, before = Infinity } = range;
    const positions = { ...range, from: Math.max(0, from - first), before: Math.min(before - first, times.length) };
    const summaryAt = (at: number): EntrySummary | undefined =>
      times[at] === DAMAGED ? undefined : (summaries[at] ?? decisionSummary(first + at, times[at] ?? 0));
    return findIn(summaryAt, matches, positions, limit);
  }

  private async entriesAt(indexes: readonly number[]): Promise<StoredEntry[]> {
    const texts = new Map<number, string>();
    const ascending = indexes.toSorted((a, b) => a - b);
    for (const start of ascending) {
      if (texts.has(start)) continue;
      const last = ascending.findLast((index) => index < start + READ_SPAN) ?? start;
      const read = await this.log.read(start, last - start + 1);
      if (read.length === 0 && start < this.pruned) throw new RangeError(`entry ${String(start)}`);
      for (const index of ascending) if (read[index - start] !== undefined) texts.set(index, read[index - start] ?? '');
    }
    return indexes.flatMap((index) => (texts.has(index) ? [{ index, entry: texts.get(index) ?? '' }] : []));
  }

  private async readNewEntries(): Promise<void> {
    this.forgetRestored();
    for (let next = this.forgetPruned(); next < this.log.durableSize; next = this.forgetPruned()) {
      const texts = await this.log.read(next, Infinity);
      for (const text of texts) this.add(JSON.parse(text) as LogEntry);
      const end = texts.length === 0 ? this.log.nextIntact(next) : next;
      if (end > next) this.skipped.push([next, end]);
      for (let index = next; index < end; index++) {
        this.times.push(DAMAGED);
        this.summaries.push(undefined);
      }
    }
  }

  /** Starts again if a skipped entry has become intact, because its file was copied back. */
  private forgetRestored(): void {
    this.skipped = this.skipped.filter(([, end]) => end > this.pruned);
    if (this.skipped.every(([from, end]) => this.log.nextIntact(Math.max(from, this.pruned)) >= end)) return;
    this.skipped = [];
    this.times = [];
    this.summaries = [];
    this.repetitions = new Repetitions();
  }

  /** Returns the index of the next entry to add. */
  private forgetPruned(): number {
    const count = this.pruned - this.first;
    if (count > 0) {
      this.times = this.times.slice(count);
      this.summaries = this.summaries.slice(count);
      this.first += count;
    }
    return this.first + this.times.length;
  }

  private add(entry: LogEntry): void {
    const { event, at } = entry;
    this.times.push(at);
    if (event.kind === 'decision') this.summaries.push(undefined);
    else
      this.summaries.push(this.tags.share({ ...summaryOf(entry), entryClass: this.repetitions.classify(event, at) }));
  }
}
