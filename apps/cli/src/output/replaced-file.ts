import { randomBytes } from 'node:crypto';
import { realpathSync, statSync } from 'node:fs';
import { renameFile } from '@concordat/files';
import { writing } from '@concordat/tooling';
import { type Output } from './output';

/** Returns the regular file that a write to `path` creates or replaces, or undefined for a pipe or device. */
export const fileToReplace = (path: string): string | undefined =>
  writing(path, () => {
    const existing = statSync(path, { throwIfNoEntry: false });
    if (existing === undefined) return path;
    if (existing.isDirectory()) throw new Error('EISDIR');
    return existing.isFile() ? realpathSync(path) : undefined;
  });

/** Renames a file that must not be replaced, and prints its new name. `what` says what the file may be. */
export function keepAsOld(file: string, what: string, output: Output): void {
  const kept = `${file}.${randomBytes(6).toString('hex')}.old`;
  writing(file, () => renameFile(file, kept));
  output.warning(`${file} may be ${what}, so it is kept as ${kept}.`);
}
