import { PAGES_CHUNK_BYTES, purposeDigest, type Digest, type Hash } from '@concordat/protocol';

/** A page is split above this size, unless it is a leaf with one entry. Members must agree on it: it decides the tree's shape. */
export const PAGE_BYTES = 4000;
/** A page below this size is merged with a neighbour. */
export const PAGE_BYTES_MIN = PAGE_BYTES / 4;
/** Small enough that a branch that must be split has four children. */
export const KEY_BYTES_MAX = 1024;
/** Of key and value together: a leaf with this one entry fits a CHUNK. */
export const ENTRY_BYTES_MAX = PAGES_CHUNK_BYTES - 16;

/** First byte of a page. */
export const PAGE_KINDS = { leaf: 0, branch: 1 } as const;

/** A page as it is stored and sent. */
export interface Page {
  readonly digest: Digest;
  readonly bytes: Uint8Array;
}

/** The address of a page. */
export const pageDigest = (hash: Hash, bytes: Uint8Array): Digest => purposeDigest(hash, 'state-page', bytes);

/** Negative when `bytes[start..end)` comes before `key` in the order of bytes, 0 when they are equal. */
export function compareKey(bytes: Uint8Array, key: Uint8Array, start = 0, end = bytes.length): number {
  const shared = Math.min(end - start, key.length);
  for (let i = 0; i < shared; i++) {
    const difference = (bytes[start + i] ?? 0) - (key[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return end - start - key.length;
}

/** By its first byte alone. */
export const isLeaf = (page: Uint8Array): boolean => page[0] === PAGE_KINDS.leaf;
