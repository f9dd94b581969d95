import { signedShape, signValue, type KeySigner, type Signed } from '@concordat/guards';
import { fromHex, verifyMerklePath, type Digest, type Hash } from '@concordat/protocol';
import { canonicalInteger, type Checked, hexDigest, id, list, record, string } from '@concordat/protocol/checks';
import type { ChainBase, LogChain } from './chain';
import { ENTRY_BYTES_MAX, entryLeaf } from './entry';
import { validateGrowth } from './head';
import { LogTree } from './log-tree';

const receiptShape = record({
  log: id,
  /** The number of pruned entries, counted from the start of the log. */
  size: canonicalInteger(1),
  /** The Merkle root of the pruned entries. */
  root: hexDigest,
  /**
   * The roots of the largest complete subtrees that cover the pruned entries, from left to right. These roots are
   * enough to compute the root of the log without the pruned entries.
   */
  roots: list(53, hexDigest),
  /** The leaf hash of the last pruned entry. */
  previous: hexDigest,
  /** The consistency proof (RFC 9162) from the previous receipt's root; empty for the first receipt. */
  growth: list(128, hexDigest),
  /** The time of pruning in milliseconds since 1970, by the logger's clock. */
  at: canonicalInteger(0),
});
/**
 * The record that the memory logger signs when it prunes the oldest entries. With this record, a verifier can still
 * compute the log's roots from the remaining entries.
 */
export type PruningReceipt = Checked<typeof receiptShape>;
/** Validates the shape of a signed pruning receipt. */
export const signedReceipt = signedShape(receiptShape);

/** Signs a receipt for pruning the first `size` entries. Throws a RangeError if the chain has no root for that size. */
export function pruningReceipt(
  swarmId: Digest,
  log: string,
  chain: LogChain,
  pruning: { readonly size: number; readonly at: number },
  signer: KeySigner,
): Signed<PruningReceipt> {
  const { tree } = chain;
  const previous = tree.leaf(pruning.size - 1).toHex();
  const earlier = tree.base.size;
  const root = tree.root(pruning.size).toHex();
  const roots = tree.baseAt(pruning.size).roots.map((bytes) => bytes.toHex());
  const growth = earlier === 0 ? [] : tree.consistency(earlier, pruning.size).map((bytes) => bytes.toHex());
  return signValue('log-pruning', swarmId, { log, root, roots, growth, previous, ...pruning }, signer);
}

/**
 * Returns the starting point for verifying the entries that remain after a pruning. Returns an error message if the
 * pruning receipt is inconsistent.
 */
export function baseOf(hash: Hash, { size, root, roots, previous }: PruningReceipt): ChainBase | string {
  const base = { size, roots: roots.map(fromHex), previous };
  try {
    return new LogTree(hash, base).root().toHex() === root ? base : 'the root does not match the subtree roots';
  } catch (error) {
    if (error instanceof RangeError) return error.message;
    throw error;
  }
}

/**
 * Verifies that each receipt extends the previous one, oldest first. Returns an error message if not. The caller must
 * verify the signatures.
 */
export function validateReceipts(hash: Hash, receipts: readonly PruningReceipt[]): string | undefined {
  for (const [index, receipt] of receipts.entries()) {
    const before = receipts[index - 1];
    const base = baseOf(hash, receipt);
    const problem = typeof base === 'string' ? base : before && validateGrowth(hash, before, receipt, receipt.growth);
    if (problem !== undefined) return `receipt ${String(index)}: ${problem}`;
  }
  return undefined;
}

/**
 * Validates the shape of an entry that was archived during pruning. The archived entry includes a Merkle proof that it
 * belongs to the tree whose root is in a pruning receipt.
 */
export const keptShape = record({
  /** The size of the tree that the inclusion proof is for. */
  size: canonicalInteger(1),
  root: hexDigest,
  index: canonicalInteger(0),
  path: list(64, hexDigest),
  /** The entry's text. */
  entry: string(ENTRY_BYTES_MAX),
});
/** An entry that was archived when its file was pruned. */
export type KeptEntry = Checked<typeof keptShape>;

/** Returns true if the inclusion proof shows that the entry is in the tree with the given size and root. */
export const isIncluded = (hash: Hash, { index, size, path, root, entry }: KeptEntry): boolean =>
  verifyMerklePath(hash, entryLeaf(entry), index, size, path.map(fromHex), fromHex(root));

/** Returns true if an archived entry's proof leads to the root of one of the receipts. */
export const isProvenBy = (hash: Hash, receipts: readonly Signed<PruningReceipt>[], kept: KeptEntry): boolean =>
  receipts.some(({ value }) => value.size === kept.size && value.root === kept.root) && isIncluded(hash, kept);
