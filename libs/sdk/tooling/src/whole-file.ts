import { randomBytes } from 'node:crypto';
import {
  closeSync,
  fsyncSync,
  lchownSync,
  linkSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { nodeFileSystem, retryWhileBusy } from '@concordat/storage';
import { systemCode } from './errors';

/** `copyOf` names a file, which may be too large for the memory. */
type Content = string | Uint8Array | { readonly copyOf: string };

/** The user and group to which root gives a file before the file gets its name. */
export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

/** The file mode that allows access only to the owner. */
const OWN = 0o600;
const COPIED_BYTES = 1 << 20;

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

function withDescriptor(descriptor: number, use: (descriptor: number) => void): void {
  try {
    use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** `copyFileSync` would give the copy the mode of the original. */
function copyToNewFile(from: string, to: string, mode: number): void {
  const buffer = Buffer.alloc(COPIED_BYTES);
  withDescriptor(openSync(from, 'r'), (source) =>
    withDescriptor(openSync(to, 'wx', mode), (target) => {
      for (let count = readSync(source, buffer); count > 0; count = readSync(source, buffer))
        writeFileSync(target, buffer.subarray(0, count));
      fsyncSync(target);
    }),
  );
}

function writeAtomically(
  path: string,
  content: Content,
  { mode, owner }: { readonly mode: number; readonly owner: FileOwner | undefined },
  move: (from: string, to: string) => void,
): void {
  const temporary = `${path}.${randomBytes(6).toString('hex')}.tmp`;
  try {
    if (typeof content === 'object' && 'copyOf' in content) copyToNewFile(content.copyOf, temporary, mode);
    else writeFileSync(temporary, content, { mode, flush: true, flag: 'wx' });
    if (owner !== undefined) lchownSync(temporary, owner.uid, owner.gid);
    retryWhileBusy(() => move(temporary, path));
  } finally {
    retryWhileBusy(() => rmSync(temporary, { force: true }));
  }
  nodeFileSystem.syncFolder(dirname(path));
}
