import {
  merkleConsistency,
  merklePath,
  merkleRoot,
  portableHash as hash,
  utf8Bytes,
  verifyMerkleConsistency,
} from '@concordat/protocol';
import { LogTree, subtreeWidths } from './log-tree';

const SIZE = 21;
const leaves = Array.from({ length: SIZE }, (_, index) => utf8Bytes(`leaf ${String(index)}`));
const grown = (from: LogTree, upTo = SIZE): LogTree => {
  for (const leaf of leaves.slice(from.size, upTo)) from.append(leaf);
  return from;
};
const sizes = Array.from({ length: SIZE + 1 }, (_, size) => size);

it('LogTree returns the Merkle roots, paths and consistency proofs of RFC 9162 at every size', () => {
  const tree = grown(new LogTree(hash));
  for (const size of sizes) {
    const present = leaves.slice(0, size);
    expect(tree.root(size)).toEqual(merkleRoot(hash, present));
    for (let index = 0; index < size; index++) {
      expect(tree.path(index, size)).toEqual(merklePath(hash, present, index));
      expect(tree.consistency(index + 1, size)).toEqual(merkleConsistency(hash, present, 0, index + 1));
    }
  }
});

it.each(sizes)('LogTree returns the same roots and proofs when restored without its first %i leaves', (lost) => {
  const whole = grown(new LogTree(hash));
  const tree = grown(new LogTree(hash, whole.baseAt(lost)));
  for (let size = lost; size <= SIZE; size++) {
    expect(tree.root(size)).toEqual(whole.root(size));
    for (let index = lost; index < size; index++) expect(tree.path(index, size)).toEqual(whole.path(index, size));
    if (lost > 0) {
      const range = { start: 0, end: lost, root: whole.root(lost) };
      expect(verifyMerkleConsistency(hash, range, size, tree.consistency(lost, size), whole.root(size))).toBe(true);
    }
    expect(tree.baseAt(size)).toEqual(whole.baseAt(size));
  }
});

it.each(sizes)('LogTree keeps its root and paths after pruning its first %i leaves in two steps', (lost) => {
  const [tree, whole] = [grown(new LogTree(hash), lost), grown(new LogTree(hash))];
  tree.forget(Math.floor(lost / 2));
  tree.forget(lost);
  grown(tree);
  expect([tree.base, tree.root()]).toEqual([whole.baseAt(lost), whole.root()]);
  for (let index = lost; index < SIZE; index++)
    expect([tree.leaf(index), tree.path(index)]).toEqual([whole.leaf(index), whole.path(index)]);
});

it.each([
  ['the root at a future size', (tree: LogTree) => tree.root(SIZE + 1)],
  ['the root at a pruned size', (tree: LogTree) => tree.root(4)],
  ['the path of a pruned leaf', (tree: LogTree) => tree.path(4)],
  ['the path of a future leaf', (tree: LogTree) => tree.path(SIZE)],
  ['a consistency proof from a pruned size', (tree: LogTree) => tree.consistency(4)],
])('LogTree throws when asked for %s', (_, ask) => {
  const tree = grown(new LogTree(hash, grown(new LogTree(hash)).baseAt(5)));
  expect(() => ask(tree)).toThrow(RangeError);
});

it('LogTree rejects a pruned prefix that lacks a subtree root', () => {
  expect(() => new LogTree(hash, { size: 3, roots: [new Uint8Array(32)] })).toThrow(
    '3 leaves are pruned needs 2 subtree roots',
  );
});

it.each([
  [0, []],
  [1, [1]],
  [6, [4, 2]],
  [2 ** 40 + 5, [2 ** 40, 4, 1]],
])('subtreeWidths splits %i leaves into complete subtrees of widths %j', (size, widths) =>
  expect(subtreeWidths(size)).toEqual(widths),
);
