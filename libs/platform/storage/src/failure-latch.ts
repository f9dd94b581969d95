import { asFailure, type FileOperation, StorageFailure } from './errors';
import { type StorageFile, type Synced } from './file-system';

/**
 * Converts platform errors to a StorageFailure. After the first failure, every later operation fails with that same
 * error.
 *
 * A failed fsync is never retried. The kernel reports a lost write once and marks the pages clean, so a second fsync
 * succeeds although the data is lost (Rebello et al., "Can Applications Recover from fsync Failures?", ATC'20).
 *
 * Writing also stops after a failed write, because records that follow a partly written group could not be read back.
 */
export class FailureLatch {
  private first: StorageFailure | undefined;

  /** The first failure, if any. */
  get failure(): StorageFailure | undefined {
    return this.first;
  }

  /** Throws the first failure, if any. */
  check(): void {
    if (this.first !== undefined) throw this.first;
  }

  /** Runs a blocking file operation. Throws a StorageFailure if this operation or an earlier one failed. */
  run<T>(path: string, operation: FileOperation, work: () => T): T {
    this.check();
    try {
      return work();
    } catch (error) {
      throw this.close(path, operation, error);
    }
  }

  /** Runs an asynchronous file operation. Rejects with a StorageFailure if this operation or an earlier one failed. */
  async runLater<T>(path: string, operation: FileOperation, work: () => Promise<T>): Promise<T> {
    this.check();
    try {
      return await work();
    } catch (error) {
      throw this.close(path, operation, error);
    }
  }

  /** Syncs a file without blocking. Passes a StorageFailure to `done` if this sync or an earlier operation failed. */
  sync(path: string, file: StorageFile, done: Synced): void {
    if (this.first !== undefined) done(this.first);
    else file.dataSync((error) => done(error && this.close(path, 'sync', error)));
  }

  private close(path: string, operation: FileOperation, error: unknown): StorageFailure {
    this.first ??= asFailure(path, operation, error);
    return this.first;
  }
}

/** Writes all bytes at an offset, continuing after partial writes. Throws a StorageFailure. */
export function writeAll(
  latch: FailureLatch,
  path: string,
  file: StorageFile,
  bytes: Uint8Array,
  offset: number,
): void {
  latch.run(path, 'write', () => {
    for (let done = 0; done < bytes.length;) {
      const took = file.write(bytes.subarray(done), offset + done);
      if (took <= 0) throw new StorageFailure(path, 'write', new Error('no bytes were written'));
      done += took;
    }
  });
}
