import { join } from 'node:path';
import { pageDigest, versionLoader, type Page, type Version } from '@concordat/page-tree';
import { LayoutError, sumOf, type Digest, type Hash } from '@concordat/protocol';
import { StorageCorruption } from '../errors';
import { FailureLatch } from '../failure-latch';
import type { FileSystem } from '../file-system';
import { nodeFileSystem } from '../node-file-system';
import { segmentName, type SegmentName } from '../segment-names';
import { compactPages, SMALL_FILE_SHARE } from './page-compaction';
import {
  fileSize,
  listPageFiles,
  PAGES_PREFIX,
  PageWriter,
  readPages,
  storedBytes,
  type PageFilesOptions,
} from './page-files';
import { reachableDigests } from './page-survey';

/** The location of the page files, and the limit on the space that unused pages may occupy. */
export interface PageStoreOptions {
  /** The directory of the files, which must exist. */
  readonly folder: string;
  readonly hash: Hash;
  /**
   * The maximum size of one file. Unused pages may occupy at most the size of the live pages plus this value.
   * Default: 32 MiB.
   */
  readonly fileBytesMax?: number;
  /** Default: the operating system's file system. */
  readonly fileSystem?: FileSystem;
}

/**
 * A compaction starts when the store has more than this many files beyond the number that its total size requires.
 * Small files accumulate because each start creates a new file.
 */
const SMALL_FILES_MAX = 64;
/** Unused pages may occupy at most this share of the free space. */
const FREE_SHARE_MAX = 1 / 4;
/** A compaction reads all files, so it must free at least this share of the live pages, and these bytes or one file. */
const GAIN_MIN = { share: 1 / 8, bytes: 1 << 20 };
/** The share of the allowed unused bytes that a compaction leaves, because the last ones cost the most copying. */
const REMAINING_SHARE = 1 / 4;

interface KeptVersion {
  readonly sequence: number;
  readonly version: Version;
  /** The size of all its pages. */
  readonly bytes: number;
  /** The size of the pages that the previous version lacks. */
  readonly addedBytes: number;
}

/**
 * Stores the pages of the shared state in files named `pages-<number>.log` (Spec §14.6). Storing a version writes only
 * the pages that the previous version lacks. A background compaction frees the pages that belong to no version.
 */
export class PageStore {
  private readonly latch = new FailureLatch();
  private readonly options: PageFilesOptions;
  private readonly writer: PageWriter;
  /** The versions that a restart may need, in ascending order of sequence. */
  private versions: KeptVersion[] = [];
  private pending: Page[] = [];
  private fileBytes = 0;
  private fileCount = 0;
  private flushing: Promise<unknown> = Promise.resolve();
  private compacting: Promise<unknown> | undefined;
  private isClosed = false;

  /** Lists the page files without reading them. Throws a StorageFailure. */
  constructor(private readonly config: PageStoreOptions) {
    const { folder, fileSystem = nodeFileSystem, fileBytesMax = 32 << 20 } = config;
    const disk = { folder, fileSystem, latch: this.latch };
    let number = listPageFiles(disk).at(-1)?.number ?? 0;
    const nextName = (): SegmentName => segmentName(folder, PAGES_PREFIX, ++number);
    this.options = { ...disk, fileBytesMax, nextName };
    this.writer = new PageWriter(this.options);
    this.measureFiles();
  }

  /** The size of the pages that a restart may need. */
  get liveBytes(): number {
    return sumOf(this.versions.map(({ bytes, addedBytes }, index) => (index === 0 ? bytes : addedBytes)));
  }

  /**
   * Loads the versions with the given roots, and retains them from then on. Rejects with a StorageCorruption if a page
   * is missing or damaged. Reads the files twice, first for branches and then for leaves, so that unneeded leaves are
   * not kept in memory.
   */
  async load(roots: readonly { readonly sequence: number; readonly pages: Digest }[]): Promise<Version[]> {
    const { hash, folder } = this.config;
    const isValid = ({ digest, bytes }: Page): boolean => pageDigest(hash, bytes) === digest;
    const found = new Map<Digest, Uint8Array>();
    const names = listPageFiles(this.options);
    const wanted = await reachableDigests(
      this.options,
      names,
      hash,
      roots.map(({ pages }) => pages),
    );
    for (const name of names)
      for (const page of await readPages(this.options, name))
        // If a page is stored twice, a crash may have torn one copy, so replace a page only with a valid copy.
        if (wanted.has(page.digest) && (!found.has(page.digest) || isValid(page)))
          found.set(page.digest, new Uint8Array(page.bytes));
    try {
      const load = versionLoader(hash, (digest) => found.get(digest));
      for (const { sequence, pages } of roots) this.retain(sequence, load(pages));
    } catch (error) {
      if (!(error instanceof LayoutError)) throw error;
      const advice =
        'The other members have copies of the state. Give this member a new key and an empty data directory; in a local swarm, run `concordat member replace-node`';
      throw new StorageCorruption(join(folder, `${PAGES_PREFIX}-*.log`), 0, `${error.message}. ${advice}`);
    }
    // On a nearly full disk, the member needs the space before it fetches the decisions that it has missed.
    if (this.fileBytes - this.liveBytes > this.options.fileSystem.freeBytes(folder)) {
      this.reclaim();
      await this.settle();
      this.latch.check();
    }
    return this.versions.map(({ version }) => version);
  }

  /** Queues the version of the state at a sequence for the next flush. Returns false if no pages need to be written. */
  keep(sequence: number, version: Version): boolean {
    this.latch.check();
    if (this.versions.some((kept) => kept.sequence === sequence && kept.version.digest === version.digest))
      return false;
    const pages = this.retain(sequence, version);
    this.pending = this.pending.concat(pages);
    return pages.length > 0;
  }

  /**
   * Makes all versions durable that were queued before the call. Rejects with a StorageFailure, also if a compaction
   * has failed.
   */
  flush(): Promise<void> {
    return this.betweenFlushes(() => this.writePending());
  }

  /** Releases the versions below a sequence, which no restart needs any more. The newest version is always retained. */
  dropBelow(sequence: number): void {
    this.versions = this.versions.filter(
      (kept, index, { length }) => kept.sequence >= sequence || index === length - 1,
    );
    this.compactIfWasteful();
  }

  /** Starts a compaction unless it would free very little. For a member that is idle or short of space. */
  reclaim(): void {
    if (this.fileBytes - this.liveBytes > this.gainBytesMin) this.startCompaction(this.gainBytesMin);
  }

  /** Resolves when no compaction is in progress. */
  async settle(): Promise<void> {
    await this.compacting;
  }

  /** Aborts any compaction, flushes, and closes the files. Rejects with a StorageFailure. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.settle();
    await this.flush().finally(() => this.writer.close());
  }

  private async writePending(): Promise<void> {
    this.latch.check();
    const pages = this.pending;
    if (pages.length === 0) return;
    this.pending = [];
    await this.writer.write(pages);
    this.fileBytes += storedBytes(pages);
  }

  private betweenFlushes<T>(work: () => T | Promise<T>): Promise<T> {
    const result = this.flushing.then(work);
    this.flushing = result.catch(() => undefined);
    return result;
  }

  /** Returns the pages that the previous version lacks. */
  private retain(sequence: number, version: Version): Page[] {
    const previous = this.versions.at(-1);
    const added = version.pagesBeyond(previous?.version);
    const addedBytes = storedBytes(added);
    const sharedBytes =
      previous === undefined ? 0 : previous.bytes - storedBytes(previous.version.pagesBeyond(version));
    this.versions.push({ sequence, version, bytes: sharedBytes + addedBytes, addedBytes });
    return added;
  }

  private measureFiles(): void {
    const names = listPageFiles(this.options);
    this.fileCount = names.length;
    this.fileBytes = sumOf(names.map((name) => fileSize(this.options, name)));
  }

  private get gainBytesMin(): number {
    return Math.max(GAIN_MIN.share * this.liveBytes, Math.min(GAIN_MIN.bytes, this.options.fileBytesMax));
  }

  private compactIfWasteful(): void {
    const { fileSystem, folder, fileBytesMax } = this.options;
    const { liveBytes, fileBytes, gainBytesMin } = this;
    const isFragmented = this.fileCount > SMALL_FILES_MAX + fileBytes / (SMALL_FILE_SHARE * fileBytesMax);
    if (!isFragmented && fileBytes - liveBytes <= gainBytesMin) return;
    const allowedBytes = Math.min(liveBytes + fileBytesMax, FREE_SHARE_MAX * fileSystem.freeBytes(folder));
    if (isFragmented || fileBytes - liveBytes > allowedBytes)
      this.startCompaction(Math.max(gainBytesMin, allowedBytes));
  }

  private startCompaction(allowedBytes: number): void {
    // Before `load`, every page would seem unused.
    if (this.versions.length === 0 || this.isClosed) return;
    // The error can be ignored here: the failure latch stores it, and the next call throws it.
    this.compacting ??= this.compact(REMAINING_SHARE * allowedBytes)
      .catch(() => undefined)
      .finally(() => (this.compacting = undefined));
  }

  /**
   * Versions that are queued during a compaction are safe. Each of their pages is either live at its start, or is
   * written to a newer file, which this compaction does not change.
   */
  private async compact(unusedBytesMax: number): Promise<void> {
    const start = await this.betweenFlushes(() => {
      this.writer.close();
      return { names: listPageFiles(this.options), live: this.livePages(), pending: this.pending };
    });
    await compactPages(this.options, { ...start, unusedBytesMax, isAborted: () => this.isClosed });
    await this.betweenFlushes(() => this.measureFiles());
  }

  private livePages(): Page[] {
    return this.versions.flatMap(({ version }, index) => version.pagesBeyond(this.versions[index - 1]?.version));
  }
}
