import { invariant, type Digest, type Hash } from '@concordat/protocol';
import { addBesideLargeLeaf, balanceChild, balanceRoot } from './balance';
import { childIndex, markStale, refreshDigests } from './branch';
import { Drafts } from './drafts';
import { EMPTY_LEAF, lengthOf } from './leaf';
import { branchNode, childAt, entriesBelow, isBranch, leafNode, valueBelow, valueLengthBelow, type Node } from './node';
import { ENTRY_BYTES_MAX, KEY_BYTES_MAX, pageDigest } from './page';
import { Version } from './version';

/**
 * An ordered map of byte strings that can prove each value and each absent key against its root digest. It is a
 * copy-on-write B+-tree of pages that are addressed by hash. The cost of a commit is proportional to the changes since
 * the last commit. Returned keys and values never change, and must not be modified.
 */
export class PageTree {
  private root: Node;
  private readonly drafts = new Drafts();
  private writes = 0;

  /** Creates an empty tree, or continues from a version. */
  constructor(
    private readonly hash: Hash,
    from?: Version,
  ) {
    this.root = from?.root ?? leafNode(EMPTY_LEAF);
  }

  /** Returns the key's value, or undefined if the key is absent. */
  get(key: Uint8Array): Uint8Array | undefined {
    return valueBelow(this.root, key);
  }

  /** Like `get`, but returns only the value's length, and never copies it. */
  valueLength(key: Uint8Array): number | undefined {
    return valueLengthBelow(this.root, key);
  }

  /**
   * Yields the keys and values in ascending order, starting at the key `from`, and ending before the first key that
   * lacks the prefix. The tree must not change during the iteration.
   */
  *entries(from: Uint8Array = new Uint8Array(0), prefix?: Uint8Array): Generator<readonly [Uint8Array, Uint8Array]> {
    const { writes } = this;
    for (const entry of entriesBelow(this.root, from, prefix)) {
      yield entry;
      // The next entry would depend on when the tree was committed, which differs between members.
      invariant(this.writes === writes, 'the tree must not change during an iteration');
    }
  }

  /**
   * Stores a copy of the key and the value, which is the concatenation of `parts`. Throws a RangeError, without changing
   * the tree, if they are too long.
   */
  put(key: Uint8Array, ...parts: readonly Uint8Array[]): void {
    if (key.length > KEY_BYTES_MAX)
      throw new RangeError(`the key has ${key.length} bytes, but the maximum is ${KEY_BYTES_MAX}`);
    const entryBytes = key.length + lengthOf(parts);
    if (entryBytes > ENTRY_BYTES_MAX)
      throw new RangeError(`key and value have ${entryBytes} bytes together, but the maximum is ${ENTRY_BYTES_MAX}`);
    this.write(key, parts);
  }

  /** Deletes a key. Returns the length of its value, or undefined if the key was absent. */
  delete(key: Uint8Array): number | undefined {
    const length = this.valueLength(key);
    if (length !== undefined) this.write(key, undefined);
    return length;
  }

  /** Returns an immutable version of the current tree. Hashes only the pages that changed since the last call. */
  commit(): Version {
    this.drafts.finish();
    const commitNode = (node: Node): Digest => {
      if (node.digest !== undefined) return node.digest;
      const { bytes, branch } = node;
      if (branch !== undefined) refreshDigests(bytes, branch.starts, (index) => commitNode(childAt(branch, index)));
      node.digest = pageDigest(this.hash, bytes);
      return node.digest;
    };
    return new Version(commitNode(this.root), this.root);
  }

  private write(key: Uint8Array, parts: readonly Uint8Array[] | undefined): void {
    const { drafts } = this;
    this.writes++;
    if (drafts.isFull) drafts.finish();
    this.root = balanceRoot(drafts, changed(drafts, this.root, key, parts));
  }
}

/**
 * Sets or removes a key below a node, and returns the updated node. An uncommitted branch or a draft is updated in
 * place; any other node is copied. The result may need rebalancing.
 */
function changed(drafts: Drafts, node: Node, key: Uint8Array, parts: readonly Uint8Array[] | undefined): Node {
  if (!isBranch(node)) return drafts.edit(node, key, parts);
  const { starts, children } = node.branch;
  const own = node.digest === undefined ? node : branchNode(node.bytes.slice(), [...children], starts);
  const index = childIndex(own.bytes, starts, key);
  if (parts !== undefined && addBesideLargeLeaf(drafts, own, index, key, parts)) return own;
  const child = childAt(own.branch, index);
  const bytesBefore = child.bytes.length;
  own.branch.children[index] = changed(drafts, child, key, parts);
  markStale(own.bytes, starts, index);
  balanceChild(drafts, own, index, bytesBefore);
  return own;
}
