import { type DamagedRange, isCovered, mergeRanges } from '@concordat/audit-log';
import { utf8Bytes, utf8Text } from '@concordat/protocol';
import type { EntryFiles } from './entry-files';
import { type Inventory, writeInventory } from './inventory';
import type { LogArchive } from './log-archive';
import { encodeBookmark, verifyBookmark } from './log-bookmark';
import type { LogFolder } from './log-folder';

/** The bookmark with a second copy of the ranges, for the case that the inventory is damaged. */
const BOOKMARK = 'damaged';

const any = (): boolean => true;

/**
 * Knows the damaged ranges of a log (Spec §12.11). The files show their own damage. This class stores the rest: the
 * ranges before the oldest file, and which ranges an operator has accepted. Its methods reject with a StorageFailure.
 */
export class DamageRecord {
  private recorded: readonly DamagedRange[] = [];
  private hasUnsaved = false;
  /** The archived entries that are being deleted. The inventory must not list an entry that the archive may lack. */
  readonly leaving = new Set<number>();

  constructor(
    private readonly folder: LogFolder,
    private readonly archive: LogArchive,
    private readonly files: EntryFiles,
  ) {}

  /** The damaged ranges, in ascending order. */
  get ranges(): DamagedRange[] {
    this.addLost(this.archive.takeLost());
    const { pruned, recorded } = this;
    const accepted = recorded.filter((range) => range.accepted);
    return mergeRanges([
      ...recorded.flatMap((range) =>
        range.from < pruned ? [{ ...range, through: Math.min(range.through, pruned - 1) }] : [],
      ),
      ...this.files.damage.map((range) => ({ ...range, accepted: isCovered(accepted, range.from, range.through) })),
    ]);
  }

  private get pruned(): number {
    return this.files.segments[0]?.first ?? 0;
  }

  /** Reads the stored ranges, and adds the entries that the archive has lost. */
  async load(inventory: Inventory | undefined, lost: readonly number[]): Promise<void> {
    const stored = await this.archive.bookmark(BOOKMARK);
    const copy = stored && verifyBookmark(this.folder.key, utf8Text(stored));
    this.recorded = inventory?.damaged ?? (JSON.parse(copy ?? '[]') as DamagedRange[]);
    this.addLost(lost);
    if (this.pruned > 0 || this.recorded.length > 0) await this.save();
  }

  /** Writes the inventory, with the given ranges or the current ones. */
  async save(ranges: readonly DamagedRange[] = this.ranges): Promise<void> {
    const { archive, folder, leaving } = this;
    this.recorded = mergeRanges(ranges);
    this.hasUnsaved = false;
    const indexes = archive.find(({ index }) => !leaving.has(index), {}, Infinity).map(({ index }) => index);
    writeInventory(folder, { receipts: archive.receipts, indexes, damaged: this.recorded });
    await archive.setBookmark(utf8Bytes(encodeBookmark(folder.key, JSON.stringify(this.recorded))), BOOKMARK);
  }

  /** Stores the archive's new losses, because a start verifies only the checksums of the archive. */
  async saveLosses(): Promise<void> {
    const { ranges } = this;
    if (this.hasUnsaved) await this.save(ranges);
  }

  /** Stores the current damage of the files, which can no longer be found once they are pruned. */
  async beforePruning(): Promise<void> {
    if ([...this.ranges, ...this.recorded].some(({ through }) => through >= this.pruned)) await this.save();
  }

  /** Forgets the accepted ranges before the oldest file whose entries would have expired by now. */
  async expire(before: number): Promise<void> {
    const { ranges, pruned } = this;
    const left = ranges.filter(
      ({ through, until = Infinity, accepted }) => !accepted || through >= pruned || until >= before,
    );
    if (left.length < ranges.length) await this.save(left);
  }

  /** Records one range for the lost entries between each two entries that the archive still has. */
  private addLost(indexes: readonly number[]): void {
    const { archive, recorded } = this;
    const added = new Map<number | undefined, DamagedRange>();
    const known = recorded.filter(({ from }) => from < this.pruned);
    for (const index of indexes.toSorted((a, b) => a - b)) {
      if (isCovered(known, index)) continue;
      const [before] = archive.find(any, { before: index, newestFirst: true }, 1);
      const until = archive.find(any, { from: index }, 1)[0]?.at ?? this.files.segments[0]?.firstAt;
      const from = added.get(before?.index)?.from ?? index;
      const times = { ...(before && { since: before.at }), ...(until !== undefined && { until }) };
      added.set(before?.index, { from, through: index, ...times, accepted: false });
    }
    if (added.size === 0) return;
    this.recorded = mergeRanges([...recorded, ...added.values()]);
    this.hasUnsaved = true;
  }
}
