import { fromHex, nodeHash, type Hash } from '@concordat/protocol';
import { subtreeWidths, type LogTree } from './log-tree';
import type { KeptEntry, PruningReceipt } from './receipt';
import { consistencyRanges, isComplete, pathSteps, type LeafRange, type PathStep } from './tree-ranges';

/** Hex hashes of subtrees, by their range as text. */
type Subtrees = ReadonlyMap<string, string | undefined>;

/** Returns the hashes that two consecutive receipts contain on either side of the earlier receipt's last entry. */
function subtreesBetween(earlier: PruningReceipt, later: PruningReceipt): Subtrees {
  const ranges = consistencyRanges(earlier.size, [0, later.size]);
  const subtrees = new Map(ranges.map((range, at) => [range.join(), later.growth[at]]));
  let start = 0;
  for (const [at, width] of subtreeWidths(earlier.size).entries()) {
    subtrees.set([start, start + width].join(), earlier.roots[at]);
    start += width;
  }
  return subtrees;
}

/**
 * Extends the inclusion proofs of archived entries to a later size of the log. An entry's own proof supplies the lowest
 * hashes, the receipts since its pruning supply the next ones, and the unpruned tree supplies the rest. Use an instance
 * only until the next pruning.
 */
export class ArchiveProver {
  private readonly root: string;
  private readonly siblings = new Map<string, string>();

  /** `receipts` must be consecutive, oldest first. Throws a RangeError if the tree has no root for `size`. */
  constructor(
    private readonly hash: Hash,
    private readonly tree: LogTree,
    private readonly receipts: readonly PruningReceipt[],
    private readonly size: number,
  ) {
    this.root = tree.root(size).toHex();
  }

  /** Returns the entry with a proof for the later size. Throws a RangeError if a receipt is missing. */
  extend(kept: KeptEntry): KeptEntry {
    const { size, root } = this;
    const path = pathSteps(kept.index, [0, size]).map((step, height) => {
      const isUnchanged = isComplete(step.parent) && step.parent[1] <= kept.size;
      return (isUnchanged ? kept.path[height] : undefined) ?? this.siblingOf(step);
    });
    return { ...kept, size, root, path };
  }

  private siblingOf(step: PathStep): string {
    const key = step.sibling.join();
    return this.siblings.getOrInsertComputed(key, () => this.compute(step).toHex());
  }

  private compute({ sibling, parent }: PathStep): Uint8Array {
    // The tree forgets both halves of a complete subtree at the first pruning that covers the whole subtree.
    const at = isComplete(parent) ? this.receipts.findIndex(({ size }) => size >= parent[1]) : -1;
    const earlier = this.receipts[at - 1];
    const later = this.receipts[at];
    return earlier && later ? this.rootIn(subtreesBetween(earlier, later), sibling) : this.tree.range(...sibling);
  }

  private rootIn(subtrees: Subtrees, [start, end]: LeafRange): Uint8Array {
    const known = subtrees.get([start, end].join());
    if (known !== undefined) return fromHex(known);
    if (end - start === 1) throw new RangeError(`no pruning receipt has a hash that covers entry ${String(start)}`);
    const middle = (start + end) / 2;
    return nodeHash(this.hash, this.rootIn(subtrees, [start, middle]), this.rootIn(subtrees, [middle, end]));
  }
}
