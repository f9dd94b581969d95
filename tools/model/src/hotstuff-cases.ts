import { createTree, ROOT_REFERENCE, Safety } from '@concordat/consensus/testing';
import { digest, invariant, NULL_DIGEST, sequence, view, type Block, type BlockReference } from '@concordat/protocol';

/** The engine's block tree and safety state, addressed by the model's block indexes. Index 0 is the root. */
class Member {
  readonly tree = createTree();
  readonly safety = new Safety(this.tree, ROOT_REFERENCE);
  private readonly blocks: BlockReference[] = [ROOT_REFERENCE];

  /** Decodes `printTree` in hotstuff-rules.pml. */
  constructor(printedTree: readonly number[]) {
    for (const digits of printedTree) this.add(Math.floor(digits / 10), digits % 10);
  }

  block(index: number): BlockReference {
    const block = this.blocks[index];
    invariant(block !== undefined, 'a case must name only blocks of its tree');
    return block;
  }

  add(inView: number, parentIndex: number): Block {
    const parent = this.block(parentIndex);
    const block: Block = {
      view: view(inView),
      sequence: sequence((this.tree.get(parent.digest)?.sequence ?? 0) + 1),
      parent,
      batch: NULL_DIGEST,
      digest: digest(String(this.blocks.length).padStart(64, 'b')),
    };
    invariant(this.tree.add(block) === undefined, "each block of the model must fit into the engine's tree");
    this.blocks.push(block);
    return block;
  }
}

/** Returns true if the engine locks the same block as `applyLockRule`. */
export function lockAgrees(newLock: number, [oldLock = NaN, certified = NaN, ...tree]: readonly number[]): boolean {
  const member = new Member(tree);
  member.safety.restore({ votedView: view(0), locked: member.block(oldLock) });
  member.safety.certified(member.block(certified).digest);
  return member.safety.state.locked.digest === member.block(newLock).digest;
}

/** Returns true if the engine votes exactly when `applyVotingRule` does. */
export function voteAgrees(mayVote: number, input: readonly number[]): boolean {
  const [votedView = NaN, locked = NaN, proposedView = NaN, parent = NaN, ...tree] = input;
  const member = new Member(tree);
  member.safety.restore({ votedView: view(votedView), locked: member.block(locked) });
  return Number(member.safety.refusalOf(member.add(proposedView, parent)) === undefined) === mayVote;
}

/** Returns true if the engine decides up to the same block as `applyCommitRule`. */
export function commitAgrees(decided: number, [certified = NaN, ...tree]: readonly number[]): boolean {
  const member = new Member(tree);
  const last = member.tree.decidedBy(member.block(certified).digest).at(-1) ?? ROOT_REFERENCE;
  return last.digest === member.block(decided).digest;
}
