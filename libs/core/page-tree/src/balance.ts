import { branchBytes, childBytes, type Branch } from './branch';
import { EMPTY_LEAF, firstKeyIn, joinLeaves, leafWith, separatorOf, splitLeaf } from './leaf';
import { branchNode, childAt, leafNode, type Node } from './node';
import { compareKey, PAGE_BYTES, PAGE_BYTES_MIN } from './page';

// The shape of the tree must depend only on the entries and the order of changes, and never on when versions were
// committed. Otherwise a member that received the state by state transfer would later compute different digests than
// the members that executed every request.

/** Splits an oversized node into two nodes and a separator. Returns undefined if the node fits or cannot be split. */
function split(node: Node): readonly [Node, Uint8Array, Node] | undefined {
  const { branch } = node;
  if (branch === undefined) {
    const halves = splitLeaf(node.bytes);
    return halves && [leafNode(halves[0]), halves[1], leafNode(halves[2])];
  }
  let left = sizeOf(node) / 2;
  if (left <= PAGE_BYTES / 2) return undefined;
  const { separators, children } = branch;
  const at = separators.findIndex((separator) => (left -= childBytes(separator)) <= 0);
  const [separator = new Uint8Array(0), ...above] = separators.slice(at);
  return [
    branchNode({ separators: separators.slice(0, at), children: children.slice(0, at + 1) }),
    separator,
    branchNode({ separators: above, children: children.slice(at + 1) }),
  ];
}

/**
 * Splits a child repeatedly until each part fits into a page. A leaf with a large value in the middle is split into
 * three parts. Returns false if no split was needed.
 */
function splitChild(parent: Branch<Node>, index: number): boolean {
  const parts = split(childAt(parent, index));
  if (parts === undefined) return false;
  parent.children.splice(index, 1, parts[0], parts[2]);
  parent.separators.splice(index, 0, parts[1]);
  splitChild(parent, index + 1);
  splitChild(parent, index);
  return true;
}

/**
 * Adds a new key in its own leaf, if the child is a leaf that exceeds the page size and therefore has only one entry.
 * Adding the key to the child and splitting it would give the same two pages, but would copy and hash the large value
 * again. Returns false, and changes nothing, for any other child or if the key is not new.
 */
export function addBesideLargeLeaf(
  parent: Branch<Node>,
  index: number,
  key: Uint8Array,
  parts: readonly Uint8Array[],
): boolean {
  const { branch, bytes } = childAt(parent, index);
  if (branch !== undefined || bytes.length <= PAGE_BYTES) return false;
  const order = compareKey(firstKeyIn(bytes), key);
  if (order === 0) return false;
  const added = leafWith(EMPTY_LEAF, key, parts);
  const [left, right] = order < 0 ? [bytes, added] : [added, bytes];
  parent.children.splice(order < 0 ? index + 1 : index, 0, leafNode(added));
  parent.separators.splice(index, 0, separatorOf(firstKeyIn(left), firstKeyIn(right)));
  return true;
}

/** Merges two adjacent leaves. If one is empty, the other keeps its bytes and its digest. */
function joinLeafNodes(left: Node, right: Node): Node {
  if (left.bytes.length === EMPTY_LEAF.length) return right;
  if (right.bytes.length === EMPTY_LEAF.length) return left;
  return leafNode(joinLeaves(left.bytes, right.bytes));
}

/** Merges a child with its right sibling. */
function joinChildren(parent: Branch<Node>, index: number): void {
  const [left, right] = [childAt(parent, index), childAt(parent, index + 1)];
  const between = parent.separators.splice(index, 1);
  const joined =
    left.branch === undefined || right.branch === undefined
      ? joinLeafNodes(left, right)
      : branchNode({
          separators: [...left.branch.separators, ...between, ...right.branch.separators],
          children: [...left.branch.children, ...right.branch.children],
        });
  parent.children.splice(index, 2, joined);
}

/** Returns the size of a node's page in bytes. */
export const sizeOf = ({ digest, bytes, replaced, branch }: Node): number =>
  branch === undefined || digest !== undefined || replaced !== undefined ? bytes.length : branchBytes(branch);

/**
 * Splits or merges a child whose size was `bytesBefore` before a change. The parent must not belong to a committed
 * version. Returns true if the parent's separators changed.
 */
export function balanceChild(parent: Branch<Node>, index: number, bytesBefore: number): boolean {
  const bytes = sizeOf(childAt(parent, index));
  // Merge only a child that has shrunk. Otherwise a small leaf next to a large value would be merged and split again on
  // every write.
  const joins = bytes < PAGE_BYTES_MIN && bytes < bytesBefore && parent.children.length > 1;
  const first = joins ? Math.max(0, index - 1) : index;
  if (joins) joinChildren(parent, first);
  return splitChild(parent, first) || joins;
}

/**
 * Rebalances the root after a change: adds a level if the root is too large, and removes a root that has only one
 * child.
 */
export function balanceRoot(root: Node): Node {
  const above: Branch<Node> = { separators: [], children: [root] };
  splitChild(above, 0);
  if (above.children.length > 1) return branchNode(above);
  return root.branch?.children.length === 1 ? balanceRoot(childAt(root.branch, 0)) : root;
}
