/* The rule that determines a new view's proposal at one sequence (Spec §3.4, §3.7). */

#define NONE 0  /* Digests are 1 to DIGESTS. One of them stands for the null digest, which has no special rule. */

/* A vote or a prepared certificate. The digest is NONE if there is none. */
typedef Claim { byte view; byte digest }

/* The content of a VIEW-CHANGE: the sender's last vote and its highest prepared certificate. */
typedef Report { Claim vote; Claim prepared }

#define setClaim(claim, newView, newDigest) claim.view = newView; claim.digest = newDigest
#define copyClaim(to, from)  setClaim(to, from.view, from.digest)
#define copyReport(to, from) copyClaim(to.vote, from.vote); copyClaim(to.prepared, from.prepared)

/* Hidden variables are not part of the state. Each is written before it is read, within one d_step. */
hidden byte selected;            /* Input: S, the senders of the VIEW-CHANGEs that the leader selected. */
hidden Report reports[MEMBERS];  /* Input: their VIEW-CHANGEs. */
hidden byte required;            /* Output: the digest in O, or NONE if the leader may propose any digest. */
hidden Claim certificate, candidate;
hidden byte sender, other, weight;

#define voteOf(member)     reports[member].vote
#define preparedOf(member) reports[member].prepared
#define isLater(claim, than) (claim.digest != NONE && (than.digest == NONE || claim.view > than.view))

inline findHighestCertificate() {
  setClaim(certificate, 0, NONE);
  for (sender : 0 .. MEMBERS - 1) {
    if
    :: has(selected, sender) && isLater(preparedOf(sender), certificate) -> copyClaim(certificate, preparedOf(sender))
    :: else
    fi
  }
}

/* The candidate's view is the highest u such that w(S) - F senders report the digest with view u or later. */
inline findCandidate() {
  setClaim(candidate, 0, NONE);
  for (sender : 0 .. MEMBERS - 1) {
    if
    :: has(selected, sender) && isLater(voteOf(sender), candidate) ->
      weight = 0;
      for (other : 0 .. MEMBERS - 1) {
        weight = weight + (has(selected, other) && voteOf(other).digest == voteOf(sender).digest &&
                           voteOf(other).view >= voteOf(sender).view)
      }
      if
      :: weight >= sizeOf(selected) - FAULTY -> copyClaim(candidate, voteOf(sender))
      :: else
      fi
    :: else
    fi
  }
}

/* The four digits of a selected VIEW-CHANGE, or -1. */
#define digitsOf(claim) (10 * claim.view + claim.digest)
#define printed(m) (has(selected, m) -> 100 * digitsOf(voteOf(m)) + digitsOf(preparedOf(m)) : -1)

inline applyNewViewRule() {
  findHighestCertificate();
  findCandidate();
  required = (isLater(candidate, certificate) -> candidate.digest : certificate.digest);
  /* src/new-view-cases.ts compares each of these lines with the TypeScript rules. */
  printf("case new-view %d %d %d %d %d\n", required, printed(0), printed(1), printed(2), printed(3))
}
