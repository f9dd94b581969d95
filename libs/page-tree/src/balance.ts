import { branchBytes, childBytes, type Branch } from './branch';
import { joinLeaves, splitLeaf } from './leaf';
import { branchNode, childAt, leafNode, type Node } from './node';
import { PAGE_BYTES, PAGE_BYTES_MIN } from './page';

// The shape depends on the entries and on the order of changes alone, never on when versions were made: members that take
// over a state must go on to the same digests as those that computed it.

/** Two nodes in place of one that is too large, and the separator between them. */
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

/** Splits a child until its parts fit: a large value in the middle of a leaf makes three. False when it fits as it is. */
function splitChild(parent: Branch<Node>, index: number): boolean {
  const parts = split(childAt(parent, index));
  if (parts === undefined) return false;
  parent.children.splice(index, 1, parts[0], parts[2]);
  parent.separators.splice(index, 0, parts[1]);
  splitChild(parent, index + 1);
  splitChild(parent, index);
  return true;
}

/** Makes one node of a child and the one after it. */
function joinChildren(parent: Branch<Node>, index: number): void {
  const [left, right] = [childAt(parent, index), childAt(parent, index + 1)];
  const between = parent.separators.splice(index, 1);
  const joined =
    left.branch === undefined || right.branch === undefined
      ? leafNode(joinLeaves(left.bytes, right.bytes))
      : branchNode({
          separators: [...left.branch.separators, ...between, ...right.branch.separators],
          children: [...left.branch.children, ...right.branch.children],
        });
  parent.children.splice(index, 2, joined);
}

/** Bytes of a node's page. */
export const sizeOf = ({ digest, bytes, replaced, branch }: Node): number =>
  branch === undefined || digest !== undefined || replaced !== undefined ? bytes.length : branchBytes(branch);

/** Sees to the size of a child that had `bytesBefore` before a change. The parent belongs to no version. True when its separators have changed. */
export function balanceChild(parent: Branch<Node>, index: number, bytesBefore: number): boolean {
  const bytes = sizeOf(childAt(parent, index));
  // Only one that shrinks: a small leaf beside a large value would be joined and split again with every write.
  const joins = bytes < PAGE_BYTES_MIN && bytes < bytesBefore && parent.children.length > 1;
  const first = joins ? Math.max(0, index - 1) : index;
  if (joins) joinChildren(parent, first);
  return splitChild(parent, first) || joins;
}

/** The root after a change: a level more where it has grown too large, and none with a single child. */
export function balanceRoot(root: Node): Node {
  const above: Branch<Node> = { separators: [], children: [root] };
  splitChild(above, 0);
  if (above.children.length > 1) return branchNode(above);
  return root.branch?.children.length === 1 ? balanceRoot(childAt(root.branch, 0)) : root;
}
