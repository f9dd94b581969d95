import {
  closeSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  read,
  readdirSync,
  statfsSync,
  unlinkSync,
  write,
  writeSync,
} from 'node:fs';
import { promisify } from 'node:util';
import { renameFile, retryWhileBusy, syncFolder } from '@concordat/files';
import type { FileSystem, StorageFile, Synced } from './file-system';

const readFrom = promisify(read);
const writeTo = promisify(write);

class NodeFile implements StorageFile {
  constructor(private readonly descriptor: number) {}

  write(bytes: Uint8Array, offset: number): number {
    return writeSync(this.descriptor, bytes, 0, bytes.length, offset);
  }

  async writeLater(bytes: Uint8Array, offset: number): Promise<number> {
    return (await writeTo(this.descriptor, bytes, 0, bytes.length, offset)).bytesWritten;
  }

  async read(length: number, offset: number): Promise<Uint8Array> {
    const bytes = new Uint8Array(length);
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await readFrom(this.descriptor, bytes, filled, length - filled, offset + filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return bytes.subarray(0, filled);
  }

  dataSync(done: Synced): void {
    fdatasync(this.descriptor, (error) => done(error ?? undefined));
  }

  dataSyncNow(): void {
    fdatasyncSync(this.descriptor);
  }

  truncate(length: number): void {
    ftruncateSync(this.descriptor, length);
  }

  size(): number {
    return fstatSync(this.descriptor).size;
  }

  close(): void {
    closeSync(this.descriptor);
  }
}

function freeBytes(folder: string): number {
  try {
    const { blocks, bavail, bsize } = statfsSync(folder);
    return blocks > 0 ? bavail * bsize : Infinity;
  } catch {
    return Infinity;
  }
}

/** The operating system's file system. */
export const nodeFileSystem: FileSystem = {
  create: (path) => new NodeFile(openSync(path, 'wx+', 0o600)),
  open: (path) => new NodeFile(openSync(path, 'r+')),
  list: (folder) => readdirSync(folder),
  createFolder: (folder) => void mkdirSync(folder, { recursive: true, mode: 0o700 }),
  syncFolder,
  freeBytes,
  remove: (path) => retryWhileBusy(() => unlinkSync(path)),
  rename: renameFile,
};
