import { closeSync, fsyncSync, openSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { hasSystemCode } from './system-error';

/**
 * These errors mean that the file system does not support syncing a directory, as on Windows and on some shared folders
 * of other systems. A real sync failure has a different code, such as EIO or ENOSPC.
 */
const isUnsupported = (thrown: unknown): boolean => hasSystemCode(thrown, 'EPERM', 'EISDIR', 'EINVAL', 'ENOTSUP');

/** Makes the names in a directory durable, if the file system supports that. */
export function syncFolder(folder: string): void {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(folder, 'r');
    fsyncSync(descriptor);
  } catch (error) {
    if (!isUnsupported(error)) throw error;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

export async function syncFolderAsync(folder: string): Promise<void> {
  try {
    const handle = await open(folder, 'r');
    await handle.sync().finally(() => handle.close());
  } catch (thrown) {
    if (!isUnsupported(thrown)) throw thrown;
  }
}
