import { randomBytes } from 'node:crypto';
import { closeSync, fsyncSync, openSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { nodeFileSystem } from '@concordat/storage';
import { messageOf, systemCode, usageError } from '@concordat/tooling';

/** Exports contain the arguments of tickets, so only the owner may read them. */
const MODE = 0o600;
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
    const existing = this.attempt(() => statSync(path, { throwIfNoEntry: false }));
    if (existing?.isFile() === false) {
      this.descriptor = this.attempt(() => openSync(path, 'w'));
      return;
    }
    const to = existing === undefined ? path : this.attempt(() => realpathSync(path));
    const from = `${to}.${randomBytes(6).toString('hex')}.tmp`;
    this.descriptor = this.attempt(() => openSync(from, 'wx', MODE));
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
    this.attempt(() => {
      if (this.move === undefined) return this.close();
      fsyncSync(this.descriptor);
      this.close();
      nodeFileSystem.rename(this.move.from, this.move.to);
      nodeFileSystem.syncFolder(dirname(this.move.to));
    });
  }

  /** Deletes the incomplete file. It does nothing after `commit`, so it belongs in a `finally` block. */
  discard(): void {
    this.attempt(() => {
      this.close();
      if (this.move !== undefined) rmSync(this.move.from, { force: true });
    });
  }

  private flush(): void {
    this.attempt(() => writeFileSync(this.descriptor, this.buffered));
    this.buffered = '';
  }

  private close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    closeSync(this.descriptor);
  }

  private attempt<T>(act: () => T): T {
    try {
      return act();
    } catch (thrown) {
      throw usageError(`${this.path} cannot be written (${systemCode(thrown) ?? messageOf(thrown)}).`, {
        cause: thrown,
      });
    }
  }
}
