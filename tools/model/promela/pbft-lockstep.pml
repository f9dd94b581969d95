/*
 * Two reductions that make more views affordable: the steps of an execution are sorted by view, and the honest members
 * are sorted by state between views. docs/model-checking.md explains why they lose no behaviour.
 */
hidden MemberState swapped;

#define rankOf(member) (100 * digitsOf(memory[member].vote) + digitsOf(memory[member].prepared))

inline sortPair(a, b) {
  if
  :: rankOf(a) > rankOf(b) ->
    copyState(swapped, memory[a]);
    copyState(memory[a], memory[b]);
    copyState(memory[b], swapped)
  :: else
  fi
}

/* No later step reads the messages of a view that has ended. `certified` and `decision` remain. */
inline dropMessages(ended) {
  sent[ended].proposals = 0;
  sent[ended].recovered = 0;
  for (d : 1 .. DIGESTS) {
    sent[ended].voters[d] = 0;
    sent[ended].committers[d] = 0
  }
}

proctype ViewChanges() {
  byte current;
end:
  do
  :: d_step {
      current < VIEWS - 1;
      dropMessages(current);
      current++;
      sortPair(0, 1);
      sortPair(1, 2);
      sortPair(0, 1);
      for (m : 0 .. HONEST - 1) {
        memory[m].view = current;
        copyState(disk[m], memory[m])
      }
      skip
    }
    /* This is a separate step, so that Spin computes the proposals only once for each sorted state. */
    d_step {
      for (m : 0 .. HONEST - 1) {
        add(sent[current].requesters, m);
        copyReport(sent[current].viewChange[m], memory[m])
      }
      proposeFrom(current);
      /* All NEW-VIEWs have been sent, so no later step reads the VIEW-CHANGEs. */
      for (m : 0 .. HONEST - 1) {
        setClaim(sent[current].viewChange[m].vote, 0, NONE);
        setClaim(sent[current].viewChange[m].prepared, 0, NONE)
      }
      observe()
    }
  od
}
