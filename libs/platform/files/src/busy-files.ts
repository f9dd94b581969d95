import { renameSync } from 'node:fs';
import { hasSystemCode } from './system-error';

/** The pauses between attempts, about two seconds in total. */
const PAUSES_MS = [1, 2, 5, 10, 20, 50, ...Array<number>(20).fill(100)];

/**
 * Runs a file operation. Windows refuses to replace or move a file that another process has open, such as a reader or a
 * virus scanner, so there the operation is retried. Blocks the thread meanwhile, and throws the last error.
 */
export function retryWhileBusy<T>(operation: () => T): T {
  for (const pauseMs of process.platform === 'win32' ? PAUSES_MS : []) {
    try {
      return operation();
    } catch (thrown) {
      if (!hasSystemCode(thrown, 'EPERM', 'EACCES', 'EBUSY')) throw thrown;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)), 0, 0, pauseMs);
    }
  }
  return operation();
}

export const renameFile = (from: string, to: string): void => retryWhileBusy(() => renameSync(from, to));
