import { leafHash, nodeHash, splitOf, type Hash } from '@concordat/protocol';
import { HashList } from './hash-list';
import { consistencyRanges, isComplete, pathSteps } from './tree-ranges';

/**
 * The hashes that remain of the first `size` leaves after those leaves are pruned: the roots of the largest complete
 * subtrees that cover them, from left to right.
 */
export interface TreeBase {
  readonly size: number;
  readonly roots: readonly Uint8Array[];
}

/** The base of a log that was never pruned. */
const EMPTY_BASE: TreeBase = { size: 0, roots: [] };

/**
 * Returns the widths of the complete subtrees that cover the first `size` leaves, from left to right. The widths are
 * the powers of two that add up to `size`: for 13, they are 8, 4 and 1.
 */
export function subtreeWidths(size: number): number[] {
  const widths: number[] = [];
  for (let width = 1, left = size; left > 0; width *= 2, left = Math.floor(left / 2))
    if (left % 2 === 1) widths.unshift(width);
  return widths;
}

/**
 * Returns the index of the first subtree with `width` leaves whose hash is still needed after the first `lost` leaves
 * are pruned. The hash of a pruned subtree is still needed if the hash of its parent cannot be computed without it.
 */
function firstNode(lost: number, width: number): number {
  const whole = Math.floor(lost / width);
  return whole % 2 === 1 ? whole - 1 : whole;
}

/** The hashes of the complete subtrees of one width, starting at the index `first`. */
interface Level {
  first: number;
  readonly hashes: HashList;
}

/**
 * An append-only RFC 9162 Merkle tree whose first leaves may have been pruned (Spec §12.6). The tree stores the hash of
 * every complete subtree, which takes about 64 bytes per leaf. It can therefore quickly compute the root and the proofs
 * for any earlier size, back to the last pruning.
 */
export class LogTree {
  private readonly levels: Level[] = [];
  private count: number;
  private lost: TreeBase;

  /** Throws a RangeError unless `base` contains one 32-byte root for each complete subtree of the pruned leaves. */
  constructor(
    private readonly hash: Hash,
    base: TreeBase = EMPTY_BASE,
  ) {
    this.lost = base;
    this.count = base.size;
    const widths = subtreeWidths(base.size);
    if (widths.length !== base.roots.length || base.roots.some((root) => root.length !== 32))
      throw new RangeError(
        `a tree whose first ${String(base.size)} leaves are pruned needs ${String(widths.length)} subtree roots of 32 bytes each`,
      );
    for (let width = 1; width <= base.size; width *= 2) {
      const root = base.roots[widths.indexOf(width)];
      const level = this.levelOf(width);
      if (root !== undefined) level.hashes.push(root);
    }
  }

  /** The number of leaves, including pruned ones. */
  get size(): number {
    return this.count;
  }

  /** The summary of the pruned leaves. */
  get base(): TreeBase {
    return this.lost;
  }

  /** Returns a leaf's hash. Throws a RangeError if the leaf is not stored. */
  leaf(index: number): Uint8Array {
    return this.node(1, index);
  }

  /**
   * Prunes the first `size` leaves. Throws a RangeError if more leaves than that were already pruned, or if the tree
   * has fewer leaves.
   */
  forget(size: number): void {
    this.lost = this.baseAt(size);
    for (const [at, level] of this.levels.entries()) {
      const first = firstNode(size, 2 ** at);
      level.hashes.dropFirst(first - level.first);
      level.first = first;
    }
  }

  /** Appends a leaf and returns its hash. */
  append(leaf: Uint8Array): Uint8Array {
    return this.appendHash(leafHash(this.hash, leaf));
  }

  /** Appends a leaf of which only the hash is known, and returns that hash. */
  appendHash(hashed: Uint8Array): Uint8Array {
    let [node, index, width] = [hashed, this.count, 1];
    this.levelOf(width).hashes.push(node);
    while (index % 2 === 1) {
      node = nodeHash(this.hash, this.node(width, index - 1), node);
      [index, width] = [Math.floor(index / 2), width * 2];
      this.levelOf(width).hashes.push(node);
    }
    this.count++;
    return hashed;
  }

  /**
   * Returns the root that the tree had with `size` leaves. Throws a RangeError if `size` is less than the number of
   * pruned leaves, or greater than the current size.
   */
  root(size = this.count): Uint8Array {
    this.check(size);
    return size === 0 ? this.hash(new Uint8Array(0)) : this.range(0, size);
  }

  /**
   * Returns the subtree roots that would remain after pruning the first `size` leaves. Throws a RangeError if more
   * leaves than that were already pruned, or if the tree has fewer leaves.
   */
  baseAt(size: number): TreeBase {
    this.check(size);
    let start = 0;
    const roots = subtreeWidths(size).map((width) => {
      const root = this.range(start, start + width).slice();
      start += width;
      return root;
    });
    return { size, roots };
  }

  /**
   * Returns the inclusion proof of a leaf in the tree of `size` leaves (RFC 9162 §2.1.3.1). Throws a RangeError if the
   * leaf does not exist or was pruned.
   */
  path(index: number, size = this.count): Uint8Array[] {
    this.check(size);
    if (!Number.isSafeInteger(index) || index < this.base.size || index >= size)
      throw new RangeError(
        `leaf ${String(index)} is outside the available range from ${String(this.base.size)} to ${String(size)}`,
      );
    return pathSteps(index, [0, size]).map(({ sibling }) => this.range(...sibling));
  }

  /**
   * Returns the consistency proof that the tree of `size` leaves extends the tree of `earlier` leaves (RFC 9162
   * §2.1.4.1). Throws a RangeError if either size is outside the stored range.
   */
  consistency(earlier: number, size = this.count): Uint8Array[] {
    this.check(earlier);
    this.check(size);
    if (earlier === 0 || earlier > size)
      throw new RangeError(`there is no consistency proof from size ${String(earlier)} to size ${String(size)}`);
    return consistencyRanges(earlier, [0, size]).map((range) => this.range(...range));
  }

  /** Returns the root of the subtree with the leaves from `start` to `end`. Throws a RangeError if it was pruned. */
  range(start: number, end: number): Uint8Array {
    const width = end - start;
    if (isComplete([start, end])) return this.node(width, start / width);
    const split = start + splitOf(width);
    return nodeHash(this.hash, this.range(start, split), this.range(split, end));
  }

  private node(width: number, index: number): Uint8Array {
    const level = this.levelOf(width);
    const node = level.hashes.at(index - level.first);
    if (node === undefined) throw new RangeError(`leaf ${String(index * width)} is not available`);
    return node;
  }

  private levelOf(width: number): Level {
    const at = Math.log2(width);
    const known = this.levels[at];
    if (known !== undefined) return known;
    const level = { first: firstNode(this.base.size, width), hashes: new HashList() };
    this.levels[at] = level;
    return level;
  }

  private check(size: number): void {
    if (!Number.isSafeInteger(size) || size < this.base.size || size > this.count)
      throw new RangeError(
        `tree size ${String(size)} is outside the available range from ${String(this.base.size)} to ${String(this.count)}`,
      );
  }
}
