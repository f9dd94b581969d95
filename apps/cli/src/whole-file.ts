import { randomBytes } from 'node:crypto';
import { linkSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { nodeFileSystem } from '@concordat/storage';
import { systemCode } from './errors';

type Content = string | Uint8Array;

/** For its owner only. */
const OWN = 0o600;

/**
 * Writes a file whole or not at all, and durably, in place of whatever is there. The folder may belong to somebody who is not trusted with other files: a link
 * that they left there is replaced, never followed. Throws the file system's error.
 */
export const replaceFile = (path: string, content: Content, mode = OWN): void => place(path, content, mode, renameSync);

/** The same where there is no file yet: false when there is one, which stays. Of several who try at once one succeeds. */
export function makeFile(path: string, content: Content, mode = OWN): boolean {
  try {
    place(path, content, mode, linkSync);
    return true;
  } catch (thrown) {
    if (systemCode(thrown) === 'EEXIST') return false;
    throw thrown;
  }
}

function place(path: string, content: Content, mode: number, move: (from: string, to: string) => void): void {
  const temporary = `${path}.${randomBytes(6).toString('hex')}.tmp`;
  try {
    writeFileSync(temporary, content, { mode, flush: true, flag: 'wx' });
    move(temporary, path);
  } finally {
    rmSync(temporary, { force: true });
  }
  nodeFileSystem.syncFolder(dirname(path));
}
