import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { hasSystemCode } from '@concordat/files';
import { unlessThrown } from '@concordat/protocol';

/** The file name that selects standard input or standard output (Spec §20.13). */
export const STANDARD_STREAM = '-';

const CHUNK_BYTES = 64 * 1024;
const RETRY_MS = 5;

/** Linux cannot open these paths if the descriptor is a socket, as it is in a child of Node.js. */
export const isStandardInput = (file: string): boolean =>
  [STANDARD_STREAM, '/dev/stdin', '/dev/fd/0', '/proc/self/fd/0'].includes(file);

/** Returns true for standard input, a pipe or a device, which can be read only once. */
export function isInputStream(file: string): boolean {
  if (isStandardInput(file)) return true;
  const stats = unlessThrown(() => statSync(file));
  return stats !== undefined && !stats.isFile() && !stats.isDirectory();
}

function readSome(descriptor: number, buffer: Buffer, offset: number): number {
  for (;;) {
    try {
      return readSync(descriptor, buffer, offset, buffer.length - offset, null);
    } catch (thrown) {
      // Windows reports the end of a pipe as an error.
      if (hasSystemCode(thrown, 'EOF')) return 0;
      // Any process that shares standard input can make it non-blocking.
      if (!hasSystemCode(thrown, 'EAGAIN')) throw thrown;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
  }
}

/**
 * Yields the content of a file, a pipe or standard input. Only the last chunk is shorter than the others, and it may be
 * empty. Throws the file system's error.
 */
export function* inputChunks(file: string): Generator<{ readonly bytes: Buffer; readonly isLast: boolean }> {
  const descriptor = isStandardInput(file) ? 0 : openSync(file, 'r');
  try {
    for (let isLast = false; !isLast;) {
      const buffer = Buffer.alloc(CHUNK_BYTES);
      let length = 0;
      for (let count = -1; count !== 0 && length < buffer.length; length += count)
        count = readSome(descriptor, buffer, length);
      isLast = length < buffer.length;
      yield { bytes: buffer.subarray(0, length), isLast };
    }
  } finally {
    if (descriptor !== 0) closeSync(descriptor);
  }
}

/** The content of the streams that this process has read. Several steps of a command may read the same argument. */
const streams = new Map<string, Buffer>();

/**
 * Returns the content of a file, a pipe or standard input, or undefined if it has more than `bytesMax` bytes. Throws the
 * file system's error.
 */
export function inputBytes(file: string, bytesMax: number): Buffer | undefined {
  const known = streams.get(file);
  if (known !== undefined) return known.length > bytesMax ? undefined : known;
  const chunks: Buffer[] = [];
  let length = 0;
  for (const { bytes } of inputChunks(file)) {
    length += bytes.length;
    if (length > bytesMax) return undefined;
    chunks.push(bytes);
  }
  const content = Buffer.concat(chunks);
  if (isInputStream(file)) streams.set(file, content);
  return content;
}
