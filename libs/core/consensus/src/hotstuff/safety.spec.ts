import type { Block, View } from '@concordat/protocol';
import { Safety } from './safety';
import { blockOn, createTree, ROOT, ROOT_REFERENCE, rowOf } from '../testing/blocks';

/** Returns a member that has these blocks, and a certificate for each except the last. */
function memberWith(...blocks: readonly Block[]): { readonly safety: Safety; readonly add: (block: Block) => Block } {
  const tree = createTree();
  const safety = new Safety(tree, ROOT_REFERENCE);
  const add = (block: Block): Block => {
    expect(tree.add(block)).toBeUndefined();
    safety.certified(block.parent.digest);
    return block;
  };
  blocks.forEach(add);
  return { safety, add };
}

describe('HotStuff voting rule', () => {
  it('allows one vote per view, and none in an earlier view', () => {
    const [a, b] = rowOf(1, 3) as [Block, Block];
    const { safety, add } = memberWith(a);
    expect(safety.refusalOf(a)).toBeUndefined();
    safety.voted(a.view);
    expect(safety.refusalOf(a)).toBe('voted-already');
    const rival = add(blockOn(undefined, 1, 'rival'));
    expect(safety.refusalOf(rival)).toBe('voted-already');
    add(b);
    safety.voted(b.view);
    const late = add(blockOn(a, 2));
    expect(safety.refusalOf(late)).toBe('voted-already');
  });

  it('forbids a member to vote in a view after it has timed out in a later view', () => {
    const [a, b] = rowOf(4, 6) as [Block, Block];
    const { safety } = memberWith(a, b);
    safety.timedOut(5 as View);
    expect(safety.refusalOf(a)).toBe('voted-already');
    expect(safety.refusalOf(b)).toBeUndefined();
  });

  it('forbids a vote for an unknown block', () => {
    expect(memberWith().safety.refusalOf(blockOn(undefined, 1))).toBe('unknown-block');
  });
});

describe("a HotStuff member's locked block", () => {
  const [a, b, c] = rowOf(1, 2, 3) as [Block, Block, Block];

  it('advances to a block once both that block and its child have a quorum certificate', () => {
    const { safety, add } = memberWith(a);
    expect(safety.state.locked.digest).toBe(ROOT.digest);
    add(b);
    expect(safety.state).toMatchObject({ locked: { view: 0 } });
    add(c);
    expect(safety.state).toMatchObject({ locked: { view: 1, digest: a.digest } });
  });

  it('does not change when an older block is certified', () => {
    const { safety, add } = memberWith(a, b, c);
    const before = safety.state;
    const [x, y] = [blockOn(undefined, 1, 'x'), blockOn(undefined, 1, 'y')];
    add(x);
    add(y);
    safety.certified(x.digest);
    expect(safety.state).toEqual(before);
  });

  it("prevents a vote for a conflicting block, unless that block's parent was certified in a later view than the locked block", () => {
    const { safety, add } = memberWith(a, b, c);
    const old = add(blockOn(undefined, 4, 'old parent'));
    expect(safety.refusalOf(old)).toBe('against-the-lock');
    expect(safety.refusalOf(add(blockOn(a, 4, 'on the lock')))).toBeUndefined();
    const rival = add(blockOn(undefined, 2, 'rival'));
    // The member's locked block is from view 1, but a quorum voted for the rival block in view 2. That quorum proves
    // that the locked block was not decided, so the member may vote for the rival's child.
    expect(safety.refusalOf(add(blockOn(rival, 5)))).toBeUndefined();
  });

  it('is restored after a restart', () => {
    const tree = createTree();
    [a, b, c].forEach((block) => expect(tree.add(block)).toBeUndefined());
    const { state } = memberWith(a, b, c).safety;
    const restarted = new Safety(tree, ROOT_REFERENCE);
    restarted.restore({ ...state, votedView: 3 as View });
    const old = blockOn(undefined, 4, 'old parent');
    expect(tree.add(old)).toBeUndefined();
    expect(restarted.refusalOf(old)).toBe('against-the-lock');
    expect(restarted.refusalOf(c)).toBe('voted-already');
  });

  it('is replaced by a newer block on another fork when the member learns that the newer block was committed', () => {
    const tree = createTree();
    const safety = new Safety(tree, ROOT_REFERENCE);
    const lost = rowOf(1, 2, 3) as [Block, Block, Block];
    lost.forEach((block) => expect(tree.add(block)).toBeUndefined());
    safety.certified(lost[1].digest);
    // Meanwhile the other members have decided a different block. This member learns of the decision from the block's
    // certificate.
    const decided = blockOn(undefined, 4, 'decided');
    const next = blockOn(decided, 5);
    expect([tree.add(decided), tree.add(next)]).toEqual([undefined, undefined]);
    expect(safety.refusalOf(decided)).toBe('against-the-lock');
    tree.commit(decided.digest);
    expect(safety.refusalOf(next)).toBeUndefined();
    const tip = { view: decided.view, digest: decided.digest };
    expect(safety.state).toMatchObject({ locked: tip });
  });
});
