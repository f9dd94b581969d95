import { verifyProof, type Version } from '@concordat/page-tree';
import type { Digest, Hash } from '@concordat/protocol';
import { decodeEntry, placeOf } from './layout';
import type { Entry } from './results';

/** The pages that prove what a version has under a key, or that it has nothing. */
export const proveKey = (version: Version, key: string): Uint8Array[] => version.prove(placeOf('key', key));

/** What pages show of a key, from the digest of a tree that is trusted; a text that says why, when they show nothing. */
export function provenEntry(
  hash: Hash,
  root: Digest,
  key: string,
  pages: readonly Uint8Array[],
): Entry | null | string {
  const verdict = verifyProof(hash, root, placeOf('key', key), pages);
  if (!verdict.holds) return verdict.reason;
  return verdict.value === undefined ? null : decodeEntry(key, verdict.value);
}
