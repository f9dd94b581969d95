import { createHash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type KeptEntry, type LogEvent } from '@concordat/audit-log';
import { digest, type Hash } from '@concordat/protocol';
import { AuditLogFiles } from '../audit-log/audit-log-files';
import { restoreAuditLog, type Restored } from '../audit-log/restore';
import type { WrittenLog } from '../audit-log/staged-log';
import { temporaryFolder } from './temporary-folder';

/** SHA-256. */
export const hash: Hash = (...parts) => parts.reduce((sum, part) => sum.update(part), createHash('sha256')).digest();
const signer = { publicKey: new Uint8Array(32), sign: (bytes: Uint8Array) => hash(bytes) };
/** Pruning archives such an event. Its id does not compress, so that an archive has many blocks. */
const proofEvent = (epoch: number): LogEvent => ({
  ...{ kind: 'proof', member: 'n1', fault: 'equivocation', epoch },
  proof: hash(Buffer.from(String(epoch))).toHex(),
});

/** An audit log in a real directory. Entry `i` has the time `1000 + i`, and a file has nine entries. */
export class LogOnDisk {
  /** The text of every entry that was written. */
  texts: string[] = [];
  log!: AuditLogFiles;
  key: Uint8Array = new Uint8Array(32).fill(7);

  private constructor(readonly folder = temporaryFolder()) {}

  static async with(count: number): Promise<LogOnDisk> {
    const disk = new LogOnDisk();
    await disk.open();
    await disk.write(count);
    return disk;
  }

  get root(): string {
    return this.log.chain.tree.root().toHex();
  }

  /** The damaged ranges as pairs of indexes. */
  get ranges(): number[][] {
    return this.log.damagedRanges.map(({ from, through }) => [from, through]);
  }

  /** The names in the subdirectory for damaged files. */
  get keptFiles(): string[] {
    return readdirSync(this.folder).includes('damaged') ? readdirSync(this.path('damaged')) : [];
  }

  path(...names: string[]): string {
    return join(this.folder, ...names);
  }

  async open(): Promise<void> {
    this.log = await AuditLogFiles.open({ folder: this.folder, hash, key: this.key, segmentBytesMax: 2_500 });
  }

  /** Closes the log, calls `change`, and opens the log again. */
  async restart(change: () => unknown = () => undefined): Promise<void> {
    await this.log.close();
    await change();
    await this.open();
  }

  /** Returns a closed copy of this log, which must be closed. */
  copy(): LogOnDisk {
    const other = new LogOnDisk();
    cpSync(this.folder, other.folder, { recursive: true });
    other.texts = [...this.texts];
    return other;
  }

  /** Appends entries, and flushes after every third. */
  async write(count: number): Promise<void> {
    for (let at = 1; at <= count; at++) {
      const { size } = this.log.chain;
      this.texts[size] = this.log.append(proofEvent(size), 1_000 + size, true);
      if (at % 3 === 0 || at === count) await this.log.flush();
    }
  }

  /** Prunes the files whose entries are all before this index. `criticalBefore` is the retention limit of the archive. */
  async prune(index: number, criticalBefore = 0): Promise<void> {
    const retention = { before: 1_000 + index, criticalBefore, bytesMax: 1 << 30, witnessed: this.log.durableSize };
    await this.log.prune(retention, { swarmId: digest('a'.repeat(64)), log: 'logger', signer, now: 99 });
  }

  edit(name: string, change: (bytes: Buffer) => Buffer | undefined): void {
    const bytes = readFileSync(this.path(name));
    writeFileSync(this.path(name), change(bytes) ?? bytes);
  }

  flip(name: string, offset: number, bit = 0): void {
    this.edit(name, (bytes) => void bytes.writeUint8(bytes.readUint8(offset) ^ (1 << bit), offset));
  }

  /** Returns the indexes that a search of the archive and the files yields. Throws if a text is not the written one. */
  async served(): Promise<number[]> {
    const indexes: number[] = [];
    for await (const { index, entry } of this.log.index.select(() => true)) {
      if (entry !== this.texts[index]) throw new Error(`entry ${String(index)} was served altered`);
      indexes.push(index);
    }
    return indexes;
  }

  /** Returns the indexes of the entries that no damaged range contains. */
  get intact(): number[] {
    const { ranges } = this;
    return [...this.texts.keys()].filter(
      (index) => !ranges.some(([from = 0, through = 0]) => from <= index && index <= through),
    );
  }

  /** Returns what an export of the log contains. */
  async exported(): Promise<WrittenLog> {
    const { archive, chain, durableSize } = this.log;
    const items: (KeptEntry | string)[] = await this.log.readArchived(0, Infinity);
    for (let index = chain.tree.base.size; index < durableSize; index++)
      items.push(
        (await this.log.read(index, 1))[0] ?? JSON.stringify({ damaged: chain.tree.leaf(index).toHex(), index }),
      );
    return { receipts: archive.receipts, items, damaged: this.log.damagedRanges };
  }

  /** Imports into the closed log. */
  import(log?: WrittenLog): Promise<Restored> {
    return restoreAuditLog({ folder: this.folder, hash, readKey: () => this.key }, log);
  }
}
