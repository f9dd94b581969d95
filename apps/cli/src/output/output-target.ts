import { closeSync, lstatSync, openSync, readlinkSync, readSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { unlessThrown } from '@concordat/protocol';
import { usageError, writing } from '@concordat/tooling';

const START_BYTES = 256;

/** A process reads these files when it starts, so it would fail even if the file were kept under another name. */
const IDENTITIES = [
  ['a private key', /^\W*format\W+concordat\.key\.v|^\s*(S[UAO][A-Z2-7]{56}\b|-----BEGIN [A-Z ]*(PRIVATE KEY|JWT))/],
  ['a genesis', /^\W*format\W+concordat\.genesis\.v/],
] as const;

function followLinks(path: string): string {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  return followLinks(resolve(realpathSync(dirname(path)), readlinkSync(path)));
}

function startOf(file: string): string {
  const buffer = Buffer.alloc(START_BYTES);
  const descriptor = openSync(file, 'r');
  try {
    return buffer.toString('latin1', 0, readSync(descriptor, buffer));
  } finally {
    closeSync(descriptor);
  }
}

function regularFileAt(path: string): string | undefined {
  if (path === '') throw new Error('the file name is empty');
  const existing = statSync(path, { throwIfNoEntry: false });
  if (existing?.isDirectory() === true) throw new Error('EISDIR');
  if (existing?.isFile() === false) return undefined;
  const file = followLinks(path);
  // `/dev/stdout` can lead to a file that no longer has a name.
  return existing?.nlink === 0 && file !== path ? undefined : file;
}

/**
 * Returns the regular file that a write to `path` creates or replaces, or undefined for a pipe or device. Throws a
 * CliError for a directory, a private key or a genesis.
 */
export function targetOf(path: string): string | undefined {
  const file = writing(path, () => regularFileAt(path));
  const start = file === undefined ? undefined : unlessThrown(() => startOf(file));
  const [what] = IDENTITIES.find(([, pattern]) => pattern.test(start ?? '')) ?? [];
  if (what !== undefined) throw usageError(`${path} is ${what}, which no output replaces: choose another file.`);
  return file;
}
