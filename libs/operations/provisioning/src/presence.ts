import { randomBytes, randomInt } from 'node:crypto';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { controlPath, isUp, listenIn } from '@concordat/local-swarm';
import { CliError, EXIT, messageOf, systemCode, usageError } from '@concordat/tooling';
import { type Files } from './files';

const LOCK_TIMEOUT_MS = 120_000;

/** A socket that shows that a process is alive. Unlike a lock file, it stops responding when the process is killed. */
interface Presence {
  readonly path: string;
  readonly end: () => void;
}

/** Creates this process's presence in `dir`. Returns undefined if another process removed it before it was complete. */
export async function announce(files: Files, dir: string): Promise<Presence | undefined> {
  const path = join(dir, `${process.pid}-${randomBytes(4).toString('hex')}`);
  const remove = (): void => rmSync(path, { recursive: true, force: true });
  files.folder(path);
  try {
    const { server } = await listenIn(path);
    server.unref().on('connection', (socket) => socket.destroy());
    files.adopt(controlPath(path));
    const end = (): void => {
      server.close();
      remove();
    };
    return { path, end };
  } catch (thrown) {
    if (!existsSync(path)) return undefined;
    remove();
    const reason = systemCode(thrown) ?? messageOf(thrown);
    throw usageError(`a socket cannot be created in ${dir} (${reason}): use a local file system.`, { cause: thrown });
  }
}

/** Returns the presences in `dir` whose processes are alive, and removes the others. */
export async function presentIn(dir: string): Promise<string[]> {
  const alive: string[] = [];
  for (const path of existsSync(dir) ? readdirSync(dir).map((name) => join(dir, name)) : []) {
    if (await isUp(path)) alive.push(path);
    else rmSync(path, { recursive: true, force: true, maxRetries: 2 });
  }
  return alive;
}

/**
 * Runs `work` while no other command changes `dir`. Rejects with a CliError if the directory stays locked.
 *
 * A process announces itself before it looks for others, so of two processes at least one sees the other and retries.
 * A presence that is not yet listening can be mistaken for a dead one and be removed. The remover is present until
 * then, so a process that finds no other one and afterwards still finds itself holds the lock.
 */
export async function withLock<T>(
  files: Files,
  dir: string,
  work: () => T | Promise<T>,
  timeoutMs = LOCK_TIMEOUT_MS,
): Promise<T> {
  const locks = join(dir, '.lock');
  const deadline = performance.now() + timeoutMs;
  for (let attempt = 1; ; attempt++) {
    const own = await announce(files, locks);
    if (own === undefined) continue;
    try {
      const other = (await presentIn(locks)).find((path) => path !== own.path);
      if (other === undefined && (await isUp(own.path))) return await work();
      if (other !== undefined && performance.now() > deadline)
        throw new CliError(
          EXIT.no,
          'BUSY',
          `nothing was changed, because another command still holds ${other} after ${timeoutMs / 1_000} s: try again later, or delete that directory if the process with that number has ended.`,
        );
    } finally {
      own.end();
    }
    await pause(randomInt(10, Math.min(50 * attempt, 1_000)));
  }
}
