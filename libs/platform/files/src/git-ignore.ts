import {
  closeSync,
  constants,
  existsSync,
  fchownSync,
  fsyncSync,
  openSync,
  writeFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { systemCode } from './system-error';

/** The names in a directory whose own name Concordat has chosen, such as `~/.config/concordat`. */
export const ANY_NAME = /^(?!\.git$)/;

const FILE = '.gitignore';
const EVERYTHING = '*';

/** Matches only this path. Git would read the other characters as wildcards, and drop a space at the end. */
const patternOf = (path: string): string => `/${path.replace(/[\\*?[ ]/g, '\\$&')}`;

/** The working directory is never Concordat's, because an empty one may be a project that has just been started. */
const isOwn = (folder: string, secrets: readonly string[], others: RegExp): boolean =>
  realpathSync(folder) !== realpathSync(process.cwd()) &&
  readdirSync(folder).every((name) => secrets.includes(name) || others.test(name));

/** Git ignores a link in this place, and the directory may belong to another user, so no link is followed. */
function append(folder: string, text: string, { mode, isNew }: { mode: number; isNew: boolean }): void {
  const { O_APPEND, O_CREAT, O_NOFOLLOW, O_WRONLY } = constants;
  const descriptor = openSync(join(folder, FILE), O_WRONLY | O_APPEND | O_NOFOLLOW | O_CREAT, mode);
  try {
    writeFileSync(descriptor, text);
    fsyncSync(descriptor);
    const { uid, gid } = statSync(folder);
    if (isNew && process.geteuid?.() === 0) fchownSync(descriptor, uid, gid);
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Keeps the private files in `folder` out of `git add`, and creates the directory if necessary. A directory is
 * Concordat's if it has no .gitignore, and contains only `secrets` and names that match `others`. It then gets a
 * .gitignore with `*`. Any other directory, and every one without `others`, gets a line for each of `secrets`.
 *
 * Returns false if the file system refuses, because keys on a read-only or full disk must stay usable.
 */
export function keepOutOfGit(folder: string, secrets: readonly string[], others?: RegExp): boolean {
  const file = join(folder, FILE);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
    const lines = text.split(/\r?\n/).filter((line) => line !== '');
    if (lines.length > 0 && lines.every((line) => line === EVERYTHING)) return true;
    const isWhole = text === '' && others !== undefined && isOwn(folder, [...secrets, FILE], others);
    const missing = isWhole ? [EVERYTHING] : secrets.map(patternOf).filter((line) => !lines.includes(line));
    if (missing.length === 0) return true;
    const end = text.includes('\r\n') ? '\r\n' : '\n';
    const start = text === '' || text.endsWith('\n') ? '' : end;
    append(folder, start + missing.join(end) + end, { mode: isWhole ? 0o600 : 0o644, isNew: !existsSync(file) });
    return true;
  } catch (thrown) {
    if (systemCode(thrown) === undefined) throw thrown;
    return false;
  }
}
