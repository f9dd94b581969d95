/*
 * Chained HotStuff, the linear engine (Spec §4). With -DVIEWS=n, the views are 1 to n.
 *
 * The leader of every view is treated as Byzantine. It proposes any number of blocks, each on any certified block of an
 * earlier view. Timeout certificates, which restrict that choice, are left out. The steps of an execution are sorted by
 * view, and within a view by block. docs/model-checking.md explains why this loses no behaviour.
 */
#include "swarm.pml"
#include "hotstuff-rules.pml"

MemberState memory[HONEST], disk[HONEST];
#define copyState(to, from) to.votedView = from.votedView; to.locked = from.locked

byte current = 1;  /* The view. */
Block proposal;
byte signers;      /* The honest members that signed VOTE for the proposal. */
byte voters;       /* The honest members that sent that VOTE. */
byte decided;      /* The highest block for which a commit certificate can be assembled. No member reads it. */

hidden byte agreement;        /* Each decided block extends the blocks that were decided before. */
hidden byte survival;         /* Each block that is certified after a decision extends the decided block. */
hidden byte oneBlockPerView;  /* No view has two certified blocks. */

inline assertSafety() { assert(agreement); assert(survival); assert(oneBlockPerView) }

/* A reachability goal: Spin must find a decision that leaves an earlier certified block on a dead branch. */
hidden byte noDecisionAfterFork;

inline certifyProposal() {
  oneBlockPerView = proposal.view > viewOf(newest);
  newest++;
  viewOf(newest) = proposal.view;
  parentOf(newest) = proposal.parent;
  findAncestor(newest, decided);
  survival = extends;
  applyCommitRule(newest);
  /* Two blocks conflict if neither extends the other. */
  if
  :: newlyDecided > decided -> findAncestor(newlyDecided, decided); decided = newlyDecided
  :: else -> findAncestor(decided, newlyDecided)
  fi;
  agreement = extends;
  noDecisionAfterFork = decided == ROOT || parentOf(decided) == decided - 1;
  checkProperties()
}

/* A member applies the parent's certificate, which the PROPOSAL contains, before the voting rule. */
inline receiveProposal(member) {
  applyLockRule(memory[member], proposal.parent);
  applyVotingRule(memory[member], proposal);
  if
  :: mayVote -> memory[member].votedView = proposal.view; add(signers, member)
  :: else
  fi
}

inline syncOrCrash(member) {
  if
  /* Spec §4.7: the VOTE is sent after the vote and the lock are synced. */
  :: has(signers, member) -> copyState(disk[member], memory[member]); add(voters, member)
  /* Spec §6.4: a crash before the sync loses the step. A lost PROPOSAL has the same result. */
  :: copyState(memory[member], disk[member])
  fi
}

/* The honest members are interchangeable, so they are sorted by state after each step. */
hidden MemberState swapped;
#define rankOf(member) (256 * memory[member].votedView + memory[member].locked)
#define swap(states, a, b) copyState(swapped, states[a]); copyState(states[a], states[b]); copyState(states[b], swapped)
inline sortPair(a, b) {
  if
  :: rankOf(a) > rankOf(b) -> swap(memory, a, b); swap(disk, a, b)
  :: else
  fi
}

#define newestOfEarlierViews (viewOf(newest) == current -> newest - 1 : newest)

active proctype Swarm() {
  byte m, chosen;
  do
  :: atomic {
      if
      /* Spec §4.3: the leader proposes a block, and collects the votes. */
      :: select (chosen : ROOT .. newestOfEarlierViews);
        proposal.view = current;
        proposal.parent = chosen;
        d_step { receiveProposal(0); receiveProposal(1); receiveProposal(2) }
        syncOrCrash(0); syncOrCrash(1); syncOrCrash(2);
        if
        :: isQuorum(voters) -> d_step { certifyProposal() }
        :: else
        fi
      /* Spec §4.5: a member learns of any certificate, from any message. */
      :: select (m : 0 .. HONEST - 1);
        select (chosen : ROOT .. newest);
        skip;  /* Spin forbids the jump from the end of `select` into a d_step. */
        d_step { applyLockRule(memory[m], chosen); copyState(disk[m], memory[m]) }
      /* Spec §4.6: the view ends. */
      :: current < VIEWS ->
        for (m : 0 .. HONEST - 1) { memory[m].votedView = current; disk[m].votedView = current }
        current++
      fi;
      d_step {
        sortPair(0, 1); sortPair(1, 2); sortPair(0, 1);
        m = 0; chosen = ROOT; signers = 0; voters = 0; proposal.view = 0; proposal.parent = ROOT
      }
    }
  od
}
