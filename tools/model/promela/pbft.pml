/*
 * PBFT with the fast path, at one sequence (Spec §3).
 *
 *   -DVIEWS=n    The views are 0 to n - 1.
 *   -DDIGESTS=n  The number of different proposals, at most 3.
 *   -DLOCKSTEP   The members change views together. Without it, each member changes views at any time.
 *
 * A message that was sent stays available. A member may act on it at any later time or never, which covers delay,
 * reordering, duplication and loss.
 */
#include "swarm.pml"
#include "new-view-rule.pml"

/* `view` is the promised view. A member votes in no other view (Spec §3.3). */
typedef MemberState { byte view; Claim vote; Claim prepared }
#define copyState(to, from) to.view = from.view; copyReport(to, from)

MemberState memory[HONEST], disk[HONEST];

/* The messages of one view. */
typedef Messages {
  byte requesters;               /* The honest members that sent VIEW-CHANGE for this view. */
  Report viewChange[HONEST];
  byte proposals;                /* The digests that the leader can propose. */
  byte recovered;                /* The digests that a NEW-VIEW without any prepared certificate requires. */
  byte voters[DIGESTS + 1];      /* By digest, the honest members that sent PRE-PREPARE or PREPARE. */
  byte committers[DIGESTS + 1]   /* By digest, the honest members that sent COMMIT. */
}

Messages sent[VIEWS];
byte certified[VIEWS];  /* The digests for which a prepared certificate can be assembled. */

mtype = { VOTE, COMMIT, VIEW_CHANGE };
hidden byte m, v, d;

#include "pbft-leader.pml"
#include "pbft-properties.pml"

inline send(member, kind) {
  v = memory[member].view;
  if
  :: kind == VOTE ->
    d = memory[member].vote.digest;
    add(sent[v].voters[d], member);
    if
    :: isQuorum(sent[v].voters[d]) && !has(certified[v], d) ->
      add(certified[v], d);
      proposeFrom(v + 1)  /* The Byzantine member can now report this certificate. */
    :: else
    fi
  :: kind == COMMIT -> add(sent[v].committers[memory[member].prepared.digest], member)
  :: kind == VIEW_CHANGE ->
    add(sent[v].requesters, member);
    copyReport(sent[v].viewChange[member], memory[member]);
    proposeFrom(v)
  fi;
  observe()
}

#define my memory[self]
#define isOfMyView(claim) (claim.digest != NONE && claim.view == my.view)

/* Chooses any digest of a set that is not empty. */
inline chooseFrom(digests) {
  if
  :: has(digests, 1) -> chosen = 1
  :: has(digests, 2) -> chosen = 2
  :: has(digests, 3) -> chosen = 3
  fi
}
#if DIGESTS > 3
#error "chooseFrom needs one line for each digest"
#endif

proctype Member(byte self) {
  mtype message;
  byte chosen;
end:
  do
  :: atomic {
      if
      /* Spec §3.1, §6.2: a member votes for at most one proposal in a view. */
      :: sent[my.view].proposals != 0 && !isOfMyView(my.vote) ->
        chooseFrom(sent[my.view].proposals);
        setClaim(my.vote, my.view, chosen);
        message = VOTE
      /* Spec §3.2, §3.7: a member stores the certificate when it commits. Its own vote need not be in it. */
      :: certified[my.view] != 0 && !isOfMyView(my.prepared) ->
        chooseFrom(certified[my.view]);
        setClaim(my.prepared, my.view, chosen);
        message = COMMIT
#ifndef LOCKSTEP
      /* Spec §3.3, §3.5: a timer may expire at any time. */
      :: my.view < VIEWS - 1 ->
        my.view++;
        message = VIEW_CHANGE
#endif
      fi;
      if
      /* Spec §6.2: the message is sent after the sync. */
      :: d_step { copyState(disk[self], my); send(self, message) }
      /* Spec §6.4: a crash before the sync loses the step. */
      :: d_step { copyState(my, disk[self]) }
      fi;
      message = 0;
      chosen = NONE
    }
  od
}

#ifdef LOCKSTEP
#include "pbft-lockstep.pml"
#endif

init {
  atomic {
    sent[0].proposals = ANY_DIGEST;  /* View 0 needs no NEW-VIEW. */
    run Member(0);
    run Member(1);
    run Member(2);
#ifdef LOCKSTEP
    run ViewChanges()
#endif
  }
}
