import { realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { unlessThrown } from '@concordat/protocol';

/** Returns the absolute path, with the symbolic links resolved in the part of it that exists. */
export function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    const absolute = resolve(path);
    const parent = dirname(absolute);
    return parent === absolute ? absolute : join(realPath(parent), basename(absolute));
  }
}

/** Returns undefined if the file is not accessible, or if its file system has no inode numbers. */
function fileId(path: string): string | undefined {
  return unlessThrown(() => {
    const { dev, ino } = statSync(path, { bigint: true });
    return ino === 0n ? undefined : `${dev}/${ino}`;
  });
}

/** By default, Windows and macOS ignore case, and macOS also ignores how an accent is encoded. */
const spelling = (path: string): string =>
  ['win32', 'darwin'].includes(process.platform) ? realPath(path).normalize().toLowerCase() : realPath(path);

/**
 * Returns true if both paths name one file or directory. The file system decides where it can, because each volume has
 * its own rule for case, and a directory may also have a short name or a second mount point.
 */
export function isSamePath(first: string, second: string): boolean {
  const firstId = fileId(first);
  const secondId = fileId(second);
  return firstId !== undefined && secondId !== undefined ? firstId === secondId : spelling(first) === spelling(second);
}

/** Returns true if `path` is `folder` or is below it. Neither needs to exist. */
export function isWithin(path: string, folder: string): boolean {
  const real = realPath(path);
  return isSamePath(real, folder) || (dirname(real) !== real && isWithin(dirname(real), folder));
}
