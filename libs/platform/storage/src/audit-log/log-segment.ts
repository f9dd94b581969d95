import { type LogChain } from '@concordat/audit-log';
import { utf8Bytes } from '@concordat/protocol';
import type { FileSystem } from '../file-system';
import { type FailureLatch, writeAll } from '../failure-latch';
import { readPart } from '../segment-files';
import type { SegmentName } from '../segment-names';
import { decodeLine, syncedBefore } from './log-line';

const LINE_FEED = 0x0a;
const text = new TextDecoder();

/** The log was altered by tampering or by a disk error, in a way that a power loss cannot explain. */
export class LogDamage extends Error {
  override readonly name = 'LogDamage';

  constructor(
    readonly path: string,
    /** The index of the first altered entry. */
    readonly index: number,
    readonly reason: string,
  ) {
    super(`${path}, entry ${String(index)}: ${reason}`);
  }
}

/** One file of an audit log, with the byte offset of each line. */
export class LogSegment {
  /** The index of the first entry in the file. */
  readonly first: number;

  constructor(
    readonly name: SegmentName,
    /** The byte offset of each line, followed by the end offset. */
    private readonly offsets: number[] = [0],
  ) {
    this.first = name.number - 1;
  }

  /** The index after the file's last entry. */
  get end(): number {
    return this.first + this.offsets.length - 1;
  }

  get bytes(): number {
    return this.offsets.at(-1) ?? 0;
  }

  /** Returns the byte offset of an entry's line. */
  offsetOf(index: number): number {
    return this.offsets[index - this.first] ?? this.bytes;
  }

  /** Records that a line of `length` bytes was appended. */
  add(length: number): void {
    this.offsets.push(this.bytes + length);
  }

  /**
   * Reads the lines of the entries from `from` up to, but excluding, `to`: as many as fit into `bytesMax`, and at least
   * one. Rejects with a StorageFailure.
   */
  async read(fileSystem: FileSystem, from: number, to: number, bytesMax: number): Promise<string[]> {
    const start = this.offsetOf(from);
    let until = Math.min(from + 1, this.end);
    while (until < Math.min(to, this.end) && this.offsetOf(until + 1) - start <= bytesMax) until++;
    const bytes = await readPart(fileSystem, this.name.path, start, this.offsetOf(until) - start);
    return text
      .decode(bytes)
      .split('\n')
      .slice(0, until - from);
  }
}

/** The result of scanning one log file. */
interface ScannedLines {
  readonly segment: LogSegment;
  /** The number of entries that were durable when the file's last valid line was written. */
  readonly synced: number;
  /** The bytes after the last valid line; undefined if there are none. */
  readonly rest: Uint8Array | undefined;
}

/** Appends the valid lines of a file to the chain, stopping at the first invalid line. */
function scanLines(name: SegmentName, bytes: Uint8Array, chain: LogChain, key: Uint8Array): ScannedLines {
  const segment = new LogSegment(name);
  let synced = 0;
  for (let start = 0; start < bytes.length;) {
    const end = bytes.indexOf(LINE_FEED, start);
    const position = { index: chain.size, previous: chain.previous };
    const line = end < 0 ? undefined : decodeLine(key, position, text.decode(bytes.subarray(start, end)));
    if (line === undefined) return { segment, synced, rest: bytes.subarray(start) };
    chain.adopt(line.text);
    segment.add(end + 1 - start);
    synced = line.synced;
    start = end + 1;
  }
  return { segment, synced, rest: undefined };
}

/**
 * Reads a log file and appends its entries to the hash chain. An incomplete write at the end of the last file is the
 * normal result of a power loss, and is truncated. Rejects with a LogDamage for any other alteration, or with a
 * StorageFailure.
 */
export async function loadSegment(
  fileSystem: FileSystem,
  latch: FailureLatch,
  name: SegmentName,
  isLast: boolean,
  { chain, key }: { readonly chain: LogChain; readonly key: Uint8Array },
): Promise<LogSegment> {
  if (name.number - 1 !== chain.size)
    throw new LogDamage(name.path, chain.size, `the file unexpectedly begins with entry ${String(name.number - 1)}`);
  const bytes = await readPart(fileSystem, name.path, 0, Number.MAX_SAFE_INTEGER);
  const { segment, synced, rest } = scanLines(name, bytes, chain, key);
  if (rest !== undefined) {
    const later = text.decode(rest).split('\n');
    const durable = Math.max(synced, ...later.map((line) => syncedBefore(key, line)));
    if (!isLast || durable > chain.size)
      throw new LogDamage(name.path, chain.size, 'the line differs from the line that was written');
  }
  if (isLast) makeDurable(fileSystem, latch, segment, bytes, synced);
  return segment;
}

/**
 * Truncates the file after its last entry, and rewrites the part that may not have reached the disk. After a failed
 * fsync, the page cache can contain data that reads correctly but would be lost in the next power loss.
 */
function makeDurable(
  fileSystem: FileSystem,
  latch: FailureLatch,
  segment: LogSegment,
  bytes: Uint8Array,
  synced: number,
): void {
  const { path } = segment.name;
  const file = latch.run(path, 'open', () => fileSystem.open(path));
  try {
    if (segment.bytes < bytes.length) latch.run(path, 'truncate', () => file.truncate(segment.bytes));
    const from = segment.offsetOf(Math.max(synced, segment.first));
    writeAll(latch, path, file, bytes.subarray(from, segment.bytes), from);
    latch.run(path, 'sync', () => file.dataSyncNow());
  } finally {
    file.close();
  }
}

/** Encodes a line as UTF-8. */
export const lineBytes = (line: string): Uint8Array => utf8Bytes(line);
