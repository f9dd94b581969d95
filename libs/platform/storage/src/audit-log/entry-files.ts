import { basename } from 'node:path';
import type { LogChain } from '@concordat/audit-log';
import { writeAll } from '../failure-latch';
import { type StorageFile, untilSynced } from '../file-system';
import type { LogFolder } from './log-folder';
import { LogSegment, type SegmentDamage } from './log-segment';

/** The files with the entries that are not pruned. Its methods fail with a StorageFailure. */
export class EntryFiles {
  /** The number of durable entries, including pruned ones. */
  durable: number;
  /** A counter that selects the file that `check` verifies next. */
  private checked = 0;

  constructor(
    private readonly folder: LogFolder,
    private readonly chain: LogChain,
    private readonly segmentBytesMax: number,
    public segments: readonly LogSegment[],
  ) {
    this.durable = chain.size;
    if (segments.length === 0) this.beginSegment().close();
  }

  /** The damaged entries, in ascending order. A range ends with its file. */
  get damage(): SegmentDamage[] {
    const { segments } = this;
    return segments.flatMap(({ damage }, at) => {
      if (damage.length === 0) return [];
      const since = segments.slice(0, at).findLast(({ lastAt }) => lastAt !== undefined)?.lastAt;
      const until = segments.slice(at + 1).find(({ firstAt }) => firstAt !== undefined)?.firstAt;
      const around = { ...(since !== undefined && { since }), ...(until !== undefined && { until }) };
      return damage.map((range) => ({ ...around, ...range }));
    });
  }

  segmentOf(index: number): LogSegment | undefined {
    return this.segments.findLast(({ first }) => first <= index);
  }

  /** Makes the next entries of the chain durable. An entry without a text is damaged, so only its hash is stored. */
  async write(texts: readonly (string | undefined)[]): Promise<void> {
    const { durable: synced, folder } = this;
    const file = (await this.openLast()) ?? this.beginSegment();
    const segment = this.last;
    try {
      const start = segment.bytes;
      const lines = texts.map((text, at) => {
        const line = text === undefined ? new Uint8Array(0) : segment.lineOf(synced + at, text, synced);
        segment.add(line.length, text);
        return line;
      });
      writeAll(folder.latch, segment.path, file, Buffer.concat(lines), start);
      await untilSynced((done) => folder.latch.sync(segment.path, file, done));
    } finally {
      file.close();
    }
    this.durable = segment.end;
    segment.leaves.write(this.chain, synced, segment.end);
    if (texts.includes(undefined)) segment.leaves.finish(segment.end);
  }

  /** Inspects one file, a different one on each call, and all files that are missing or no longer missing. */
  async check(): Promise<void> {
    const { fileSystem, path, latch } = this.folder;
    const names = new Set(latch.run(path, 'list', () => fileSystem.list(path)));
    const next = this.segments[this.checked++ % this.segments.length];
    for (const segment of this.segments)
      if (segment === next || names.has(basename(segment.path)) === (segment.bytes === 0)) await this.inspect(segment);
  }

  async inspect(segment: LogSegment): Promise<void> {
    await segment.inspect();
    await segment.leaves.restore(this.chain, Math.min(segment.end, this.durable));
  }

  /** Forgets the first `count` files, and returns the paths to delete. */
  drop(count: number): string[] {
    const dropped = this.segments.slice(0, count);
    this.segments = this.segments.slice(count);
    this.chain.tree.forget(this.segments[0]?.first ?? 0);
    return dropped.flatMap(({ path, leaves }) => [path, leaves.path]);
  }

  private get last(): LogSegment {
    return this.segments.at(-1) ?? new LogSegment(this.folder, this.chain, this.durable);
  }

  /**
   * Opens the last file if it can take more entries. Each write opens it by its name, because a descriptor that stays
   * open would still accept writes after the file was deleted or replaced.
   */
  private async openLast(): Promise<StorageFile | undefined> {
    const { last } = this;
    if (last.isSealed || last.bytes >= this.segmentBytesMax) return undefined;
    const file = this.folder.openExisting(last.path);
    if (file?.size() === last.bytes) return file;
    file?.close();
    last.isSealed = true;
    await last.inspect();
    return undefined;
  }

  /** Starts a file, which replaces the last one if that has no entries. */
  private beginSegment(): StorageFile {
    const { folder, chain, durable, last } = this;
    const segment = new LogSegment(folder, chain, durable);
    if (last.first < durable) last.leaves.finish(durable);
    folder.write(segment.path, new Uint8Array(0), 0, true);
    folder.write(segment.leaves.path, new Uint8Array(0), 0, false);
    folder.sync();
    this.segments = [...this.segments.filter(({ first }) => first < durable), segment];
    return folder.open(segment.path);
  }
}
