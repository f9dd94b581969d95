import { accessSync, constants, existsSync, lstatSync, mkdirSync, realpathSync, type Stats, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { normalizeText } from '@concordat/protocol';
import { homeFolder } from './user-folders';

type Env = Readonly<NodeJS.ProcessEnv>;

const GROUP_WRITES = 0o020;
const OTHERS_WRITE = 0o002;
const STICKY = 0o1000;
/** The current user id. Undefined on systems without Unix file permissions. */
const USER = process.getuid?.();

/**
 * Returns the possible cache directories in order of preference. The last is for users without a writable home
 * directory.
 */
function candidates(env: Env): string[] {
  const named = (name: string): string => normalizeText(env[name] ?? '');
  return [
    join(named('XDG_CACHE_HOME'), 'concordat'),
    join(homeFolder(env) ?? '', '.cache', 'concordat'),
    join(named('TMPDIR') || tmpdir(), `concordat-${USER ?? 'cache'}`),
  ].filter((folder) => isAbsolute(folder));
}

/**
 * Returns true if no other user can replace this user's files in `folder`. The path must not contain symbolic links.
 */
function isSafeParent(folder: string): boolean {
  if (USER === undefined) return true;
  const { uid, gid, mode } = statSync(folder);
  // Many systems give each user a private group whose id equals the user id. Write permission for that group is safe,
  // because the group has no other members.
  const strangers = gid === USER && USER !== 0 ? OTHERS_WRITE : OTHERS_WRITE | GROUP_WRITES;
  // Trust the owner of `/` like root, because root has a different id inside a user namespace.
  const isSafe = [USER, 0, statSync('/').uid].includes(uid) && ((mode & strangers) === 0 || (mode & STICKY) !== 0);
  return isSafe && (dirname(folder) === folder || isSafeParent(dirname(folder)));
}

/** Returns true if this user owns a file or directory, and no other user can write to it. */
export const isOwnerWritableOnly = ({ uid, mode }: Stats): boolean =>
  USER === undefined || (uid === USER && (mode & (GROUP_WRITES | OTHERS_WRITE)) === 0);

/**
 * Returns the directory's real path if no other user can write to it, and undefined otherwise. This matters because
 * programs in the cache are executed, and its epoch records are trusted.
 */
function privatePath(folder: string): string | undefined {
  try {
    const real = realpathSync(folder);
    if (USER === undefined) return real;
    const stats = statSync(real);
    const isOwn = stats.isDirectory() && isOwnerWritableOnly(stats) && lstatSync(folder).uid === USER;
    return isOwn && isSafeParent(dirname(real)) ? real : undefined;
  } catch {
    return undefined;
  }
}

const nearestExisting = (path: string): string =>
  existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));

function made(folder: string): string | undefined {
  try {
    // Under sudo, HOME may belong to another user. Do not create the cache there, because that user could not use a
    // directory that root owns.
    if (!isSafeParent(realpathSync(nearestExisting(folder)))) return undefined;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    accessSync(folder, constants.W_OK);
    return privatePath(folder);
  } catch {
    return undefined;
  }
}

/** Returns this user's existing cache directories, the preferred one first. */
export const userCaches = (env: Env): string[] => candidates(env).flatMap((folder) => privatePath(folder) ?? []);

/**
 * Returns a private cache directory to write to, and creates it if necessary. Returns undefined if there is no safe
 * location.
 */
export function writableUserCache(env: Env): string | undefined {
  for (const candidate of candidates(env)) {
    const folder = made(candidate);
    if (folder !== undefined) return folder;
  }
  return undefined;
}
