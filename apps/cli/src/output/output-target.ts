import { closeSync, fstatSync, lstatSync, openSync, readlinkSync, readSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { unlessThrown } from '@concordat/protocol';
import { isInputStream, STANDARD_STREAM, usageError, writing } from '@concordat/tooling';

const START_BYTES = 256;

/** A process reads these files when it starts, so it would fail even if the file were kept under another name. */
const IDENTITIES = [
  ['a private key', /^\W*format\W+concordat\.key\.v|^\s*(S[UAO][A-Z2-7]{56}\b|-----BEGIN [A-Z ]*(PRIVATE KEY|JWT))/],
  ['a genesis', /^\W*format\W+concordat\.genesis\.v/],
] as const;

/** The names of a process's own descriptors. Their files belong to the caller, so they keep their names and content. */
const DESCRIPTOR_PATH = /^\/(dev|proc\/self)\/fd\/\d+$/;

export const isDescriptorPath = (path: string): boolean => DESCRIPTOR_PATH.test(path);

/** A device such as /dev/null stores nothing that messages could damage, so it counts only under a descriptor's name. */
function isOpenAs(descriptor: number, alias: string, path: string): boolean {
  if (path === alias || (isDescriptorPath(path) && path.endsWith(`/${descriptor}`))) return true;
  const isSame = (): boolean => {
    const named = statSync(path, { bigint: true });
    const open = fstatSync(descriptor, { bigint: true });
    return !named.isCharacterDevice() && named.ino !== 0n && named.ino === open.ino && named.dev === open.dev;
  };
  return unlessThrown(isSame) === true;
}

/** Returns true for `-`, and for any path of the file or pipe to which standard output leads. */
export const isStandardOutput = (path: string): boolean => path === STANDARD_STREAM || isOpenAs(1, '/dev/stdout', path);

export const isStandardError = (path: string): boolean =>
  path === '/dev/stderr' || (!isStandardOutput(path) && isOpenAs(2, '/dev/stderr', path));

/** Returns true if an output is written in place: standard output, another descriptor, a pipe or a device. */
export function isOutputStream(path: string): boolean {
  return isStandardOutput(path) || isDescriptorPath(path) || isInputStream(path);
}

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
  if (isOutputStream(path)) return undefined;
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) throw new Error('EISDIR');
  return followLinks(path);
}

/**
 * Returns the regular file that a write to `path` creates or replaces, or undefined for a stream. Throws a
 * CliError for a directory, a private key or a genesis.
 */
export function targetOf(path: string): string | undefined {
  const file = writing(path, () => regularFileAt(path));
  const start = file === undefined ? undefined : unlessThrown(() => startOf(file));
  const [what] = IDENTITIES.find(([, pattern]) => pattern.test(start ?? '')) ?? [];
  if (what !== undefined) throw usageError(`${path} is ${what}, which no output replaces: choose another file.`);
  return file;
}
