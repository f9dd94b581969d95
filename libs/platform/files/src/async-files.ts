import { randomUUID } from 'node:crypto';
import { link, mkdir, open, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { hasSystemCode } from './system-error';
import { syncFolderAsync } from './sync-folder';

export async function makeFolder(folder: string): Promise<void> {
  const first = await mkdir(folder, { recursive: true, mode: 0o700 });
  for (let made = folder; first !== undefined && made.length >= first.length; made = dirname(made))
    await syncFolderAsync(dirname(made));
}

/** Deletes a file that is harmless if it stays. Windows may refuse while the file is open under any of its names. */
export async function discardFile(file: string): Promise<void> {
  await rm(file, { force: true }).catch((thrown: unknown) => {
    if (!hasSystemCode(thrown, 'EPERM', 'EBUSY')) throw thrown;
  });
}

/** Like `makeFile`, but does not block. If the file exists, its name is durable when this function returns false. */
export async function makeFileAsync(file: string, text: string): Promise<boolean> {
  const draft = join(dirname(file), `.${randomUUID()}`);
  const handle = await open(draft, 'wx', 0o600);
  try {
    await handle.writeFile(text);
    await handle.sync();
    await link(draft, file);
    return true;
  } catch (thrown) {
    if (hasSystemCode(thrown, 'EEXIST')) return false;
    throw thrown;
  } finally {
    await handle.close();
    await discardFile(draft);
    await syncFolderAsync(dirname(file));
  }
}

/** Resolves with undefined if the file or directory does not exist. */
export const unlessMissing = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((thrown: unknown) => {
    if (!hasSystemCode(thrown, 'ENOENT')) throw thrown;
    return undefined;
  });

export const readTrimmed = async (file: string): Promise<string | undefined> =>
  (await unlessMissing(readFile(file, 'utf8')))?.trim();
