/*
 * The leader of every view is treated as Byzantine. It sends every NEW-VIEW that an honest member would accept, and
 * every proposal that such a NEW-VIEW allows (Spec §3.4). An honest leader sends one of these.
 */
#define ANY_DIGEST ((1 << (DIGESTS + 1)) - 2)

hidden byte led, voteNumber, certificateNumber;

/* Numbers the claims: 0 is no claim, and 1 to n * DIGESTS are the claims of the views below n. */
#define setNumbered(claim, number) \
  setClaim(claim, (number == 0 -> 0 : (number - 1) / DIGESTS), (number == 0 -> NONE : (number - 1) % DIGESTS + 1))

inline sendNewView() {
  applyNewViewRule();
  if
  :: required == NONE -> sent[led].proposals = ANY_DIGEST
  :: else -> add(sent[led].proposals, required)
  fi;
  if
  :: required != NONE && certificate.digest == NONE -> add(sent[led].recovered, required)
  :: else
  fi
}

/*
 * The Byzantine member reports any vote or none, and any certificate that exists or none. Members reject a VIEW-CHANGE
 * unless both are from views below the requested view (Spec §A.3).
 */
#define lastNumber (has(selected, BYZANTINE) -> led * DIGESTS : 0)
inline tryEveryByzantineReport() {
  for (certificateNumber : 0 .. lastNumber) {
    setNumbered(preparedOf(BYZANTINE), certificateNumber);
    if
    :: certificateNumber == 0 || has(certified[preparedOf(BYZANTINE).view], preparedOf(BYZANTINE).digest) ->
      for (voteNumber : 0 .. lastNumber) {
        setNumbered(voteOf(BYZANTINE), voteNumber);
        sendNewView()
      }
    :: else
    fi
  }
}

/* Tries every quorum of VIEW-CHANGEs, in each view from `firstView` on that a quorum has requested. */
inline proposeFrom(firstView) {
  led = firstView;
  do
  :: led < VIEWS && isQuorum(sent[led].requesters) ->
    for (m : 0 .. HONEST - 1) { copyReport(reports[m], sent[led].viewChange[m]) }
    for (selected : 1 .. (1 << MEMBERS) - 1) {
      if
      :: sizeOf(selected) >= QUORUM && (selected & ~(sent[led].requesters | 1 << BYZANTINE)) == 0 ->
        tryEveryByzantineReport()
      :: else
      fi
    }
    led++
  :: else -> break
  od
}
