/*
 * A digest counts as decided as soon as a commit certificate can be assembled from the messages that were sent, even if
 * no member has received them (Spec §3.2, §3.7).
 */
#define isFast(view, digest) isUnanimous(sent[view].voters[digest])
#define isSlow(view, digest) isQuorum(sent[view].committers[digest])

Claim decision;  /* The decision with the lowest view. No member reads it. */

hidden byte agreement;  /* All decisions have the same digest. */
hidden byte survival;   /* In the views after a decision, no leader can propose another digest. */

inline assertSafety() { assert(agreement); assert(survival) }

/* Reachability goals. Each says that something never happens, and Spin must find a counterexample. */
hidden byte noFastDecision;       /* A digest is decided without any honest COMMIT. */
hidden byte noSlowDecision;       /* A digest is decided without the votes of all members. */
hidden byte noRecoveredDecision;  /* A later view recovers a decision from votes alone, and decides it again. */

#define isAfterDecision(later) (decision.digest != NONE && later > decision.view)

inline observe() {
  agreement = true;
  survival = true;
  noFastDecision = true;
  noSlowDecision = true;
  noRecoveredDecision = true;
  for (v : 0 .. VIEWS - 1) {
    survival = survival && !(isAfterDecision(v) && (sent[v].proposals & ~(1 << decision.digest)) != 0);
    for (d : 1 .. DIGESTS) {
      if
      :: isFast(v, d) || isSlow(v, d) ->
        agreement = agreement && (decision.digest == NONE || decision.digest == d);
        noFastDecision = noFastDecision && sent[v].committers[d] != 0;
        noSlowDecision = noSlowDecision && isFast(v, d);
        if
        :: isAfterDecision(v) -> noRecoveredDecision = noRecoveredDecision && !has(sent[v].recovered, d)
        :: else -> setClaim(decision, v, d)
        fi
      :: else
      fi
    }
  }
  checkProperties()
}
