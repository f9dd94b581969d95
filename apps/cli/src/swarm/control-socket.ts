import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { systemCode } from '../errors';

/** Sockets have short names: 108 bytes, on some systems 104. */
const PATH_BYTES_MAX = 100;
const SOCKET = 'up.sock';

/** On Windows Node.js listens on named pipes only, which lie outside the file system. All spellings of a folder give the same name. */
function pipeName(folder: string): string {
  const path = existsSync(folder) ? realpathSync.native(folder) : resolve(folder);
  return `\\\\.\\pipe\\concordat-${createHash('sha256').update(path).digest('hex')}`;
}

/** Where the `up` of a state folder listens: in the folder, or under a name derived from it, so that the listener runs this swarm and no other. */
export function controlPath(folder: string): string {
  if (process.platform === 'win32') return pipeName(folder);
  const inside = join(resolve(folder), SOCKET);
  const near = relative('.', inside);
  return near.length < inside.length ? near : inside;
}

const fits = (path: string): boolean => Buffer.byteLength(path) <= PATH_BYTES_MAX;

/** A name of that socket which is short enough, until it is released: by way of a link, where the folder's own is too long. */
function shortPath(folder: string): { readonly path: string; readonly release: () => void } {
  const path = controlPath(folder);
  if (fits(path)) return { path, release: () => undefined };
  const parent = fits(join(tmpdir(), 'concordat-XXXXXX', 'to', SOCKET)) ? tmpdir() : '/tmp';
  const own = mkdtempSync(join(parent, 'concordat-'));
  symlinkSync(resolve(folder), join(own, 'to'));
  return { path: join(own, 'to', SOCKET), release: () => rmSync(own, { recursive: true, force: true }) };
}

/** A server on the socket of a folder, and the name by which it is reached. */
export interface Listening {
  readonly server: Server;
  readonly path: string;
}

/** Rejects with the system's error. */
export function listenIn(folder: string): Promise<Listening> {
  return new Promise((resolved, rejected) => {
    const { path, release } = shortPath(folder);
    const server = createServer().once('close', release);
    server.once('error', (error) => {
      release();
      rejected(error);
    });
    // Whoever can write to it moves members, and learns where the broker is. It is made before listen() returns.
    const before = process.umask(0o177);
    try {
      server.listen(path, () => resolved({ server, path }));
    } finally {
      process.umask(before);
    }
  });
}

/** Rejects with the system's error. */
export async function connectIn(folder: string): Promise<Socket> {
  const { path, release } = shortPath(folder);
  return new Promise<Socket>((resolved, rejected) => {
    const socket = connect(path, () => resolved(socket));
    socket.on('error', rejected);
  }).finally(release);
}

/** Whether a connection failed because nobody listens, and not because the listener is busy or another user's. */
export const isNobodyThere = (thrown: unknown): boolean =>
  ['ENOENT', 'ENOTDIR', 'ENOTSOCK', 'ECONNREFUSED'].includes(systemCode(thrown) ?? '');

/** Whether an `up` runs the folder. The kernel closes the socket with its process, however that ends: a pid could be another's by now. */
export const isUp = (folder: string): Promise<boolean> =>
  connectIn(folder).then(
    (socket) => {
      socket.destroy();
      return true;
    },
    (thrown: unknown) => !isNobodyThere(thrown),
  );
