import { splitOf } from '@concordat/protocol';

/** The leaves of a subtree, from `start` up to but excluding `end`. */
export type LeafRange = readonly [start: number, end: number];

/** Returns true if the subtree's width is a power of two. Its hash then stays the same as the tree grows. */
export const isComplete = ([start, end]: LeafRange): boolean =>
  end - start === 1 || splitOf(end - start) * 2 === end - start;

/** One hash of an inclusion proof: the subtree that it covers, and the parent of that subtree. */
export interface PathStep {
  readonly sibling: LeafRange;
  readonly parent: LeafRange;
}

/** Returns the steps of a leaf's inclusion proof, from the leaf upward (RFC 9162 §2.1.3.1). */
export function pathSteps(index: number, parent: LeafRange): PathStep[] {
  const [start, end] = parent;
  if (end - start === 1) return [];
  const split = start + splitOf(end - start);
  return index < split
    ? [...pathSteps(index, [start, split]), { sibling: [split, end], parent }]
    : [...pathSteps(index, [split, end]), { sibling: [start, split], parent }];
}

/** Returns the subtrees whose hashes form the consistency proof from the size `earlier` (RFC 9162 §2.1.4.1). */
export function consistencyRanges(earlier: number, [start, end]: LeafRange): LeafRange[] {
  if (earlier === end) return start === 0 ? [] : [[start, end]];
  const split = start + splitOf(end - start);
  return earlier <= split
    ? [...consistencyRanges(earlier, [start, split]), [split, end]]
    : [...consistencyRanges(earlier, [split, end]), [start, split]];
}
