import { invariant, type Digest } from '@concordat/protocol';
import { childIndex, childrenOf, separatorAfter, startsIn, type Starts } from './branch';
import { entriesIn, valueIn } from './leaf';
import { compareKey, isLeaf, type Page } from './page';

/** The children of an inner page. */
export interface Branch {
  starts: Starts;
  readonly children: Node[];
}

/** A page in memory. A node that has a digest belongs to a committed version and is immutable. */
export interface Node {
  digest: Digest | undefined;
  /** The encoded page. In an uncommitted branch, the digests of the changed children are marked as stale. */
  bytes: Uint8Array;
  readonly branch: Branch | undefined;
  /** The reused buffer that holds the bytes of a draft. No view of it may leave the tree. */
  draft: Uint8Array | undefined;
}

export type BranchNode = Node & { readonly branch: Branch };

/** Creates an uncommitted leaf node. */
export const leafNode = (bytes: Uint8Array): Node => ({
  digest: undefined,
  bytes,
  branch: undefined,
  draft: undefined,
});

/** Creates an uncommitted branch node, which may modify `bytes` and `children`. */
export const branchNode = (bytes: Uint8Array, children: Node[], starts = startsIn(bytes)): BranchNode => ({
  digest: undefined,
  bytes,
  branch: { starts, children },
  draft: undefined,
});

export const isBranch = (node: Node): node is BranchNode => node.branch !== undefined;

/** Returns the child at an index, which must exist. */
export function childAt({ children }: Branch, index: number): Node {
  const child = children[index];
  invariant(child !== undefined, 'a branch must have one more child than separators');
  return child;
}

const childFor = ({ bytes, branch }: BranchNode, key: Uint8Array): Node =>
  childAt(branch, childIndex(bytes, branch.starts, key));

/** Returns the nodes from `root` to the leaf whose key range includes the key. */
export const pathTo = (root: Node, key: Uint8Array): Node[] =>
  isBranch(root) ? [root, ...pathTo(childFor(root, key), key)] : [root];

function leafFor(root: Node, key: Uint8Array): Node {
  let node = root;
  while (isBranch(node)) node = childFor(node, key);
  return node;
}

/** Returns the key's value, or undefined if the key is absent. */
export function valueBelow(root: Node, key: Uint8Array): Uint8Array | undefined {
  const { bytes, draft } = leafFor(root, key);
  const value = valueIn(bytes, key);
  return draft === undefined ? value : value?.slice();
}

export const valueLengthBelow = (root: Node, key: Uint8Array): number | undefined =>
  valueIn(leafFor(root, key).bytes, key)?.length;

/** Yields the keys and values in ascending order, from the key `from` until a key lacks the prefix. */
export function* entriesBelow(
  root: Node,
  from: Uint8Array,
  prefix?: Uint8Array,
): Generator<readonly [Uint8Array, Uint8Array]> {
  // Descending again for each leaf is cheaper than passing each entry through a generator for each level.
  for (let start = from; ;) {
    let node = root;
    let fork: BranchNode | undefined;
    let forkIndex = 0;
    while (isBranch(node)) {
      const index = childIndex(node.bytes, node.branch.starts, start);
      if (index < node.branch.children.length - 1) [fork, forkIndex] = [node, index];
      node = childAt(node.branch, index);
    }
    for (const entry of entriesIn(node.bytes, start)) {
      const [key, value] = entry;
      if (prefix !== undefined && compareKey(key, prefix, 0, Math.min(key.length, prefix.length)) !== 0) return;
      yield node.draft === undefined ? entry : [key.slice(), value.slice()];
    }
    if (fork === undefined) return;
    start = separatorAfter(fork.bytes, fork.branch.starts, forkIndex);
  }
}

/** Returns the number of levels from a node down to its leaves. All leaves have the same depth. */
export const heightOf = ({ branch }: Node): number => (branch === undefined ? 1 : 1 + heightOf(childAt(branch, 0)));

/** Returns the children of all nodes of one level, in key order. */
export function levelBelow(level: readonly Node[]): Node[] {
  const below: Node[] = [];
  for (const { branch } of level) if (branch !== undefined) below.push(...branch.children);
  return below;
}

/** Returns the page of a committed node. */
export function pageOf({ digest, bytes }: Node): Page {
  invariant(digest !== undefined, 'every page of a committed version must have a digest');
  return { digest, bytes };
}

/** Builds the node for a page whose digest was already verified. `nodeOf` resolves the digests of its children. */
export function committedNode({ digest, bytes }: Page, nodeOf: (digest: Digest) => Node): Node {
  // Use a plain Uint8Array, because `slice` on a Buffer does not copy.
  const plain = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  if (isLeaf(plain)) return { digest, bytes: plain, branch: undefined, draft: undefined };
  const children = childrenOf(plain).map((child) => nodeOf(child));
  return { digest, bytes: plain, branch: { starts: startsIn(plain), children }, draft: undefined };
}
