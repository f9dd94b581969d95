import { createHmac } from 'node:crypto';
import type { LogChain } from '@concordat/audit-log';
import { equalBytes } from '@concordat/protocol';
import { segmentName } from '../segment-names';
import type { LogFolder } from './log-folder';

/** The start of the names of the files with leaf hashes. */
export const LEAVES = 'hashes';
const LEAF_BYTES = 32;
const MAC_BYTES = 16;
const RECORD_BYTES = LEAF_BYTES + MAC_BYTES;

/** The leaf hashes that a file contained when it was read. */
export interface StoredLeaves {
  /** The index after the last entry that is known to have been durable. */
  readonly end: number;
  /** Returns an entry's hex leaf hash, or undefined if its record is missing or damaged. */
  at(index: number): string | undefined;
}

/**
 * A second copy of the leaf hashes of one log file, each with a MAC. With it, the Merkle tree survives the loss of any
 * entries. A record is written after its entry is durable, so it also distinguishes a damaged last line from a torn
 * write. Appends are not synced, because a start restores the records of intact entries.
 */
export class LeafFile {
  readonly path: string;

  constructor(
    private readonly folder: LogFolder,
    private readonly first: number,
  ) {
    this.path = segmentName(folder.path, LEAVES, first + 1).path;
  }

  /** Rejects with a StorageFailure. */
  async read(): Promise<StoredLeaves> {
    const bytes = await this.folder.read(this.path);
    const at = (index: number): string | undefined => {
      const record = bytes.subarray(this.offsetOf(index), this.offsetOf(index + 1));
      const leaf = record.subarray(0, LEAF_BYTES);
      return record.equals(this.recordOf(index, leaf)) ? leaf.toHex() : undefined;
    };
    let end = this.first + Math.floor(bytes.length / RECORD_BYTES);
    while (end > this.first && at(end - 1) === undefined) end--;
    return { end, at };
  }

  /** Returns a function that gives an entry's hex hash without checking its MAC. Rejects with a StorageFailure. */
  async readUnverified(): Promise<StoredLeaves['at']> {
    const bytes = await this.folder.read(this.path);
    return (index) =>
      this.offsetOf(index + 1) > bytes.length
        ? undefined
        : bytes.subarray(this.offsetOf(index), this.offsetOf(index) + LEAF_BYTES).toHex();
  }

  /** Stores the hashes of the durable entries from `from` up to, but excluding, `to`. Throws a StorageFailure. */
  write({ tree }: LogChain, from: number, to: number): void {
    const records = Array.from({ length: to - from }, (_, at) => this.recordOf(from + at, tree.leaf(from + at)));
    this.folder.write(this.path, Buffer.concat(records), this.offsetOf(from), false);
  }

  /** Makes the hashes before `end` durable, and removes later ones. Throws a StorageFailure. */
  finish(end: number): void {
    this.folder.write(this.path, new Uint8Array(0), this.offsetOf(end), true);
  }

  /** Rewrites the hashes before `end` from the first wrong one on. Rejects with a StorageFailure. */
  async restore(chain: LogChain, end: number): Promise<void> {
    const bytes = await this.folder.read(this.path);
    // The file was pruned while it was being read.
    if (this.first < chain.tree.base.size) return;
    const isStored = (index: number): boolean =>
      this.offsetOf(index + 1) <= bytes.length &&
      equalBytes(bytes.subarray(this.offsetOf(index), this.offsetOf(index) + LEAF_BYTES), chain.tree.leaf(index));
    let from = this.first;
    while (from < end && isStored(from)) from++;
    if (from < end) this.write(chain, from, end);
  }

  private offsetOf(index: number): number {
    return (index - this.first) * RECORD_BYTES;
  }

  private recordOf(index: number, leaf: Uint8Array): Buffer {
    const mac = createHmac('sha256', this.folder.key)
      .update(`concordat/1 log-leaf\n${String(index)}\n`)
      .update(leaf);
    return Buffer.concat([leaf, mac.digest().subarray(0, MAC_BYTES)]);
  }
}
