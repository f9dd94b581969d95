/*
 * The swarm of both models: four members of equal weight, one of which is Byzantine (Spec §1, §2.1).
 *
 * The Byzantine member has no process. It signs every message that it can sign, so its signature is added to every
 * count. docs/model-checking.md explains why this and the other abstractions lose no behaviour.
 */
#define MEMBERS   4
#define FAULTY    1
#define QUORUM    3
#define HONEST    3  /* Members 0 to 2 are honest. */
#define BYZANTINE 3  /* The index of the Byzantine member. */

#if VIEWS > 9
#error "the rules print each view as one digit"
#endif

/* A set of members or digests is a bit mask. */
#define has(set, item)  (((set) >> (item)) & 1)
#define add(set, item)  set = set | (1 << (item))
#define sizeOf(members) (has(members, 0) + has(members, 1) + has(members, 2) + has(members, 3))

/* These take the set of honest members that have signed a message. */
#define isQuorum(signers)    (sizeOf(signers) + FAULTY >= QUORUM)
#define isUnanimous(signers) (sizeOf(signers) + FAULTY == MEMBERS)

/* A search checks all safety properties, unless -DONLY=name selects one property or reachability goal. */
#ifdef ONLY
#define checkProperties() assert(ONLY)
#else
#define checkProperties() assertSafety()
#endif
