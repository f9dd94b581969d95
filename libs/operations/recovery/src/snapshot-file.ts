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

/** Calls `use` with a function that reads the file's next bytes, and with one that returns whether any are left. */
function reading<T>(file: string, use: (take: (count: number) => Buffer, hasMore: () => boolean) => T): T {
  const descriptor = openSync(file, 'r');
  try {
    let left = fstatSync(descriptor).size;
    const take = (count: number): Buffer => {
      must(count <= RECORD_BYTES_MAX, `a record has ${count} bytes, but the limit is ${RECORD_BYTES_MAX}`);
      const bytes = Buffer.alloc(Math.min(count, left));
      must(readSync(descriptor, bytes) === count, 'it is truncated');
      left -= count;
      return bytes;
    };
    return use(take, () => left > 0);
  } finally {
    closeSync(descriptor);
  }
}

/** Returns true if the path names a readable regular file that starts like a snapshot. Never consumes a pipe. */
export function isSnapshotFile(file: string): boolean {
  try {
    return statSync(file).isFile() && reading(file, (take) => take(FIRST_LINE.length).equals(FIRST_LINE));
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
export const readSnapshot = (file: string, trust: SnapshotTrust): Snapshot =>
  reading(file, (take, hasMore) => {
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
