import type { Hash } from '@concordat/protocol';
import { FIRST, isChainError, LogChain, type ChainBase, type ChainError } from './chain';
import type { Placeholder } from './damage';
import type { LogHead } from './head';

/** The result of verifying a log. */
export type LogVerdict =
  { readonly holds: true; readonly size: number; readonly root: string } | ({ readonly holds: false } & ChainError);

/** Trusted heads to compare a log with, in any order. */
export type KnownHeads = readonly Pick<LogHead, 'size' | 'root'>[];

/**
 * Verifies the entries of an audit log, starting after the pruned ones (Spec §12.6). In the entries that `heads` cover,
 * it detects every edit, deletion, insertion, reordering or truncation, even by an attacker who has the logger's keys.
 * Never throws on invalid entries.
 */
export function verifyLog(
  hash: Hash,
  texts: Iterable<string>,
  heads: KnownHeads = [],
  base: ChainBase = FIRST,
): LogVerdict {
  const verifier = new ChainVerifier(hash, heads, base);
  for (const text of texts) {
    const error = verifier.add(text);
    if (error !== undefined) return { holds: false, ...error };
  }
  return verifier.finish();
}

/** The number of entries after which a verifier frees their hashes. */
const HASHES_MAX = 4_096;

/** Performs `verifyLog` one entry at a time, with constant memory. */
export class ChainVerifier {
  private readonly chain: LogChain;

  constructor(
    hash: Hash,
    private readonly heads: KnownHeads,
    base: ChainBase,
  ) {
    this.chain = new LogChain(hash, base);
  }

  /**
   * Verifies the next entry, or the position of its placeholder. After an error, the log is invalid and the verifier
   * must not be used again.
   */
  add(item: string | Placeholder): ChainError | undefined {
    const { chain } = this;
    if (chain.size - chain.tree.base.size === HASHES_MAX) {
      const reached = this.heads.filter(({ size }) => size <= chain.size);
      const mismatch = validateAgainstHeads(chain, reached);
      if (mismatch !== undefined) return mismatch;
      chain.tree.forget(chain.size);
    }
    if (typeof item === 'string') {
      const taken = chain.take(item);
      return isChainError(taken) ? taken : undefined;
    }
    if (item.index !== chain.size)
      return { index: chain.size, reason: `found entry ${String(item.index)} at this position` };
    chain.skip(item.damaged);
    return undefined;
  }

  /** Returns the verdict. `last` is a further head, which the caller requires to have the size of the log. */
  finish(last?: KnownHeads[number]): LogVerdict {
    const { chain, heads } = this;
    const mismatch = validateAgainstHeads(chain, last === undefined ? heads : [...heads, last]);
    return mismatch === undefined
      ? { holds: true, size: chain.size, root: chain.tree.root().toHex() }
      : { holds: false, ...mismatch };
  }
}

/**
 * Compares a log with trusted heads, and returns an error for the first mismatch. A head is skipped if its size is less
 * than the number of pruned entries.
 */
export function validateAgainstHeads({ tree, size }: LogChain, heads: KnownHeads): ChainError | undefined {
  for (const head of heads.toSorted((a, b) => a.size - b.size)) {
    if (head.size < tree.base.size) continue;
    const wrong = (reason: string): ChainError => ({ index: Math.min(size, head.size), reason });
    if (head.size > size)
      return wrong(`the log ends here, but a known log head shows that it had ${String(head.size)} entries`);
    if (tree.root(head.size).toHex() !== head.root)
      return wrong(`the first ${String(head.size)} entries do not match the root of a known head`);
  }
  return undefined;
}
