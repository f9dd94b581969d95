import { basename, join } from 'node:path';
import { systemCode } from '@concordat/files';
import type { Hash } from '@concordat/protocol';
import { StorageFailure } from '../errors';
import { FailureLatch, writeAll } from '../failure-latch';
import type { FileSystem, StorageFile } from '../file-system';
import { readPart } from '../segment-files';

/** The subdirectory that keeps damaged files for inspection. The logger never reads or deletes them. */
export const DAMAGED_FOLDER = 'damaged';

/** The directory of an audit log. Its methods fail with a StorageFailure, and all writes fail after the first one. */
export class LogFolder {
  readonly latch = new FailureLatch();

  constructor(
    readonly path: string,
    readonly fileSystem: FileSystem,
    /** The secret MAC key. */
    readonly key: Uint8Array,
    readonly hash: Hash,
  ) {}

  /** Reads a part of a file. A missing file is empty. */
  async read(path: string, offset = 0, length = Number.MAX_SAFE_INTEGER): Promise<Buffer> {
    try {
      const bytes = await readPart(this.fileSystem, path, offset, length);
      return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    } catch (error) {
      if (error instanceof StorageFailure && systemCode(error.cause) === 'ENOENT') return Buffer.alloc(0);
      throw error;
    }
  }

  /** Opens a file, or returns undefined if it is missing. */
  openExisting(path: string): StorageFile | undefined {
    return this.latch.run(path, 'open', () => {
      try {
        return this.fileSystem.open(path);
      } catch (error) {
        if (systemCode(error) === 'ENOENT') return undefined;
        throw error;
      }
    });
  }

  /** Opens a file, and creates it if it is missing. */
  open(path: string): StorageFile {
    return this.openExisting(path) ?? this.latch.run(path, 'create', () => this.fileSystem.create(path));
  }

  /** Writes at an offset. With `isLast`, also removes the bytes after them, and makes the file durable. */
  write(path: string, bytes: Uint8Array, offset: number, isLast: boolean): void {
    const file = this.open(path);
    try {
      writeAll(this.latch, path, file, bytes, offset);
      if (!isLast) return;
      const end = offset + bytes.length;
      this.latch.run(path, 'truncate', () => file.size() > end && file.truncate(end));
      this.latch.run(path, 'sync', () => file.dataSyncNow());
    } finally {
      file.close();
    }
  }

  /** Replaces a file atomically and durably. */
  replace(path: string, bytes: Uint8Array): void {
    const draft = `${path}.tmp`;
    this.write(draft, bytes, 0, true);
    this.latch.run(path, 'rename', () => this.fileSystem.rename(draft, path));
    this.sync();
  }

  /** Removes a file unless it is missing. */
  remove(path: string): void {
    const file = this.openExisting(path);
    if (file === undefined) return;
    file.close();
    this.latch.run(path, 'remove', () => this.fileSystem.remove(path));
  }

  /** Copies a file durably to DAMAGED_FOLDER. The name ends with a hash of the content, so it replaces no other copy. */
  async keepCopy(path: string): Promise<void> {
    const bytes = await this.read(path);
    if (bytes.length === 0) return;
    const folder = join(this.path, DAMAGED_FOLDER);
    const name = `${basename(path)}.${this.hash(bytes).toHex().slice(0, 16)}`;
    this.latch.run(folder, 'create', () => this.fileSystem.createFolder(folder));
    this.write(join(folder, name), bytes, 0, true);
    this.sync(folder);
    this.sync();
  }

  sync(folder = this.path): void {
    this.latch.run(folder, 'sync', () => this.fileSystem.syncFolder(folder));
  }
}
