import {
  closeSync,
  copyFileSync,
  fstatSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { dirname } from 'node:path';

const PART_BYTES = 16 * 1024;
const LOG_BYTES_MAX = 16 * 1024 * 1024;
const SIZE_CHECK_INTERVAL_MS = 10_000;

/** Returns the size of a log file in bytes, or 0 if it does not exist. */
export const logSize = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0;

/** Returns the last `count` lines of a log file after `fromByte`, or no lines if the file is unreadable. */
export function lastLines(file: string, count: number, fromByte = 0): string[] {
  const text = partOf(file, fromByte, 'end').trimEnd();
  return text === '' ? [] : text.split('\n').slice(-count);
}

/** Returns the startup repairs that a process has logged after `fromByte`. */
export function repairsIn(file: string, fromByte: number): string[] {
  const lines = partOf(file, fromByte, 'start').split('\n');
  return lines.filter((line) => line.includes('"repair":')).flatMap(repairIn);
}

function repairIn(line: string): string[] {
  try {
    const { repair } = JSON.parse(line) as { readonly repair?: unknown };
    return typeof repair === 'string' ? [repair] : [];
  } catch {
    // The line was cut off at the end of the part that was read.
    return [];
  }
}

/** Reads the first or last part of a log file after `fromByte`. Returns an empty string if the file is unreadable. */
function partOf(file: string, fromByte: number, which: 'start' | 'end'): string {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, 'r');
    const { size } = fstatSync(descriptor);
    // If the log is shorter than `fromByte`, it was rotated, so read from its start.
    const from = fromByte <= size ? fromByte : 0;
    const part = Buffer.alloc(Math.min(size - from, PART_BYTES));
    readSync(descriptor, part, 0, part.length, which === 'start' ? from : size - part.length);
    return part.toString('utf8');
  } catch {
    return '';
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/**
 * Returns the plain-text error that a process printed when it exited, without the program name. Returns undefined if
 * the last line is a JSON log line.
 */
export function exitMessage(file: string, fromByte = 0): string | undefined {
  const [line = '{'] = lastLines(file, 1, fromByte);
  return line.startsWith('{') ? undefined : line.replace(/^[a-z-]+: /, '');
}

/**
 * Opens a log file for appending, readable only by its owner. A large or unwritable file is first renamed to
 * `<file>.1`, so that a log file never prevents a member from starting.
 */
export function openLog(file: string): number {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const open = (): number => openSync(file, 'a', 0o600);
  try {
    if (logSize(file) > LOG_BYTES_MAX) renameSync(file, `${file}.1`);
  } catch {
    // Windows cannot rename a log that a viewer has open. `limitLogSize` shortens it later.
  }
  try {
    return open();
  } catch {
    renameSync(file, `${file}.1`);
    return open();
  }
}

/**
 * Moves the content of a running process's log to `<file>.1` whenever the log is too large, until the returned function
 * is called. The process keeps its descriptor, so the file is copied and truncated. A line that is written between
 * these two steps is lost.
 */
export function limitLogSize(file: string): () => void {
  const timer = setInterval(() => {
    try {
      if (logSize(file) <= LOG_BYTES_MAX) return;
      copyFileSync(file, `${file}.1`);
      truncateSync(file);
    } catch {
      // A log file must not stop the swarm. The next check tries again.
    }
  }, SIZE_CHECK_INTERVAL_MS).unref();
  return () => clearInterval(timer);
}
