import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Page } from '@concordat/page-tree';
import { PAGES_CHUNK_BYTES, type Digest } from '@concordat/protocol';
import type { FailureLatch } from '../failure-latch';
import { untilSynced, withFile, type FileSystem, type StorageFile } from '../file-system';
import { listSegments, type SegmentName } from '../segment-names';

// A page file is a sequence of records: u32 length, digest, page. It needs no checksum, because each page is verified
// against its digest.

export const PAGES_PREFIX = 'pages';
const HEAD_BYTES = 4 + 32;
/** The maximum bytes that the writer assembles in one turn of the event loop. */
const SLICE_BYTES = 1 << 20;

/** The directory of the page files. Functions that take it fail with a StorageFailure. */
export interface PageDisk {
  readonly folder: string;
  readonly fileSystem: FileSystem;
  readonly latch: FailureLatch;
}

/** The byte range of a page's record in its file. */
export interface PageLocation {
  readonly digest: Digest;
  readonly start: number;
  readonly end: number;
}

/** The dependencies and limits for writing page files. */
export interface PageFilesOptions extends PageDisk {
  /** The size at which a new file is started. At startup, one whole file at a time is loaded into memory. */
  readonly fileBytesMax: number;
  /** Returns the name for the next new file. */
  readonly nextName: () => SegmentName;
}

export const listPageFiles = ({ folder, fileSystem, latch }: PageDisk): SegmentName[] =>
  latch.run(folder, 'list', () => listSegments(fileSystem, folder, PAGES_PREFIX));

export const fileSize = ({ fileSystem, latch }: PageDisk, { path }: SegmentName): number =>
  latch.run(path, 'read', () => withFile(fileSystem, path, (file) => file.size()));

/**
 * Cuts a file to `length` bytes, and deletes it if nothing is left. The newest file stays, so that no name is used
 * twice: `prunePages` may have listed it.
 */
export async function shorten(disk: PageDisk, { path }: SegmentName, length: number): Promise<void> {
  const { fileSystem, latch } = disk;
  if (length === 0 && listPageFiles(disk).at(-1)?.path !== path)
    latch.run(path, 'remove', () => fileSystem.remove(path));
  else latch.run(path, 'truncate', () => withFile(fileSystem, path, (file) => file.truncate(length)));
  await nextTurn();
}

/** Makes records durable by writing their bytes again in place, as `Segment.reopen` does. */
export async function rewrite(
  { fileSystem, latch }: PageDisk,
  { path }: SegmentName,
  records: readonly PageLocation[],
): Promise<void> {
  const file = latch.run(path, 'open', () => fileSystem.open(path));
  try {
    const bytes = await latch.runLater(path, 'read', () => file.read(file.size(), 0));
    for (const { start, end } of new Set(records))
      await latch.runLater(path, 'write', () =>
        writeAll(file, bytes.subarray(start, end), start).catch(ignoreFullDisk),
      );
    await untilSynced((done) => latch.sync(path, file, done));
  } finally {
    file.close();
  }
}

/** A copy-on-write file system needs free space even to overwrite. If it has none, the sync alone must do. */
function ignoreFullDisk(error: unknown): void {
  if (!['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
}

async function writeAll(file: StorageFile, bytes: Uint8Array, offset: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    const took = await file.writeLater(bytes.subarray(done), offset + done);
    if (took <= 0) throw new Error('no bytes were written');
    done += took;
  }
}

/**
 * Reads the pages of a file up to the first incomplete record, without verifying their digests. The pages are views of
 * the file's bytes.
 */
export async function readPages(
  { fileSystem, latch }: PageDisk,
  { path }: SegmentName,
): Promise<(Page & PageLocation)[]> {
  const file = latch.run(path, 'open', () => fileSystem.open(path));
  const read = await latch.runLater(path, 'read', () => file.read(file.size(), 0)).finally(() => file.close());
  const bytes = Buffer.from(read.buffer, read.byteOffset, read.length);
  const pages: (Page & PageLocation)[] = [];
  for (let at = 0; at + HEAD_BYTES <= bytes.length;) {
    const [start, length] = [at + HEAD_BYTES, bytes.readUInt32BE(at)];
    if (length === 0 || length > PAGES_CHUNK_BYTES || start + length > bytes.length) break;
    const digest = bytes.toString('hex', at + 4, start) as Digest;
    pages.push({ digest, bytes: read.subarray(start, start + length), start: at, end: start + length });
    at = start + length;
  }
  return pages;
}

/** Returns the size that the pages occupy in files. */
export const storedBytes = (pages: readonly Page[]): number =>
  pages.reduce((sum, { bytes }) => sum + HEAD_BYTES + bytes.length, 0);

/**
 * Writes pages to files. The writer only appends to files that it created itself, because an older file may end with a
 * record that a crash left incomplete. Calls must not overlap.
 */
export class PageWriter {
  private current: { readonly path: string; readonly file: StorageFile; length: number } | undefined;
  private slice: Buffer | undefined;

  constructor(private readonly options: PageFilesOptions) {}

  /** Writes the pages, and resolves when they are durable. Rejects with a StorageFailure. */
  async write(pages: readonly Page[]): Promise<void> {
    const slice = (this.slice ??= Buffer.allocUnsafeSlow(SLICE_BYTES));
    let filled = 0;
    for (const { digest, bytes } of pages) {
      if (filled + HEAD_BYTES + bytes.length > SLICE_BYTES) {
        await this.append(slice.subarray(0, filled));
        filled = 0;
      }
      filled = slice.writeUInt32BE(bytes.length, filled);
      filled += slice.write(digest, filled, 'hex');
      slice.set(bytes, filled);
      filled += bytes.length;
    }
    if (filled > 0) await this.append(slice.subarray(0, filled));
    await this.sync();
  }

  /** Closes the current file. The next write starts a new file. */
  close(): void {
    this.current?.file.close();
    this.current = undefined;
  }

  private async append(bytes: Uint8Array): Promise<void> {
    if ((this.current?.length ?? 0) >= this.options.fileBytesMax) {
      await this.sync();
      this.close();
    }
    const current = (this.current ??= this.begin());
    await this.options.latch.runLater(current.path, 'write', () => writeAll(current.file, bytes, current.length));
    current.length += bytes.length;
  }

  private begin(): NonNullable<PageWriter['current']> {
    const { fileSystem, latch, nextName } = this.options;
    const { path, folder } = nextName();
    const file = latch.run(path, 'create', () => fileSystem.create(path));
    this.current = { path, file, length: 0 };
    latch.run(folder, 'sync', () => fileSystem.syncFolder(folder));
    return this.current;
  }

  private async sync(): Promise<void> {
    const { current } = this;
    if (current !== undefined) await untilSynced((done) => this.options.latch.sync(current.path, current.file, done));
  }
}
