import { randomBytes } from 'node:crypto';
import { lchownSync, linkSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { nodeFileSystem, retryWhileBusy } from '@concordat/storage';
import { systemCode } from './errors';

type Content = string | Uint8Array;

/** The user and group to which root gives a file before the file gets its name. */
export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

/** The file mode that allows access only to the owner. */
const OWN = 0o600;

/**
 * Writes a file atomically and durably, replacing any existing file. A symbolic link at `path` is replaced, never
 * followed, because the directory may belong to an untrusted user. Throws the file system's error on failure.
 */
export const replaceFile = (path: string, content: Content, mode = OWN, owner?: FileOwner): void =>
  writeAtomically(path, content, { mode, owner }, renameSync);

/**
 * Creates a file atomically and durably. Returns false and changes nothing if the file exists. Of several concurrent
 * callers, exactly one succeeds.
 */
export function makeFile(path: string, content: Content, mode = OWN, owner?: FileOwner): boolean {
  try {
    writeAtomically(path, content, { mode, owner }, linkSync);
    return true;
  } catch (thrown) {
    if (systemCode(thrown) === 'EEXIST') return false;
    throw thrown;
  }
}

function writeAtomically(
  path: string,
  content: Content,
  { mode, owner }: { readonly mode: number; readonly owner: FileOwner | undefined },
  move: (from: string, to: string) => void,
): void {
  const temporary = `${path}.${randomBytes(6).toString('hex')}.tmp`;
  try {
    writeFileSync(temporary, content, { mode, flush: true, flag: 'wx' });
    if (owner !== undefined) lchownSync(temporary, owner.uid, owner.gid);
    retryWhileBusy(() => move(temporary, path));
  } finally {
    retryWhileBusy(() => rmSync(temporary, { force: true }));
  }
  nodeFileSystem.syncFolder(dirname(path));
}
