import { setImmediate as nextTurn } from 'node:timers/promises';
import { concatBytes } from '@concordat/protocol';
import type { FileSystem, StorageFile } from '../file-system';

/** A file operation into which a test can inject a fault. */
export type Operation = 'create' | 'open' | 'read' | 'write' | 'sync' | 'truncate' | 'remove' | 'rename' | 'syncFolder';

/** An injected fault: an error, or the maximum number of bytes that a write accepts. */
export type Fault = Error | { readonly bytesMax: number };

/** Returns an error with a `code`, like those that Node.js throws. */
export const platformError = (code: string): Error => Object.assign(new Error(`${code}: injected`), { code });

class Inode {
  /** The content in the page cache, which reads return. */
  cached = new Uint8Array(0);
  /** The content that survives a power loss. */
  durable = new Uint8Array(0);
  /** One flag per cached byte: 1 if the kernel believes that the byte is not yet on disk. */
  dirty = new Uint8Array(0);

  resize(length: number): void {
    const grow = (from: Uint8Array): Uint8Array<ArrayBuffer> => {
      const to = new Uint8Array(length);
      to.set(from.subarray(0, length));
      return to;
    };
    this.cached = grow(this.cached);
    this.dirty = grow(this.dirty);
  }
}

/**
 * An in-memory file system with a simulated page cache. `crash` discards unsynced data, and files whose directory was
 * not synced. As on Linux, a failed sync loses the data that it should have written, and a later sync does not retry
 * that data.
 */
export class MemoryFileSystem implements FileSystem {
  /** Called before every operation. Returns the fault to inject, if any. */
  fault: (operation: Operation, path: string) => Fault | undefined = () => undefined;
  /** While true, `dataSync` waits for `releaseSyncs`. */
  holdsSyncs = false;
  /** A write that would exceed this total size fails with ENOSPC. */
  sizeBytes = Infinity;
  /** All operations that have been performed. */
  readonly operations: Operation[] = [];
  private held: (() => void)[] = [];
  private cachedEntries = new Map<string, Inode>();
  private durableEntries = new Map<string, Inode>();

  /** Returns how often an operation has been performed. */
  count(operation: Operation): number {
    return this.operations.filter((done) => done === operation).length;
  }

  /** Lets all waiting syncs continue. */
  releaseSyncs(): void {
    const held = this.held;
    this.held = [];
    for (const go of held) go();
  }

  /** Returns a file's bytes without copying them, so that a test can modify them to simulate disk damage. */
  contents(path: string): Uint8Array {
    return this.inode(path).cached;
  }

  /** Creates or replaces a file, and makes it durable. */
  put(path: string, bytes: Uint8Array): void {
    const inode = new Inode();
    inode.cached = bytes.slice();
    inode.durable = bytes.slice();
    inode.dirty = new Uint8Array(bytes.length);
    this.cachedEntries.set(path, inode);
    this.durableEntries.set(path, inode);
  }

  /**
   * Returns a new disk with the data that survives a power loss. `keep` receives the number of unsynced bytes at the
   * end of a file, and returns how many of them happened to reach the disk.
   */
  crash(keep: (unsynced: number) => number = () => 0): MemoryFileSystem {
    const disk = new MemoryFileSystem();
    for (const [path, inode] of this.durableEntries) {
      const length = inode.durable.length;
      const extra = keep(Math.max(0, inode.cached.length - length));
      disk.put(path, concatBytes(inode.durable, inode.cached.subarray(length, length + extra)));
    }
    return disk;
  }

  /** Returns a new disk with copies of the files that `keep` selects, as if a user had run `cp` and `rm`. */
  copy(keep: (path: string) => boolean = () => true): MemoryFileSystem {
    const disk = new MemoryFileSystem();
    for (const [path, { cached }] of this.cachedEntries) if (keep(path)) disk.put(path, cached);
    return disk;
  }

  create(path: string): StorageFile {
    this.perform('create', path);
    if (this.cachedEntries.has(path)) throw platformError('EEXIST');
    this.cachedEntries.set(path, new Inode());
    return this.handle(path);
  }

  open(path: string): StorageFile {
    this.perform('open', path);
    return this.handle(path);
  }

  list(folder: string): readonly string[] {
    return [...this.cachedEntries.keys()]
      .filter((path) => path.startsWith(`${folder}/`))
      .map((path) => path.slice(folder.length + 1));
  }

  createFolder(): void {
    // This file system has no directories to create.
  }

  syncFolder(folder: string): void {
    this.perform('syncFolder', folder);
    this.durableEntries = new Map(this.cachedEntries);
  }

  get usedBytes(): number {
    return [...this.cachedEntries.values()].reduce((sum, { cached }) => sum + cached.length, 0);
  }

  freeBytes(): number {
    return this.sizeBytes - this.usedBytes;
  }

  remove(path: string): void {
    this.perform('remove', path);
    if (!this.cachedEntries.delete(path)) throw platformError('ENOENT');
  }

  rename(from: string, to: string): void {
    this.perform('rename', from);
    this.cachedEntries.set(to, this.inode(from));
    this.cachedEntries.delete(from);
  }

  private inode(path: string): Inode {
    const inode = this.cachedEntries.get(path);
    if (inode === undefined) throw platformError('ENOENT');
    return inode;
  }

  private perform(operation: Operation, path: string): number {
    this.operations.push(operation);
    const fault = this.fault(operation, path);
    if (fault instanceof Error) throw fault;
    return fault?.bytesMax ?? Number.POSITIVE_INFINITY;
  }

  private handle(path: string): StorageFile {
    const inode = this.inode(path);
    let isOpen = true;
    const use = (operation: Operation): number => {
      if (!isOpen) throw platformError('EBADF');
      return this.perform(operation, path);
    };
    const flush = (bytes: Uint8Array, dirty: Uint8Array): void => {
      const durable = new Uint8Array(Math.max(bytes.length, inode.durable.length));
      durable.set(inode.durable);
      dirty.forEach((isDirty, i) => {
        if (isDirty === 1) durable[i] = bytes[i] ?? 0;
      });
      inode.durable = durable;
    };
    const sync = (): void => {
      try {
        use('sync');
      } catch (error) {
        inode.dirty.fill(0);
        throw error;
      }
    };
    const dataSync = async (): Promise<void> => {
      const [bytes, dirty] = [inode.cached.slice(), inode.dirty.slice()];
      if (this.holdsSyncs) await new Promise<void>((resolve) => this.held.push(resolve));
      else await Promise.resolve();
      sync();
      flush(bytes, dirty);
      inode.dirty.forEach((_, i) => {
        if (i < bytes.length && inode.cached[i] === bytes[i]) inode.dirty[i] = 0;
      });
    };
    return {
      write: (bytes, offset) => {
        const taken = bytes.subarray(0, use('write'));
        const end = offset + taken.length;
        if (end - inode.cached.length > this.freeBytes()) throw platformError('ENOSPC');
        if (end > inode.cached.length) inode.resize(end);
        inode.cached.set(taken, offset);
        inode.dirty.fill(1, offset, end);
        return taken.length;
      },
      read: (length, offset) => {
        use('read');
        return Promise.resolve(inode.cached.slice(offset, offset + length));
      },
      dataSync: (done) => void dataSync().then(() => done(), done),
      async writeLater(bytes, offset) {
        await nextTurn();
        return this.write(bytes, offset);
      },
      dataSyncNow: () => {
        sync();
        flush(inode.cached, inode.dirty);
        inode.dirty.fill(0);
      },
      truncate: (length) => {
        use('truncate');
        inode.resize(length);
        inode.durable = inode.durable.slice(0, length);
      },
      size: () => inode.cached.length,
      close: () => {
        if (!isOpen) throw platformError('EBADF');
        isOpen = false;
      },
    };
  }
}
