import { randomBytes } from 'node:crypto';
import { closeSync, fchmodSync, fsyncSync, lchownSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { retryWhileBusy } from './busy-files';
import { syncFolder } from './sync-folder';

/** The user and group to which root gives a file before the file gets its name. */
export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

export interface WriteOptions {
  /** By default, only the owner has access. */
  readonly mode?: number | undefined;
  readonly ignoresUmask?: true;
  readonly owner?: FileOwner | undefined;
  /**
   * A fixed temporary path, so that the next write removes what a crash has left. It is only safe for a single writer
   * in a trusted directory.
   */
  readonly temporary?: string;
  /** Losing the file is harmless, so the write waits neither for the disk nor for a busy file. */
  readonly isCache?: true;
}

const OWNER_ONLY = 0o600;

/** Returns an unpredictable name in the same directory as `path`. */
export const temporaryName = (path: string): string => `${path}.${randomBytes(6).toString('hex')}.tmp`;

/**
 * A file that is written under a temporary name, and gets its own name only when it is complete. Throws the file
 * system's errors.
 */
export class DraftFile {
  private readonly temporary: string;
  private readonly descriptor: number;
  private isOpen = true;

  constructor(
    private readonly path: string,
    private readonly options: WriteOptions = {},
  ) {
    this.temporary = options.temporary ?? temporaryName(path);
    this.descriptor = openSync(
      this.temporary,
      options.temporary === undefined ? 'wx' : 'w',
      options.mode ?? OWNER_ONLY,
    );
  }

  write(part: string | Uint8Array): void {
    writeFileSync(this.descriptor, part);
  }

  /** Makes the file durable under its own name. */
  commit(move: (from: string, to: string) => void = renameSync): void {
    const { mode = OWNER_ONLY, ignoresUmask, owner, isCache } = this.options;
    if (ignoresUmask) fchmodSync(this.descriptor, mode);
    if (!isCache) fsyncSync(this.descriptor);
    this.closeDescriptor();
    if (owner !== undefined) lchownSync(this.temporary, owner.uid, owner.gid);
    this.attempt(() => move(this.temporary, this.path));
    // A link leaves the temporary name. Remove it before the sync, so that a power loss cannot bring it back.
    this.close();
    if (!isCache) syncFolder(dirname(this.path));
  }

  /** Deletes the file unless it was committed. Call it in a `finally` block. */
  close(): void {
    try {
      this.closeDescriptor();
    } finally {
      this.attempt(() => rmSync(this.temporary, { force: true }));
    }
  }

  private closeDescriptor(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    closeSync(this.descriptor);
  }

  private attempt(operation: () => void): void {
    if (this.options.isCache) operation();
    else retryWhileBusy(operation);
  }
}
