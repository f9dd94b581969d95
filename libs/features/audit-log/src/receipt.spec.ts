import { portableHash as hash } from '@concordat/protocol';
import { LogChain, type ChainBase } from './chain';
import { baseOf, validateReceipts, isIncluded, pruningReceipt, type PruningReceipt } from './receipt';
import { decision, headOf, logOf, NOW, signerOf, SWARM_ID } from './testing/log';
import { verifyLog } from './verify';

const { chain, texts } = logOf(20);
const previousAt = (size: number): string => logOf(size).chain.previous;
const cut = (of: LogChain, size: number): PruningReceipt =>
  pruningReceipt(SWARM_ID, 'logger', of, { size, at: NOW }, signerOf('logger')).value;
const begun = (receipt: PruningReceipt): ChainBase => baseOf(hash, receipt) as ChainBase;

const first = cut(chain, 7);
const rest = new LogChain(hash, begun(first));
for (const text of texts.slice(7)) rest.take(text);

describe('an audit log whose oldest entries were pruned', () => {
  it('passes verification against its real Merkle roots, and fails against a forged root', () => {
    const heads = [7, 8, 13, 20].map((size) => headOf(chain, size).value);
    expect(verifyLog(hash, texts.slice(7), heads, begun(first))).toMatchObject({ holds: true, size: 20 });
    const forged = heads.with(2, { ...heads[2]!, root: heads[1]!.root });
    expect(verifyLog(hash, texts.slice(7), forged, begun(first))).toMatchObject({ holds: false, index: 13 });
  });

  it('can be pruned again, and the signed record of that pruning must prove consistency with the first pruning', () => {
    expect(rest.append(decision(21), NOW, false)).toBe(logOf(20).chain.append(decision(21), NOW, false));
    const second = cut(rest, 12);
    expect(validateReceipts(hash, [first, second])).toBeUndefined();
    expect(validateReceipts(hash, [first, { ...second, growth: [] }])).toMatch(/^receipt 1: the log does not extend/);
  });

  it('still has a valid Merkle inclusion proof for a saved copy of a pruned entry', () => {
    const kept = {
      size: 7,
      root: first.root,
      index: 5,
      path: chain.tree.path(5, 7).map((bytes) => bytes.toHex()),
      entry: texts[5]!,
    };
    expect(isIncluded(hash, kept)).toBe(true);
    expect(isIncluded(hash, { ...kept, entry: texts[4]! })).toBe(false);
  });
});

it('a signed summary of pruned audit log entries is rejected if its size or Merkle root does not match its subtree roots', () => {
  expect(baseOf(hash, { ...first, size: 8 })).toBe(
    'a tree whose first 8 leaves are pruned needs 1 subtree roots of 32 bytes each',
  );
  expect(baseOf(hash, { ...first, root: previousAt(3) })).toBe('the root does not match the subtree roots');
});
