import { branchWith, joinBranches, separatorAfter, SINGLE_BRANCH, splitBranch, startsIn } from './branch';
import { discard } from './drafts';
import { EMPTY_LEAF, firstKeyIn, joinLeaves, leafWith, separatorOf, splitLeaf } from './leaf';
import { branchNode, childAt, leafNode, type BranchNode, type Node } from './node';
import { compareKey, PAGE_BYTES, PAGE_BYTES_MIN } from './page';

// The shape of the tree must depend only on the entries and the order of changes, and never on when versions were
// committed. Otherwise a member that received the state by state transfer would later compute different digests than
// the members that executed every request.

/** Two adjacent nodes, and the separator between them. */
type Pair = readonly [Node, Uint8Array, Node];

/** Splits an oversized node. Returns undefined if the node fits or cannot be split. */
function split(node: Node): Pair | undefined {
  const { bytes, branch } = node;
  if (branch === undefined) {
    const halves = splitLeaf(bytes);
    if (halves === undefined) return undefined;
    discard(node);
    return [leafNode(halves[0]), halves[1], leafNode(halves[2])];
  }
  if (bytes.length <= PAGE_BYTES) return undefined;
  const [left, separator, right] = splitBranch(bytes, branch.starts);
  const { length } = startsIn(left);
  const { children } = branch;
  return [branchNode(left, children.slice(0, length)), separator, branchNode(right, children.slice(length))];
}

/** Replaces one child of an uncommitted branch with two. */
function replaceWithPair(parent: BranchNode, index: number, [left, separator, right]: Pair): void {
  parent.bytes = branchWith(parent.bytes, parent.branch.starts, [index, index], [separator]);
  parent.branch.starts = startsIn(parent.bytes);
  parent.branch.children.splice(index, 1, left, right);
}

/**
 * Splits a child repeatedly until each part fits into a page. A leaf with a large value in the middle is split into
 * three parts.
 */
function splitChild(parent: BranchNode, index: number): void {
  const pair = split(childAt(parent.branch, index));
  if (pair === undefined) return;
  replaceWithPair(parent, index, pair);
  splitChild(parent, index + 1);
  splitChild(parent, index);
}

/**
 * Adds a new key in its own leaf, if the child is a leaf that exceeds the page size and therefore has only one entry.
 * Adding the key to the child and splitting it would give the same two pages, but would copy and hash the large value
 * again. Returns false, and changes nothing, for any other child or if the key is not new.
 */
export function addBesideLargeLeaf(
  parent: BranchNode,
  index: number,
  key: Uint8Array,
  parts: readonly Uint8Array[],
): boolean {
  const child = childAt(parent.branch, index);
  const { branch, bytes } = child;
  if (branch !== undefined || bytes.length <= PAGE_BYTES) return false;
  const order = compareKey(firstKeyIn(bytes), key);
  if (order === 0) return false;
  const added = leafNode(leafWith(EMPTY_LEAF, key, parts));
  const [left, right] = order < 0 ? [child, added] : [added, child];
  replaceWithPair(parent, index, [left, separatorOf(firstKeyIn(left.bytes), firstKeyIn(right.bytes)), right]);
  return true;
}

/** Merges two adjacent leaves. If one is empty, the other keeps its bytes and its digest. */
function joinLeafNodes(left: Node, right: Node): Node {
  if (left.bytes.length === EMPTY_LEAF.length) return right;
  if (right.bytes.length === EMPTY_LEAF.length) return left;
  discard(left);
  discard(right);
  return leafNode(joinLeaves(left.bytes, right.bytes));
}

/** Merges a child with its right sibling. */
function joinChildren(parent: BranchNode, index: number): void {
  const { bytes, branch } = parent;
  const [left, right] = [childAt(branch, index), childAt(branch, index + 1)];
  const between = separatorAfter(bytes, branch.starts, index);
  const joined =
    left.branch === undefined || right.branch === undefined
      ? joinLeafNodes(left, right)
      : branchNode(joinBranches(left.bytes, between, right.bytes), [...left.branch.children, ...right.branch.children]);
  parent.bytes = branchWith(bytes, branch.starts, [index, index + 1], []);
  branch.starts = startsIn(parent.bytes);
  branch.children.splice(index, 2, joined);
}

/** Splits or merges a child whose size was `bytesBefore` before a change. The parent must be uncommitted. */
export function balanceChild(parent: BranchNode, index: number, bytesBefore: number): void {
  const bytes = childAt(parent.branch, index).bytes.length;
  // Merge only a child that has shrunk. Otherwise a small leaf next to a large value would be merged and split again on
  // every write.
  const joins = bytes < PAGE_BYTES_MIN && bytes < bytesBefore && parent.branch.children.length > 1;
  const first = joins ? Math.max(0, index - 1) : index;
  if (joins) joinChildren(parent, first);
  splitChild(parent, first);
}

/**
 * Rebalances the root after a change: adds a level if the root is too large, and removes a root that has only one
 * child.
 */
export function balanceRoot(root: Node): Node {
  if (root.bytes.length > PAGE_BYTES) {
    const above = branchNode(SINGLE_BRANCH.slice(), [root]);
    splitChild(above, 0);
    if (above.branch.children.length > 1) return above;
  }
  return root.branch?.children.length === 1 ? balanceRoot(childAt(root.branch, 0)) : root;
}
