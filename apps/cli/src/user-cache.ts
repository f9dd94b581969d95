import { accessSync, constants, existsSync, lstatSync, mkdirSync, realpathSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { meantText } from '@concordat/service/given';
import { type Surroundings } from './output';

type Env = Surroundings['env'];

const GROUP_WRITES = 0o020;
const OTHERS_WRITE = 0o002;
const STICKY = 0o1000;
/** Undefined on a system without owners and modes. */
const USER = process.getuid?.();

/** The last is for a user without a home to write to. */
function candidates(env: Env): string[] {
  const named = (name: string): string => meantText(env[name] ?? '');
  return [
    join(named('XDG_CACHE_HOME'), 'concordat'),
    join(named('HOME'), '.cache', 'concordat'),
    join(named('TMPDIR') || tmpdir(), `concordat-${USER ?? 'cache'}`),
  ].filter((folder) => isAbsolute(folder));
}

/** Whether no other user can replace what this one keeps in a folder, which is named without links. */
function isSafeParent(folder: string): boolean {
  if (USER === undefined) return true;
  const { uid, gid, mode } = statSync(folder);
  // Many systems give each user a group of their own, with the user's number, and let it write.
  const strangers = gid === USER && USER !== 0 ? OTHERS_WRITE : OTHERS_WRITE | GROUP_WRITES;
  // In a user namespace root has another number.
  const isSafe = [USER, 0, statSync('/').uid].includes(uid) && ((mode & strangers) === 0 || (mode & STICKY) !== 0);
  return isSafe && (dirname(folder) === folder || isSafeParent(dirname(folder)));
}

/** The folder's real path, where nobody else can have put anything into it: programs in it are run. */
function privatePath(folder: string): string | undefined {
  try {
    const real = realpathSync(folder);
    if (USER === undefined) return real;
    const stats = statSync(real);
    const isOwn = stats.isDirectory() && stats.uid === USER && lstatSync(folder).uid === USER;
    const isClosed = (stats.mode & (GROUP_WRITES | OTHERS_WRITE)) === 0;
    return isOwn && isClosed && isSafeParent(dirname(real)) ? real : undefined;
  } catch {
    return undefined;
  }
}

const nearestExisting = (path: string): string =>
  existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));

function made(folder: string): string | undefined {
  try {
    // Under sudo HOME can be another user's, who could not use what root makes there.
    if (!isSafeParent(realpathSync(nearestExisting(folder)))) return undefined;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    accessSync(folder, constants.W_OK);
    return privatePath(folder);
  } catch {
    return undefined;
  }
}

/** This user's cache folders that exist, the preferred one first. */
export const userCaches = (env: Env): string[] => candidates(env).flatMap((folder) => privatePath(folder) ?? []);

/** The one to write to, made if need be; undefined where this user has no place of their own. */
export function writableUserCache(env: Env): string | undefined {
  for (const candidate of candidates(env)) {
    const folder = made(candidate);
    if (folder !== undefined) return folder;
  }
  return undefined;
}
