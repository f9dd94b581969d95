import { join } from 'node:path';
import { decodeNumber, encodeNumber } from './counters/kept-number';
import { FailureLatch } from './failure-latch';
import type { FileSystem, StorageFile } from './file-system';
import { readPart } from './segment-files';

const FILE = 'ends';
/** A mark is a u64 and its CRC-32C. */
const MARK_BYTES = 12;

/** A lower bound on how far another file was durable. */
export interface EndMark {
  /** The mark that earlier runs left, or 0 if it is missing or damaged. */
  readonly found: bigint;
  /** Call this only after the data up to `end` is durable. Throws a StorageFailure. */
  set(end: bigint): void;
}

const decodeMark = (bytes: Uint8Array): bigint => (bytes.length === MARK_BYTES ? (decodeNumber(bytes) ?? 0n) : 0n);

/** Returns the mark of the vote log without changing any file. Rejects with a StorageFailure. */
export async function readVotesMark(fileSystem: FileSystem, latch: FailureLatch, folder: string): Promise<bigint> {
  if (!latch.run(folder, 'list', () => fileSystem.list(folder)).includes(FILE)) return 0n;
  return decodeMark(await readPart(fileSystem, join(folder, FILE), 0, MARK_BYTES));
}

/**
 * Records the ends of the vote log and of the gateway's nonces in a separate file, because a file that was truncated
 * or replaced with an older copy is still valid in itself (Spec §6.4).
 *
 * A mark is written after its data is durable, and is not synced. A power loss can therefore make it too low or
 * invalid, but never too high.
 */
export class EndMarks {
  readonly votes: EndMark;
  readonly nonces: EndMark;

  private constructor(
    private readonly path: string,
    private readonly file: StorageFile,
    private readonly latch: FailureLatch,
    stored: Uint8Array,
  ) {
    this.votes = this.markAt(0, stored);
    this.nonces = this.markAt(MARK_BYTES, stored);
  }

  /** Opens the file, or creates it. Rejects with a StorageFailure. */
  static async open(fileSystem: FileSystem, folder: string): Promise<EndMarks> {
    const latch = new FailureLatch();
    const path = join(folder, FILE);
    if (!latch.run(folder, 'list', () => fileSystem.list(folder)).includes(FILE))
      latch.run(path, 'create', () => fileSystem.create(path).close());
    const stored = await readPart(fileSystem, path, 0, 2 * MARK_BYTES);
    const file = latch.run(path, 'open', () => fileSystem.open(path));
    return new EndMarks(path, file, latch, stored);
  }

  close(): void {
    this.file.close();
  }

  private markAt(offset: number, stored: Uint8Array): EndMark {
    return {
      found: decodeMark(stored.subarray(offset, offset + MARK_BYTES)),
      set: (end) => void this.latch.run(this.path, 'write', () => this.file.write(encodeNumber(end), offset)),
    };
  }
}
