import type { DamagedRange, LogChain } from '@concordat/audit-log';
import { equalBytes, leafHash, utf8Bytes } from '@concordat/protocol';
import { segmentName } from '../segment-names';
import { LeafFile } from './leaf-file';
import type { LogFolder } from './log-folder';
import { encodeLine, type FoundLine, previousIn, textsIn, timeOf, validLines } from './log-line';

/** The start of the names of the files with entries. */
export const ENTRIES = 'entries';

/** The log is damaged so badly that its Merkle tree cannot be computed. */
export class LogDamage extends Error {
  override readonly name = 'LogDamage';

  constructor(
    readonly path: string,
    /** The index of the first entry whose hash is lost. */
    readonly index: number,
    readonly reason: string,
  ) {
    super(`${path}, entry ${String(index)}: ${reason}`);
  }
}

/** A damaged range of one file. It lacks a time if the file has no intact entry on that side. */
export type SegmentDamage = Omit<DamagedRange, 'accepted'>;

/** Returns the valid lines of the entries from `first` up to `end`, by index. A line that is out of order is ignored. */
export function linesOf(folder: LogFolder, bytes: Buffer, first: number, end: number): Map<number, FoundLine> {
  const lines = new Map<number, FoundLine>();
  let next = first;
  for (const line of validLines(folder.key, bytes)) {
    if (line.index < next || line.index >= end) continue;
    lines.set(line.index, line);
    next = line.index + 1;
  }
  return lines;
}

/** One file of an audit log, with the byte offset of each line. Its asynchronous methods reject with a StorageFailure. */
export class LogSegment {
  readonly path: string;
  readonly leaves: LeafFile;
  /** The damaged entries, in ascending order. */
  damage: SegmentDamage[] = [];
  /** The times of the first and the last intact entry. */
  firstAt: number | undefined;
  lastAt: number | undefined;
  /** True if the file differs from what the logger wrote, which therefore appends nothing to it. */
  isSealed = false;
  /** The byte offset of each entry, followed by the end offset. */
  private offsets = [0];
  /** The hash of the file at its last inspection, which saves verifying each line again. */
  private inspected: string | undefined;

  constructor(
    private readonly folder: LogFolder,
    private readonly chain: LogChain,
    /** The index of the first entry in the file. */
    readonly first: number,
  ) {
    this.path = segmentName(folder.path, ENTRIES, first + 1).path;
    this.leaves = new LeafFile(folder, first);
  }

  /** The index after the file's last entry. */
  get end(): number {
    return this.first + this.offsets.length - 1;
  }

  get bytes(): number {
    return this.offsets.at(-1) ?? 0;
  }

  private get isPruned(): boolean {
    return this.first < this.chain.tree.base.size;
  }

  /** Returns the byte offset of an entry's line. */
  offsetOf(index: number): number {
    return this.offsets[index - this.first] ?? this.bytes;
  }

  /** Records the next entry, which takes `length` bytes. `text` is undefined if the entry is damaged. */
  add(length: number, text: string | undefined): void {
    const { end: index, lastAt } = this;
    const last = this.damage.at(-1);
    const open = last?.through === index - 1 ? this.damage.pop() : undefined;
    this.offsets.push(this.bytes + length);
    this.inspected = undefined;
    if (text === undefined) {
      this.damage.push({ from: index, ...(lastAt !== undefined && { since: lastAt }), ...open, through: index });
      return;
    }
    this.lastAt = timeOf(text);
    this.firstAt ??= this.lastAt;
    if (open !== undefined) this.damage.push({ ...open, until: this.lastAt });
  }

  /**
   * Takes the content of a file of `size` bytes with the entries before `end`. An entry is damaged if it has no line,
   * or if other bytes follow its line that belong to no damaged entry.
   */
  layOut(lines: ReadonlyMap<number, FoundLine>, end: number, size: number): void {
    this.offsets = [0];
    this.damage = [];
    this.firstAt = undefined;
    this.lastAt = undefined;
    for (let index = this.first; index < end; index++) {
      const line = lines.get(index);
      const next = index === end - 1 ? size : (lines.get(index + 1)?.start ?? line?.end ?? this.bytes);
      const isIntact = line?.start === this.bytes && line.end === next;
      this.add(next - this.bytes, isIntact ? line.text : undefined);
    }
    this.isSealed ||= this.damage.length > 0;
  }

  /**
   * Reads the texts of the entries from `from` up to, but excluding, `to` or the first damaged entry: as many as fit
   * into `bytesMax`, and at least one. Each text is compared with its hash in memory.
   */
  async read(from: number, to: number, bytesMax: number): Promise<string[]> {
    const limit = Math.min(to, this.end, this.damage.find(({ through }) => through >= from)?.from ?? Infinity);
    if (limit <= from) return [];
    const start = this.offsetOf(from);
    let until = from + 1;
    while (until < limit && this.offsetOf(until + 1) - start <= bytesMax) until++;
    const bytes = await this.folder.read(this.path, start, this.offsetOf(until) - start);
    const texts: string[] = [];
    for (let index = from; index < until && !this.isPruned; index++) {
      const line = bytes.subarray(this.offsetOf(index) - start, this.offsetOf(index + 1) - start);
      const text = line.subarray(line.indexOf('{'), -1);
      if (!this.isLeaf(index, text)) {
        await this.inspect();
        return texts.length > 0 ? texts : this.read(from, to, bytesMax);
      }
      texts.push(text.toString());
    }
    return texts;
  }

  /** Rereads the file, and updates `damage`. */
  async inspect(): Promise<void> {
    const { end, bytes: size } = this;
    const whole = await this.folder.read(this.path);
    if (this.isPruned || end === this.first) return;
    const hasGrown = this.end > end;
    const bytes = hasGrown ? whole.subarray(0, size) : whole;
    const digest = this.folder.hash(bytes).toHex();
    if (digest === this.inspected) return;
    const lines = linesOf(this.folder, bytes, this.first, end);
    for (const [index, { text }] of lines) if (!this.isLeaf(index, utf8Bytes(text))) lines.delete(index);
    if (!hasGrown) {
      this.layOut(lines, end, bytes.length);
      this.inspected = digest;
    } else if (lines.size < end - this.first) {
      this.isSealed = true;
      await this.inspect();
    }
  }

  /**
   * Rewrites the file with its intact entries, and with each damaged one whose text is still in the file or in
   * `supplied`. Keeps a copy of the damaged file.
   */
  async repair(supplied: ReadonlyMap<number, string>): Promise<void> {
    const { folder, first, end } = this;
    const old = await folder.read(this.path);
    const texts = new Map<number, string>();
    const take = (index: number, text: string): void => {
      if (index >= first && index < end && this.isLeaf(index, utf8Bytes(text))) texts.set(index, text);
    };
    for (const { index, text } of [...validLines(folder.key, old), ...textsIn(old)]) take(index, text);
    for (const [index, text] of supplied) take(index, text);
    const lines = [...texts].sort(([a], [b]) => a - b).map(([index, text]) => this.lineOf(index, text, index));
    const repaired = Buffer.concat(lines);
    if (repaired.equals(old)) return;
    await folder.keepCopy(this.path);
    this.leaves.finish(end);
    folder.replace(this.path, repaired);
    await this.inspect();
  }

  /** Encodes an entry of the chain. `synced` is the number of durable entries. */
  lineOf(index: number, text: string, synced: number): Uint8Array {
    return utf8Bytes(encodeLine(this.folder.key, { index, previous: previousIn(text) }, { synced, text }));
  }

  private isLeaf(index: number, text: Uint8Array): boolean {
    return equalBytes(leafHash(this.folder.hash, text), this.chain.tree.leaf(index));
  }
}
