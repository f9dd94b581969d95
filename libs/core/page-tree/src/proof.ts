import { type Digest, type Hash } from '@concordat/protocol';
import { childIndex, childrenOf, startsIn } from './branch';
import { valueIn } from './leaf';
import { isLeaf, pageDigest } from './page';

/**
 * The result of verifying a proof: the key's value (undefined if the key is absent), or the reason why the proof is
 * invalid.
 */
export type ProofVerdict =
  { readonly holds: true; readonly value: Uint8Array | undefined } | { readonly holds: false; readonly reason: string };

/**
 * Verifies a key's proof by following untrusted pages from a trusted root digest. Each page's digest is verified before
 * the page is decoded.
 */
export function verifyProof(hash: Hash, root: Digest, key: Uint8Array, pages: readonly Uint8Array[]): ProofVerdict {
  let wanted: Digest | undefined = root;
  for (const [depth, page] of pages.entries()) {
    if (pageDigest(hash, page) !== wanted)
      return { holds: false, reason: `page ${depth} is not on the path from the root to the key` };
    if (isLeaf(page) && depth === pages.length - 1) return { holds: true, value: valueIn(page, key) };
    wanted = isLeaf(page) ? undefined : childrenOf(page)[childIndex(page, startsIn(page), key)];
  }
  return { holds: false, reason: 'the pages end before they reach a leaf' };
}
