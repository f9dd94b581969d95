import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { lstat, open, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { hasSystemCode } from '@concordat/files';

/**
 * Marks an effect as running, for the other processes of a file store. The Python client uses the same files.
 *
 * On Linux the marker is a listening Unix socket. The kernel accepts connections while the process is busy or stopped,
 * and refuses them once it is dead. This also works across containers, where process ids are meaningless. On other
 * systems, and on file systems without sockets, the marker is an empty file whose name contains the process id.
 */
export interface RunMarker {
  /** The marker's file name in the store's directory. */
  readonly name: string;
  remove(): Promise<void>;
}

const NAME = /^\.run-([1-9]\d*)-[0-9a-f]{16}$/;

/** Returns a short path to the socket through a directory descriptor, because socket paths are limited to 107 bytes. */
const socketPath = (folderDescriptor: number, name: string): string => `/proc/self/fd/${folderDescriptor}/${name}`;

/** Listens on the marker's socket, and resolves with a function that closes it. */
async function listen(folder: string, name: string): Promise<() => Promise<void>> {
  const directory = await open(folder, 'r');
  const server = createServer((socket) => socket.destroy()).unref();
  try {
    // Without `exclusive`, a cluster's primary process would own the socket.
    await once(server.listen({ path: socketPath(directory.fd, name), exclusive: true }), 'listening');
  } catch (thrown) {
    await directory.close();
    throw thrown;
  }
  // Ignore a failed accept: the socket keeps listening, and the process must not exit while a ticket's action runs.
  server.on('error', () => undefined);
  return async () => {
    await once(server.close(), 'close');
    await directory.close();
  };
}

/** Creates a run marker for this process. */
export async function createRunMarker(folder: string): Promise<RunMarker> {
  const name = `.run-${process.pid}-${randomBytes(8).toString('hex')}`;
  const close = process.platform === 'linux' ? await listen(folder, name).catch(() => undefined) : undefined;
  if (close === undefined) await writeFile(join(folder, name), '', { mode: 0o600 });
  return {
    name,
    async remove() {
      await close?.();
      // Ignore errors, so that a failure to delete the marker does not prevent the effect's outcome from being
      // reported.
      await rm(join(folder, name), { force: true }).catch(() => undefined);
    },
  };
}

/**
 * Resolves with false only if the connection is refused. Other errors, such as a full backlog, do not prove that the
 * listener is gone.
 */
async function isListening(folder: string, name: string): Promise<boolean> {
  const directory = await open(folder, 'r');
  const socket = connect(socketPath(directory.fd, name));
  try {
    await once(socket, 'connect');
    return true;
  } catch (thrown) {
    return !hasSystemCode(thrown, 'ECONNREFUSED');
  } finally {
    socket.destroy();
    await directory.close();
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (thrown) {
    return !hasSystemCode(thrown, 'ESRCH');
  }
}

/** Returns whether the run with this marker is still in progress. Removes the marker of a dead process. */
export async function isRunning(folder: string, name: string): Promise<boolean> {
  const pid = NAME.exec(name)?.[1];
  if (pid === undefined) return false;
  const marker = await lstat(join(folder, name)).catch((thrown: unknown) => {
    if (!hasSystemCode(thrown, 'ENOENT')) throw thrown;
  });
  if (marker === undefined) return false;
  if (marker.isSocket() ? await isListening(folder, name) : isAlive(Number(pid))) return true;
  await rm(join(folder, name), { force: true });
  return false;
}
