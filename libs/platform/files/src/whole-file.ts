import { closeSync, linkSync, openSync, readSync, renameSync } from 'node:fs';
import { DraftFile, type WriteOptions } from './draft-file';
import { systemCode } from './system-error';

/** `copyOf` names a file, which may be too large for the memory. */
type Content = string | Uint8Array | { readonly copyOf: string };

const COPIED_BYTES = 1 << 20;

/**
 * Writes a file atomically and durably, replacing any existing file. A symbolic link at `path` is replaced, never
 * followed, because the directory may belong to an untrusted user. Throws the file system's error on failure.
 */
export const replaceFile = (path: string, content: Content, options: WriteOptions = {}): void =>
  writeAtomically(path, content, options, renameSync);

/**
 * Creates a file atomically and durably. Returns false and changes nothing if the file exists. Of several concurrent
 * callers, exactly one succeeds.
 */
export function makeFile(path: string, content: Content, options: WriteOptions = {}): boolean {
  try {
    writeAtomically(path, content, options, linkSync);
    return true;
  } catch (thrown) {
    if (systemCode(thrown) === 'EEXIST') return false;
    throw thrown;
  }
}

/** `copyFileSync` would give the copy the mode of the original. */
function copyInto(draft: DraftFile, from: string): void {
  const buffer = Buffer.alloc(COPIED_BYTES);
  const source = openSync(from, 'r');
  try {
    for (let count = readSync(source, buffer); count > 0; count = readSync(source, buffer))
      draft.write(buffer.subarray(0, count));
  } finally {
    closeSync(source);
  }
}

function writeAtomically(path: string, content: Content, options: WriteOptions, move: typeof renameSync): void {
  const draft = new DraftFile(path, options);
  try {
    if (typeof content === 'object' && 'copyOf' in content) copyInto(draft, content.copyOf);
    else draft.write(content);
    draft.commit(move);
  } finally {
    draft.close();
  }
}
