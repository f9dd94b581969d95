import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { crc32c } from '@concordat/records';
import { asFailure } from './errors';

/**
 * A LevelDB log file consists of blocks of this size. Space at the end of a block that is too small for a header is
 * unused.
 */
const LOG_BLOCK_BYTES = 32_768;
const LOG_HEADER_BYTES = 7;
const FRAGMENTS = { full: 1, first: 2, middle: 3, last: 4 } as const;
/** The size of the trailer after each table block: the compression type and the checksum. */
export const TRAILER_BYTES = 5;
export const FOOTER_BYTES = 48;
/** The tags of the manifest fields that need special handling: those that are not plain numbers, and the log number. */
const TAGS = { comparator: 1, log: 2, compaction: 5, oldTable: 6, newTable: 7 } as const;
const TABLE_MAGIC = '57fb808b247547db';

export const u32 = (bytes: Uint8Array, at: number): number =>
  ((bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24)) >>> 0;

/**
 * Masks a checksum as LevelDB does. LevelDB rotates and offsets checksums, because the data may itself contain
 * checksums.
 */
const masked = (crc: number): number => (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;

/** The result of scanning a LevelDB log file. */
interface LogScan {
  readonly records: readonly Uint8Array[];
  /**
   * `torn`: no valid record follows the first invalid one, as after a crash. `damaged`: a valid record follows an
   * invalid one.
   */
  readonly verdict: 'whole' | 'torn' | 'damaged';
}

/** Returns the fragment at an offset, or undefined if it is invalid. */
function fragmentAt(bytes: Uint8Array, at: number): { readonly type: number; readonly data: Uint8Array } | undefined {
  const type = bytes[at + 6] ?? 0;
  const end = at + LOG_HEADER_BYTES + ((bytes[at + 4] ?? 0) | ((bytes[at + 5] ?? 0) << 8));
  if (type < FRAGMENTS.full || type > FRAGMENTS.last) return undefined;
  if (end > bytes.length || end > at - (at % LOG_BLOCK_BYTES) + LOG_BLOCK_BYTES) return undefined;
  if (u32(bytes, at) !== masked(crc32c(bytes, at + 6, end))) return undefined;
  return { type, data: bytes.subarray(at + LOG_HEADER_BYTES, end) };
}

/**
 * Reads the records of a log file up to the first invalid fragment. Then looks for valid fragments in later blocks,
 * where LevelDB itself would resume.
 */
function scanLog(bytes: Uint8Array): LogScan {
  const records: Uint8Array[] = [];
  let parts: Uint8Array[] = [];
  for (let at = 0; at < bytes.length;) {
    const left = LOG_BLOCK_BYTES - (at % LOG_BLOCK_BYTES);
    if (left < LOG_HEADER_BYTES) {
      at += left;
      continue;
    }
    const fragment = fragmentAt(bytes, at);
    if (fragment === undefined) {
      for (let next = at + left; next < bytes.length; next += LOG_BLOCK_BYTES)
        if (fragmentAt(bytes, next) !== undefined) return { records, verdict: 'damaged' };
      return { records, verdict: 'torn' };
    }
    const { type, data } = fragment;
    parts = type === FRAGMENTS.full || type === FRAGMENTS.first ? [data] : [...parts, data];
    if (type === FRAGMENTS.full || type === FRAGMENTS.last) records.push(Buffer.concat(parts.splice(0)));
    at += LOG_HEADER_BYTES + data.length;
  }
  return { records, verdict: parts.length === 0 ? 'whole' : 'torn' };
}

/** Reads LevelDB's varints and length-prefixed strings. */
export class VariableReader {
  private at = 0;

  constructor(private readonly bytes: Uint8Array) {}

  get isOver(): boolean {
    return this.at >= this.bytes.length;
  }

  number(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.bytes[this.at++] ?? 0;
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
  }

  skip(): void {
    this.take(this.number());
  }

  take(length: number): Uint8Array {
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }
}

/** The files that a manifest lists. */
interface Inventory {
  /** The size of each table, by file number. */
  readonly tables: ReadonlyMap<number, number>;
  /** The number of the oldest log whose records are not yet in a table; 0 before the first log. */
  readonly firstLog: number;
}

/** Replays a manifest's records, each of which is an edit made of tagged fields. */
function inventoryIn(records: readonly Uint8Array[]): Inventory {
  const tables = new Map<number, number>();
  let firstLog = 0;
  for (const record of records) {
    const reader = new VariableReader(record);
    while (!reader.isOver) {
      const tag = reader.number();
      if (tag === TAGS.comparator) {
        reader.skip();
        continue;
      }
      // Depending on the tag, this is a log number, a counter, or the level of the fields that follow.
      const first = reader.number();
      if (tag === TAGS.log) firstLog = first;
      if (tag === TAGS.compaction) reader.skip();
      if (tag === TAGS.oldTable) tables.delete(reader.number());
      if (tag === TAGS.newTable) {
        tables.set(reader.number(), reader.number());
        reader.skip();
        reader.skip();
      }
    }
  }
  return { tables, firstLog };
}

/**
 * Returns true if a LevelDB table file is intact: all blocks have valid checksums, and the footer points to the last
 * two blocks. This function does not read the block boundaries from the table's index, which may be compressed.
 * Instead, it finds the end of each block by searching for the checksum of the preceding bytes.
 */
function isTableIntact(bytes: Uint8Array): boolean {
  const end = bytes.length - FOOTER_BYTES;
  if (end < 0 || Buffer.from(bytes.subarray(-8)).toString('hex') !== TABLE_MAGIC) return false;
  const blocks: [offset: number, length: number][] = [];
  for (let start = 0; start < end;) {
    const trailer = findTrailer(bytes, start, end);
    if (trailer === undefined) return false;
    blocks.push([start, trailer - start]);
    start = trailer + TRAILER_BYTES;
  }
  const footer = new VariableReader(bytes.subarray(end));
  return blocks.slice(-2).every(([offset, length]) => footer.number() === offset && footer.number() === length);
}

/** Returns the end of the block that begins at `start`, or undefined if its checksum is not found before `end`. */
export function findTrailer(bytes: Uint8Array, start: number, end: number): number | undefined {
  let [crc, summed] = [0, start];
  for (let at = start; at <= end - TRAILER_BYTES; at++) {
    // A trailer starts with the compression type: 0 for none, 1 for Snappy.
    if ((bytes[at] ?? 2) > 1) continue;
    crc = crc32c(bytes, summed, at + 1, crc);
    summed = at + 1;
    if (u32(bytes, summed) === masked(crc)) return at;
  }
  return undefined;
}

const nameOf = (number: number, ending: string): string => `${String(number).padStart(6, '0')}.${ending}`;
const INTACT: LevelFiles = { damage: undefined, isTorn: false };
const damaged = (damage: string): LevelFiles => ({ damage, isTorn: true });
/** Returns true if the error means that the file does not exist or has been replaced by a directory. */
const isMissing = (error: unknown): boolean =>
  ['ENOENT', 'EISDIR'].includes((error as NodeJS.ErrnoException).code ?? '');

/** The result of inspecting the files of a LevelDB. */
export interface LevelFiles {
  /** A human-readable description of the damage; undefined if there is none. */
  readonly damage: string | undefined;
  /**
   * True if the newest records may be lost. A crash can lose records that were not synced, and a flipped bit can lose
   * any record.
   */
  readonly isTorn: boolean;
}

/**
 * Verifies the files of a LevelDB that is not open. LevelDB itself silently drops log records with an invalid checksum,
 * and reads tables without verifying their checksums. Rejects with a StorageFailure.
 */
export async function inspectLevel(location: string): Promise<LevelFiles> {
  let names: string[] | undefined;
  try {
    names = await readdir(location);
    return await inspect(location, names);
  } catch (error) {
    if (!isMissing(error)) throw asFailure(location, 'read', error);
    if (names === undefined) return INTACT;
    const { path, code } = error as NodeJS.ErrnoException;
    return damaged(code === 'EISDIR' ? 'one of its files is a directory' : `${basename(path ?? location)} is missing`);
  }
}

async function inspect(location: string, names: readonly string[]): Promise<LevelFiles> {
  const read = (name: string): Promise<Uint8Array> => readFile(join(location, name));
  if (!names.some((name) => /^([0-9]+\.(log|ldb|sst)|MANIFEST-[0-9]+)$/.test(name))) return INTACT;
  const current = /^(MANIFEST-[0-9]+)\n$/.exec(Buffer.from(await read('CURRENT')).toString('latin1'))?.[1];
  if (current === undefined) return damaged('CURRENT is damaged');
  const manifest = scanLog(await read(current));
  if (manifest.verdict !== 'whole' || manifest.records.length === 0) return damaged(`${current} is damaged`);
  const { tables, firstLog } = inventoryIn(manifest.records);
  for (const [number, size] of tables) {
    const name = [nameOf(number, 'sst')].find((old) => names.includes(old)) ?? nameOf(number, 'ldb');
    const table = await read(name);
    if (table.length !== size || !isTableIntact(table)) return damaged(`${name} is damaged`);
  }
  // Ignore older logs, because their records are already in tables.
  const logs = names
    .filter((name) => name.endsWith('.log'))
    .map((name) => Number.parseInt(name, 10))
    .filter((number) => number >= firstLog)
    .sort((a, b) => a - b);
  if (firstLog > 0 && logs[0] !== firstLog) return damaged(`${nameOf(firstLog, 'log')} is missing`);
  for (const number of logs) {
    const { verdict, records } = scanLog(await read(nameOf(number, 'log')));
    const isNewest = number === logs.at(-1);
    if (isNewest && verdict !== 'damaged') return { damage: undefined, isTorn: verdict === 'torn' };
    // A crash can only damage the end of the newest log. At this point, either this log is not the newest, or valid
    // records follow the damage. An incomplete or empty log therefore means corruption.
    if (verdict !== 'whole' || records.length === 0) return damaged(`${nameOf(number, 'log')} is damaged`);
  }
  return INTACT;
}
