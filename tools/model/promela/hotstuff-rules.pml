/* The block tree, and the rules for locks, votes and decisions (Spec §4.1, §4.4, §4.5). */

#define ROOT 0

/* A block's index stands for its digest, so two blocks may differ although they have the same view and parent. */
typedef Block { byte view; byte parent }

/* The root and the certified blocks, up to index `newest`. The spare entry lets `oneBlockPerView` fail. */
Block blocks[VIEWS + 2];
byte newest;

#define viewOf(block)   blocks[block].view
#define parentOf(block) blocks[block].parent

/* `votedView` is the highest view in which the member has voted or that it has abandoned. */
typedef MemberState { byte votedView; byte locked }

/* Hidden variables are not part of the state. Each is written before it is read, within one d_step. */
hidden byte extends, mayVote, newlyDecided;
hidden byte at, oldLock;

/* Ends a line that src/hotstuff-cases.ts compares with the TypeScript rules. Each block has two digits. */
inline printTree() {
  for (at : 1 .. newest) { printf(" %d", 10 * viewOf(at) + parentOf(at)) }
  printf("\n")
}

/* Sets `extends`. A parent has a lower index than its children. */
inline findAncestor(block, ancestor) {
  at = block;
  do
  :: at > ancestor -> at = parentOf(at)
  :: else -> break
  od;
  extends = (at == ancestor)
}

/* Spec §4.5: a member that learns of a certified block locks its parent, unless the lock is at least as new. */
inline applyLockRule(member, block) {
  oldLock = member.locked;
  member.locked = (viewOf(parentOf(block)) > viewOf(oldLock) -> parentOf(block) : oldLock);
  printf("case lock %d %d %d", member.locked, oldLock, block);
  printTree()
}

/* Spec §4.5, rules 1 and 3. Sets `mayVote`. */
inline applyVotingRule(member, proposed) {
  findAncestor(proposed.parent, member.locked);
  mayVote = proposed.view > member.votedView && (extends || viewOf(proposed.parent) > viewOf(member.locked));
  printf("case vote %d %d %d %d %d", mayVote, member.votedView, member.locked, proposed.view, proposed.parent);
  printTree()
}

/* Spec §4.4: the last of three blocks in consecutive views decides the first. Sets `newlyDecided`, to ROOT if none. */
#define followsParent(block) (viewOf(block) == viewOf(parentOf(block)) + 1)
inline applyCommitRule(block) {
  newlyDecided = (followsParent(block) && followsParent(parentOf(block)) -> parentOf(parentOf(block)) : ROOT);
  printf("case commit %d %d", newlyDecided, block);
  printTree()
}
