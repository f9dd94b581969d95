import { digestBytes, digestOfBytes, LayoutError, Writer, type Digest } from '@concordat/protocol';
import { compareKey, isLeaf, KEY_BYTES_MAX, PAGE_KINDS } from './page';

// A branch is an inner page of the tree. Child i contains the keys from separator i - 1 (inclusive) to separator i
// (exclusive). The encoding is the page kind, the first child's digest, and then for each further child its separator
// (with a u16 length) and its digest. Branches stay encoded in memory, like leaves, so that a change copies bytes and
// the garbage collector has no object to visit for each separator.

/** The offset of each child's digest in a branch page. */
export type Starts = readonly number[];

const FIRST = 1;
const DIGEST_BYTES = 32;
const LENGTH_BYTES = 2;
/** Stands for the digest of a child that is not committed yet. */
const STALE_DIGEST = new Uint8Array(DIGEST_BYTES);

/** The page of a branch with one child that is not committed yet. */
export const SINGLE_BRANCH = new Writer(FIRST + DIGEST_BYTES).u8(PAGE_KINDS.branch).raw(STALE_DIGEST).bytes();

const digestEnd = (starts: Starts, index: number): number => (starts[index] ?? 0) + DIGEST_BYTES;

/** Finds the digests in a branch page. Throws a LayoutError if the page is malformed. */
export function startsIn(page: Uint8Array): Starts {
  const starts = [FIRST];
  let end = FIRST + DIGEST_BYTES;
  while (end < page.length) {
    const length = (page[end] ?? 0) * 0x100 + (page[end + 1] ?? 0);
    if (length > KEY_BYTES_MAX) throw new LayoutError(`a branch page has a separator of ${length} bytes`);
    starts.push(end + LENGTH_BYTES + length);
    end += LENGTH_BYTES + length + DIGEST_BYTES;
  }
  if (end > page.length) throw new LayoutError('a branch page is truncated');
  return starts;
}

/** Returns the index of the child whose key range includes the key. */
export function childIndex(page: Uint8Array, starts: Starts, key: Uint8Array): number {
  let low = 0;
  let high = starts.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareKey(page, key, digestEnd(starts, middle) + LENGTH_BYTES, starts[middle + 1]) <= 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns a view of the separator that follows a child. */
export const separatorAfter = (page: Uint8Array, starts: Starts, index: number): Uint8Array =>
  page.subarray(digestEnd(starts, index) + LENGTH_BYTES, starts[index + 1]);

/** Returns the child digests of a page whose digest was already verified; none for a leaf. */
export const childrenOf = (page: Uint8Array): readonly Digest[] =>
  isLeaf(page) ? [] : startsIn(page).map((start) => digestOfBytes(page.subarray(start, start + DIGEST_BYTES)));

/** Notes in an uncommitted page that a child has changed, by clearing the first byte of its digest. */
export function markStale(page: Uint8Array, starts: Starts, index: number): void {
  page[starts[index] ?? 0] = 0;
}

/**
 * Writes the digests of the changed children into an uncommitted page. Most unchanged children are skipped, because each
 * would cause a CPU cache miss in a large tree. One whose digest starts with a zero gets the same digest again.
 */
export function refreshDigests(page: Uint8Array, starts: Starts, digestOf: (index: number) => Digest): void {
  starts.forEach((start, index) => {
    if (page[start] === 0) page.set(digestBytes(digestOf(index)), start);
  });
}

/**
 * Replaces the children `first` to `last` of the page at the start of `buffer` with one new child, or with two if a
 * separator is given. Returns a view.
 */
export function editBranch(
  buffer: Uint8Array,
  starts: Starts,
  [first, last]: readonly [number, number],
  separator: Uint8Array | undefined,
): Uint8Array {
  const [end, pageEnd] = [digestEnd(starts, last), digestEnd(starts, starts.length - 1)];
  const addedBytes = separator === undefined ? 0 : LENGTH_BYTES + separator.length + DIGEST_BYTES;
  const newEnd = digestEnd(starts, first) + addedBytes;
  buffer.copyWithin(newEnd, end, pageEnd);
  const writer = new Writer(buffer.subarray(starts[first])).raw(STALE_DIGEST);
  if (separator !== undefined) writer.short(separator).raw(STALE_DIGEST);
  return buffer.subarray(0, newEnd + pageEnd - end);
}

/** Merges two adjacent branches, and the separator between them. */
export const joinBranches = (left: Uint8Array, separator: Uint8Array, right: Uint8Array): Uint8Array =>
  new Writer(left.length + LENGTH_BYTES + separator.length + right.length - FIRST)
    .raw(left)
    .short(separator)
    .raw(right.subarray(FIRST))
    .bytes();

/** Splits a branch into two of about equal size, with the separator between them. */
export function splitBranch(page: Uint8Array, starts: Starts): readonly [Uint8Array, Uint8Array, Uint8Array] {
  const last = starts.findIndex((start) => start - FIRST >= page.length / 2) - 1;
  const right = page.slice((starts[last + 1] ?? 0) - FIRST);
  right[0] = PAGE_KINDS.branch;
  return [page.slice(0, digestEnd(starts, last)), separatorAfter(page, starts, last), right];
}
