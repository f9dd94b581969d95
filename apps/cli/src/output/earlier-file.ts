import { randomBytes } from 'node:crypto';
import {
  closeSync,
  constants,
  copyFileSync,
  linkSync,
  lstatSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { hasSystemCode, isMissing, renameFile, syncFolder, systemCode } from '@concordat/files';
import { unlessThrown } from '@concordat/protocol';

/**
 * Returns true if the file `next` makes the file `earlier` unnecessary. `target` is the name that `next` gets. `earlier`
 * can have any content, so an exception counts as false.
 */
export type Supersedes = (earlier: string, next: string, target: string) => boolean;

/** A complete file, and the name that it is to get. */
export interface Replacement {
  readonly draft: string;
  readonly target: string;
  readonly supersedes: Supersedes | undefined;
  /** False if the content must not enter an existing file, which others may be able to read. */
  readonly mayWriteInPlace: boolean;
  /** Receives the new name of each earlier file that is kept. */
  readonly onKept: (kept: string) => void;
}

const CHUNK_BYTES = 1 << 20;
const KEPT_SUFFIX = /^\.\d{8}T\d{9}Z-[0-9a-f]{8}\.old$/;

/** These errors can mean that a file is writable, although its name cannot change. */
export const isNameFixed = (thrown: unknown): boolean => hasSystemCode(thrown, 'EACCES', 'EPERM', 'EROFS', 'EBUSY');

const uniquePart = (): string => randomBytes(4).toString('hex');

/** The name has the time at which the file was written, so that the copies sort by age. */
const keptName = (target: string, earlier: string): string =>
  `${target}.${statSync(earlier).mtime.toISOString().replace(/[-:.]/g, '')}-${uniquePart()}.old`;

/** Returns the newest of the earlier files that were kept for `target`. */
export function newestKept(target: string): string | undefined {
  const own = basename(target);
  const names = readdirSync(dirname(target)).filter(
    (name) => name.startsWith(own) && KEPT_SUFFIX.test(name.slice(own.length)),
  );
  const newest = names.sort().at(-1);
  return newest === undefined ? undefined : join(dirname(target), newest);
}

function* chunksOf(file: string): Generator<Buffer, undefined> {
  const buffer = Buffer.alloc(CHUNK_BYTES);
  using handle = opened(file, 'r');
  for (let count: number; (count = readSync(handle.descriptor, buffer)) > 0;) yield buffer.subarray(0, count);
}

function opened(file: string, flags: string): Disposable & { readonly descriptor: number } {
  const descriptor = openSync(file, flags);
  return { descriptor, [Symbol.dispose]: () => closeSync(descriptor) };
}

function isEqual(first: string, second: string): boolean {
  if (statSync(first).size !== statSync(second).size) return false;
  using others = chunksOf(second);
  return chunksOf(first).every((chunk) => others.next().value?.equals(chunk));
}

const isUnnecessary = (earlier: string, { draft, target, supersedes }: Replacement): boolean =>
  unlessThrown(
    () => statSync(earlier).size === 0 || isEqual(earlier, draft) || supersedes?.(earlier, draft, target),
  ) === true;

/** Returns the new name of the file at `target`, or undefined if there is none. */
function moveAside(target: string): string | undefined {
  const aside = `${target}.${uniquePart()}.old`;
  try {
    renameFile(target, aside);
    return aside;
  } catch (thrown) {
    if (isMissing(thrown)) return undefined;
    throw thrown;
  }
}

/** Gives `draft` the name `target`, unless that name is taken. Returns a path at which the draft can still be read. */
export function claim(draft: string, target: string): string | undefined {
  try {
    linkSync(draft, target);
    return draft;
  } catch (thrown) {
    if (hasSystemCode(thrown, 'EEXIST') || lstatSync(target, { throwIfNoEntry: false }) !== undefined) return undefined;
    // Some file systems have no hard links, such as FAT on a USB stick.
    renameSync(draft, target);
    return target;
  }
}

function keepOrDelete(earlier: string, replacement: Replacement): void {
  if (isUnnecessary(earlier, replacement)) rmSync(earlier);
  else {
    const kept = keptName(replacement.target, earlier);
    renameFile(earlier, kept);
    replacement.onKept(kept);
  }
}

/**
 * Gives the draft its name. No step overwrites a file: an earlier one is first moved to a name of its own, and examined
 * there. A concurrent run or a crash can therefore leave an unnecessary copy, but cannot lose one.
 */
export function replaceByRename(replacement: Replacement): void {
  const { target, mayWriteInPlace, onKept } = replacement;
  const moved: string[] = [];
  let draft: string | undefined;
  try {
    while ((draft = claim(replacement.draft, target)) === undefined) {
      const earlier = moveAside(target);
      if (earlier !== undefined) moved.push(earlier);
    }
    syncFolder(dirname(target));
  } catch (thrown) {
    for (const earlier of moved) onKept(earlier);
    if (draft !== undefined || !mayWriteInPlace || !isNameFixed(thrown)) throw thrown;
    replaceInPlace(replacement);
    return;
  }
  for (const earlier of moved) keepOrDelete(earlier, { ...replacement, draft });
}

/** Copies the draft into a file that cannot be renamed, such as one that is mounted into a container. */
export function replaceInPlace(replacement: Replacement): void {
  const { draft, target, onKept } = replacement;
  if (!isUnnecessary(target, replacement)) {
    const kept = keptName(target, target);
    try {
      copyFileSync(target, kept, constants.COPYFILE_EXCL);
    } catch (cause) {
      const reason = systemCode(cause) ?? 'an error';
      throw new Error(`${reason} prevents a copy of its other content: move or empty the file`, { cause });
    }
    onKept(kept);
  }
  using handle = opened(target, 'w');
  for (const chunk of chunksOf(draft)) writeFileSync(handle.descriptor, chunk);
}
