import { randomUUID } from 'node:crypto';
import { link, mkdir, open, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { hasCode } from './run-marker';

export async function syncFolder(folder: string): Promise<void> {
  try {
    const handle = await open(folder, 'r');
    await handle.sync().finally(() => handle.close());
  } catch (thrown) {
    // Windows and some file systems cannot sync a directory. Any other error may be a lost write.
    if (!hasCode(thrown, 'EPERM', 'EISDIR', 'EINVAL', 'ENOTSUP')) throw thrown;
  }
}

export async function makeFolder(folder: string): Promise<void> {
  const first = await mkdir(folder, { recursive: true, mode: 0o700 });
  for (let made = folder; first !== undefined && made.length >= first.length; made = dirname(made))
    await syncFolder(dirname(made));
}

/** Deletes a file that is harmless if it stays. Windows may refuse while the file is open under any of its names. */
export async function discard(file: string): Promise<void> {
  await rm(file, { force: true }).catch((thrown: unknown) => {
    if (!hasCode(thrown, 'EPERM', 'EBUSY')) throw thrown;
  });
}

/**
 * Creates a file atomically and durably, and returns false if it already exists. If several processes try concurrently,
 * exactly one succeeds.
 */
export async function create(file: string, text: string): Promise<boolean> {
  const draft = join(dirname(file), `.${randomUUID()}`);
  const handle = await open(draft, 'wx', 0o600);
  try {
    await handle.writeFile(text);
    await handle.sync();
    await link(draft, file);
    return true;
  } catch (thrown) {
    if (hasCode(thrown, 'EEXIST')) return false;
    throw thrown;
  } finally {
    await handle.close();
    await discard(draft);
    await syncFolder(dirname(file));
  }
}

/** Resolves with undefined if the file or directory does not exist. */
export const unlessMissing = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((thrown: unknown) => {
    if (!hasCode(thrown, 'ENOENT')) throw thrown;
    return undefined;
  });

export const textOf = async (file: string): Promise<string | undefined> =>
  (await unlessMissing(readFile(file, 'utf8')))?.trim();
