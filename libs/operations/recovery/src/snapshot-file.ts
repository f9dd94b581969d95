import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { must } from '@concordat/client/internal';
import { parseExactly } from '@concordat/client/verify';
import { asciiBytes, unlessThrown, Writer } from '@concordat/protocol';
import {
  headerFields,
  type Snapshot,
  SNAPSHOT_FORMAT,
  type SnapshotTrust,
  SnapshotVerifier,
} from './snapshot-verifier';

const FIRST_LINE = asciiBytes(`${SNAPSHOT_FORMAT}\n`);
/** The maximum size of a record. The largest record is the header, with its epoch chain. */
const RECORD_BYTES_MAX = 256 * 1024 * 1024;

/** The path of a regular file, or the content of a pipe. */
export type SnapshotSource = string | Buffer;

/** Calls `use` with a function that reads the next bytes, and with one that returns whether any are left. */
function reading<T>(source: SnapshotSource, use: (take: (count: number) => Buffer, hasMore: () => boolean) => T): T {
  const from = typeof source === 'string' ? openSync(source, 'r') : source;
  try {
    const size = typeof from === 'number' ? fstatSync(from).size : from.length;
    let at = 0;
    const take = (count: number): Buffer => {
      must(count <= RECORD_BYTES_MAX, `a record has ${count} bytes, but the limit is ${RECORD_BYTES_MAX}`);
      const bytes = Buffer.alloc(Math.min(count, size - at));
      must((typeof from === 'number' ? readSync(from, bytes) : from.copy(bytes, 0, at)) === count, 'it is truncated');
      at += count;
      return bytes;
    };
    return use(take, () => at < size);
  } finally {
    if (typeof from === 'number') closeSync(from);
  }
}

/** Returns true if the source is readable, and starts like a snapshot. Never consumes a pipe. */
export function isSnapshotFile(source: SnapshotSource): boolean {
  try {
    if (typeof source === 'string' && !statSync(source).isFile()) return false;
    return reading(source, (take) => take(FIRST_LINE.length).equals(FIRST_LINE));
  } catch {
    return false;
  }
}

/** Returns the swarm id and the last sequence in a snapshot's header, unverified. Returns undefined if it has none. */
export const peekSnapshot = (file: string): Pick<Snapshot, 'swarmId' | 'sequence'> | undefined =>
  unlessThrown(() =>
    reading(file, (take) => {
      take(FIRST_LINE.length);
      const fields = headerFields(parseExactly(take(take(4).readUInt32BE()).toString()));
      return { swarmId: fields.digest('swarm_id'), sequence: fields.count('sequence') };
    }),
  );

/** Reads and verifies a snapshot file. Throws a CertificateError if it is invalid, or the file system's error. */
export const readSnapshot = (source: SnapshotSource, trust: SnapshotTrust): Snapshot =>
  reading(source, (take, hasMore) => {
    must(take(FIRST_LINE.length).equals(FIRST_LINE), `it does not start with ${SNAPSHOT_FORMAT}`);
    const next = (): Buffer => take(take(4).readUInt32BE());
    const verifier = new SnapshotVerifier(parseExactly(next().toString()), trust);
    while (hasMore()) verifier.add(next());
    return verifier.finish();
  });

/** Returns the bytes of records, which follow the head of a snapshot file. */
export function snapshotRecords(records: readonly Uint8Array[]): Uint8Array {
  const writer = new Writer();
  for (const record of records) writer.long(record);
  return writer.bytes();
}

/** Returns the bytes with which a snapshot file starts. */
export const snapshotHead = (header: object): Uint8Array =>
  Buffer.concat([FIRST_LINE, snapshotRecords([Buffer.from(JSON.stringify(header))])]);
