import { joinBranches, separatorAfter, SINGLE_BRANCH, splitBranch, startsIn } from './branch';
import { discard, type Drafts } from './drafts';
import { bodyOf, EMPTY_LEAF, firstKeyIn, leafWith, separatorOf, splitLeaf } from './leaf';
import { branchNode, childAt, leafNode, type BranchNode, type Node } from './node';
import { compareKey, PAGE_BYTES, PAGE_BYTES_MIN } from './page';

// The shape of the tree must depend only on the entries and the order of changes, and never on when versions were
// committed. Otherwise a member that received the state by state transfer would later compute different digests than
// the members that executed every request.

/** Two adjacent nodes, and the separator between them. */
type Pair = readonly [Node, Uint8Array, Node];

/** Splits an oversized node. Returns undefined if the node fits or cannot be split. */
function split(drafts: Drafts, node: Node): Pair | undefined {
  const { bytes, branch } = node;
  if (branch === undefined) {
    const halves = splitLeaf(bytes);
    if (halves === undefined) return undefined;
    discard(node);
    return [drafts.leafOf(halves[0]), halves[1], drafts.leafOf(halves[2])];
  }
  if (bytes.length <= PAGE_BYTES) return undefined;
  const [left, separator, right] = splitBranch(bytes, branch.starts);
  const { length } = startsIn(left);
  const { children } = branch;
  return [branchNode(left, children.slice(0, length)), separator, branchNode(right, children.slice(length))];
}

/** Replaces one child of an uncommitted branch with two. */
function replaceWithPair(drafts: Drafts, parent: BranchNode, index: number, [left, separator, right]: Pair): void {
  drafts.replaceChildren(parent, [index, index], separator);
  parent.branch.children.splice(index, 1, left, right);
}

/**
 * Splits a child repeatedly until each part fits into a page. A leaf with a large value in the middle is split into
 * three parts.
 */
function splitChild(drafts: Drafts, parent: BranchNode, index: number): void {
  const pair = split(drafts, childAt(parent.branch, index));
  if (pair === undefined) return;
  replaceWithPair(drafts, parent, index, pair);
  splitChild(drafts, parent, index + 1);
  splitChild(drafts, parent, index);
}

/**
 * Adds a new key in its own leaf, if the child is a leaf that exceeds the page size and therefore has only one entry.
 * Adding the key to the child and splitting it would give the same two pages, but would copy and hash the large value
 * again. Returns false, and changes nothing, for any other child or if the key is not new.
 */
export function addBesideLargeLeaf(
  drafts: Drafts,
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
  replaceWithPair(drafts, parent, index, [left, separatorOf(firstKeyIn(left.bytes), firstKeyIn(right.bytes)), right]);
  return true;
}

/** Merges two adjacent leaves. If one is empty, the other keeps its bytes and its digest. */
function joinLeafNodes(drafts: Drafts, left: Node, right: Node): Node {
  if (left.bytes.length === EMPTY_LEAF.length) return right;
  if (right.bytes.length === EMPTY_LEAF.length) return left;
  discard(left);
  discard(right);
  return drafts.leafOf(bodyOf(left.bytes), bodyOf(right.bytes));
}

/** Merges a child with its right sibling. */
function joinChildren(drafts: Drafts, parent: BranchNode, index: number): void {
  const { bytes, branch } = parent;
  const [left, right] = [childAt(branch, index), childAt(branch, index + 1)];
  const between = separatorAfter(bytes, branch.starts, index);
  const joined =
    left.branch === undefined || right.branch === undefined
      ? joinLeafNodes(drafts, left, right)
      : branchNode(joinBranches(left.bytes, between, right.bytes), [...left.branch.children, ...right.branch.children]);
  drafts.replaceChildren(parent, [index, index + 1]);
  branch.children.splice(index, 2, joined);
}

/** Splits or merges a child whose size was `bytesBefore` before a change. The parent must be uncommitted. */
export function balanceChild(drafts: Drafts, parent: BranchNode, index: number, bytesBefore: number): void {
  const bytes = childAt(parent.branch, index).bytes.length;
  // Merge only a child that has shrunk. Otherwise a small leaf next to a large value would be merged and split again on
  // every write.
  const joins = bytes < PAGE_BYTES_MIN && bytes < bytesBefore && parent.branch.children.length > 1;
  const first = joins ? Math.max(0, index - 1) : index;
  if (joins) joinChildren(drafts, parent, first);
  splitChild(drafts, parent, first);
}

/**
 * Rebalances the root after a change: adds a level if the root is too large, and removes a root that has only one
 * child.
 */
export function balanceRoot(drafts: Drafts, root: Node): Node {
  if (root.bytes.length > PAGE_BYTES) {
    const above = branchNode(SINGLE_BRANCH.slice(), [root]);
    splitChild(drafts, above, 0);
    if (above.branch.children.length > 1) return above;
  }
  return root.branch?.children.length === 1 ? balanceRoot(drafts, childAt(root.branch, 0)) : root;
}
