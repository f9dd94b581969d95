import { randomBytes } from 'node:crypto';
import { closeSync, fsyncSync, openSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { nodeFileSystem } from '@concordat/storage';
import { messageOf, systemCode, usageError } from '@concordat/tooling';

/** Exports contain the arguments of tickets, so only the owner may read them. */
export const EXPORT_MODE = 0o600;
const BUFFER_LENGTH = 64 * 1024;

/**
 * A file that is written in parts, and replaces an earlier file only when it is complete and durable. A pipe or device
 * cannot be replaced, so it receives the parts directly. Throws a CliError if the file cannot be written.
 */
export class ExportFile {
  /** Undefined for a pipe or device. */
  private readonly move: { readonly from: string; readonly to: string } | undefined;
  private readonly descriptor: number;
  private isOpen = true;
  private buffered = '';

  constructor(private readonly path: string) {
    const to = fileToReplace(path);
    if (to === undefined) {
      this.descriptor = writing(path, () => openSync(path, 'w'));
      return;
    }
    const from = temporaryName(to);
    this.descriptor = writing(path, () => openSync(from, 'wx', EXPORT_MODE));
    this.move = { from, to };
  }

  /** Appends text. */
  write(text: string): void {
    this.buffered += text;
    if (this.buffered.length >= BUFFER_LENGTH) this.flush();
  }

  /** Makes the file durable, and gives it its name. */
  commit(): void {
    this.flush();
    writing(this.path, () => {
      if (this.move !== undefined) fsyncSync(this.descriptor);
      this.close();
      if (this.move === undefined) return;
      nodeFileSystem.rename(this.move.from, this.move.to);
      nodeFileSystem.syncFolder(dirname(this.move.to));
    });
  }

  /** Deletes the incomplete file. It does nothing after `commit`, so it belongs in a `finally` block. */
  discard(): void {
    writing(this.path, () => {
      this.close();
      if (this.move !== undefined) rmSync(this.move.from, { force: true });
    });
  }

  private flush(): void {
    writing(this.path, () => writeFileSync(this.descriptor, this.buffered));
    this.buffered = '';
  }

  private close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    closeSync(this.descriptor);
  }
}

/** Returns the regular file that an export to `path` creates or replaces, or undefined for a pipe or device. */
export const fileToReplace = (path: string): string | undefined =>
  writing(path, () => {
    const existing = statSync(path, { throwIfNoEntry: false });
    if (existing === undefined) return path;
    if (existing.isDirectory()) throw new Error('EISDIR');
    return existing.isFile() ? realpathSync(path) : undefined;
  });

/** Returns an unpredictable name in the same directory as `path`. */
export const temporaryName = (path: string): string => `${path}.${randomBytes(6).toString('hex')}.tmp`;

/** Converts an error of the file system into a CliError that names `subject`. */
export function writing<T>(subject: string, act: () => T): T {
  try {
    return act();
  } catch (thrown) {
    throw usageError(`${subject} cannot be written (${systemCode(thrown) ?? messageOf(thrown)}).`, { cause: thrown });
  }
}
