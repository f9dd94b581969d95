import { concatBytes, Writer } from '@concordat/protocol';
import { compareKey, PAGE_BYTES, PAGE_KINDS } from './page';

// A leaf is encoded as its page kind, followed by its entries in ascending key order: u16 key length, u32 value length,
// key, value. Leaves stay encoded in memory, because one object per entry would need several times as
// much memory for a million entries.

const FIRST = 1;
const ENTRY_HEAD_BYTES = 6;

/** The only leaf of an empty tree. */
export const EMPTY_LEAF = Uint8Array.of(PAGE_KINDS.leaf);

const u16 = (leaf: Uint8Array, at: number): number => (leaf[at] ?? 0) * 0x100 + (leaf[at + 1] ?? 0);
const keyEnd = (leaf: Uint8Array, at: number): number => at + ENTRY_HEAD_BYTES + u16(leaf, at);
const entryEnd = (leaf: Uint8Array, at: number): number =>
  keyEnd(leaf, at) + u16(leaf, at + 2) * 0x1_0000 + u16(leaf, at + 4);
const keyAt = (leaf: Uint8Array, at: number): Uint8Array => leaf.subarray(at + ENTRY_HEAD_BYTES, keyEnd(leaf, at));
const valueAt = (leaf: Uint8Array, at: number): Uint8Array => leaf.subarray(keyEnd(leaf, at), entryEnd(leaf, at));

/**
 * Returns the byte range of the key's entry. If the key is absent, returns an empty range at the offset where it would
 * be inserted.
 */
function find(leaf: Uint8Array, key: Uint8Array): { readonly start: number; readonly end: number } {
  let at = FIRST;
  for (; at < leaf.length; at = entryEnd(leaf, at)) {
    const order = compareKey(leaf, key, at + ENTRY_HEAD_BYTES, keyEnd(leaf, at));
    if (order === 0) return { start: at, end: entryEnd(leaf, at) };
    if (order > 0) break;
  }
  return { start: at, end: at };
}

/** Returns a view of the key's value, or undefined if the key is absent. */
export function valueIn(leaf: Uint8Array, key: Uint8Array): Uint8Array | undefined {
  const { start, end } = find(leaf, key);
  return start === end ? undefined : valueAt(leaf, start);
}

/** Yields views of the keys and values, starting at the key `from`. */
export function* entriesIn(leaf: Uint8Array, from: Uint8Array): Generator<readonly [Uint8Array, Uint8Array]> {
  for (let at = find(leaf, from).start; at < leaf.length; at = entryEnd(leaf, at))
    yield [keyAt(leaf, at), valueAt(leaf, at)];
}

/** Returns the size of a value that is given in parts. */
export const lengthOf = (parts: readonly Uint8Array[]): number => parts.reduce((sum, { length }) => sum + length, 0);

/**
 * Returns a copy of the leaf with the key set to the concatenated parts, or removed if `parts` is undefined. The copy may
 * exceed the page size.
 */
export function leafWith(leaf: Uint8Array, key: Uint8Array, parts: readonly Uint8Array[] | undefined): Uint8Array {
  const { start, end } = find(leaf, key);
  if (parts === undefined) return concatBytes(leaf.subarray(0, start), leaf.subarray(end));
  const writer = new Writer(leaf.length - (end - start) + entryBytesOf(key, parts));
  writeEntry(writer.raw(leaf.subarray(0, start)), key, parts);
  return writer.raw(leaf.subarray(end)).bytes();
}

/** Returns the size of an entry, which is 0 for one that is removed. */
export const entryBytesOf = (key: Uint8Array, parts: readonly Uint8Array[] | undefined): number =>
  parts === undefined ? 0 : ENTRY_HEAD_BYTES + key.length + lengthOf(parts);

/** Like `leafWith`, but changes a leaf at the start of `buffer`, which must have room for the entry. Returns a view. */
export function editLeaf(
  buffer: Uint8Array,
  leaf: Uint8Array,
  key: Uint8Array,
  parts: readonly Uint8Array[] | undefined,
): Uint8Array {
  const { start, end } = find(leaf, key);
  const newEnd = start + entryBytesOf(key, parts);
  buffer.copyWithin(newEnd, end, leaf.length);
  if (parts !== undefined) writeEntry(new Writer(buffer.subarray(start)), key, parts);
  return buffer.subarray(0, newEnd + leaf.length - end);
}

function writeEntry(writer: Writer, key: Uint8Array, parts: readonly Uint8Array[]): void {
  writer.u16(key.length).u32(lengthOf(parts)).raw(key);
  for (const part of parts) writer.raw(part);
}

/** Returns a view of the lowest key of a leaf that is not empty. */
export const firstKeyIn = (leaf: Uint8Array): Uint8Array => keyAt(leaf, FIRST);

/** Returns the shortest key that is greater than `below` and not greater than `above`. */
export function separatorOf(below: Uint8Array, above: Uint8Array): Uint8Array {
  let shared = 0;
  while (shared < below.length && below[shared] === above[shared]) shared++;
  return above.slice(0, shared + 1);
}

/** Returns a view of all entries of a leaf. */
export const bodyOf = (leaf: Uint8Array): Uint8Array => leaf.subarray(FIRST);

/**
 * Splits the entries of a leaf into two views of about equal size, with the separator between them. Returns undefined if
 * the leaf fits into a page or has only one entry.
 */
export function splitLeaf(leaf: Uint8Array): readonly [Uint8Array, Uint8Array, Uint8Array] | undefined {
  if (leaf.length <= PAGE_BYTES) return undefined;
  let [last, cut] = [FIRST, entryEnd(leaf, FIRST)];
  if (cut === leaf.length) return undefined;
  while (entryEnd(leaf, cut) <= leaf.length / 2) [last, cut] = [cut, entryEnd(leaf, cut)];
  const separator = separatorOf(keyAt(leaf, last), keyAt(leaf, cut));
  return [leaf.subarray(FIRST, cut), separator, leaf.subarray(cut)];
}
