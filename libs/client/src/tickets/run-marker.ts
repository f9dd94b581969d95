import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { lstat, open, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

/**
 * Shows the other processes of a file store that an effect is running. The Python client uses the same files.
 *
 * On Linux the marker is a listening Unix socket. The kernel answers for it while its process is busy or stopped, refuses once the process is dead, and
 * does both across containers, where process ids mean nothing. Elsewhere, and on file systems without sockets, it is an empty file, and the process id
 * in its name decides.
 */
export interface RunMarker {
  /** The file's name in the store's folder. */
  readonly name: string;
  remove(): Promise<void>;
}

const NAME = /^\.run-([1-9]\d*)-[0-9a-f]{16}$/;

export const hasCode = (thrown: unknown, ...codes: readonly string[]): boolean =>
  codes.includes(String((thrown as { code?: unknown } | null)?.code));

/** A socket's path has at most 107 bytes, so the folder is named by a descriptor. */
const socketPath = (folderDescriptor: number, name: string): string => `/proc/self/fd/${folderDescriptor}/${name}`;

/** Resolves with a function that closes the socket. */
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
  // A failed accept leaves the socket listening, and must not end the process in the middle of its effect.
  server.on('error', () => undefined);
  return async () => {
    await once(server.close(), 'close');
    await directory.close();
  };
}

/** Creates the marker of a run of this process. */
export async function createRunMarker(folder: string): Promise<RunMarker> {
  const name = `.run-${process.pid}-${randomBytes(8).toString('hex')}`;
  const close = process.platform === 'linux' ? await listen(folder, name).catch(() => undefined) : undefined;
  if (close === undefined) await writeFile(join(folder, name), '', { mode: 0o600 });
  return {
    name,
    async remove() {
      await close?.();
      // The run's outcome matters more than a file that is left behind.
      await rm(join(folder, name), { force: true }).catch(() => undefined);
    },
  };
}

/** Only a refusal proves that the listener is gone. A full backlog, for example, does not. */
async function isListening(folder: string, name: string): Promise<boolean> {
  const directory = await open(folder, 'r');
  const socket = connect(socketPath(directory.fd, name));
  try {
    await once(socket, 'connect');
    return true;
  } catch (thrown) {
    return !hasCode(thrown, 'ECONNREFUSED');
  } finally {
    socket.destroy();
    await directory.close();
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (thrown) {
    return !hasCode(thrown, 'ESRCH');
  }
}

/** Whether the run with this marker is still going on. Removes the marker of a dead process. */
export async function isRunning(folder: string, name: string): Promise<boolean> {
  const pid = NAME.exec(name)?.[1];
  if (pid === undefined) return false;
  const marker = await lstat(join(folder, name)).catch((thrown: unknown) => {
    if (!hasCode(thrown, 'ENOENT')) throw thrown;
  });
  if (marker === undefined) return false;
  if (marker.isSocket() ? await isListening(folder, name) : isAlive(Number(pid))) return true;
  await rm(join(folder, name), { force: true });
  return false;
}
