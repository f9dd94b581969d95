import type { Committee } from '@concordat/protocol';

/** A lease id and the lease's renewal count. */
export type Renewal = readonly [lease: number, renewals: number];

/** The members that have voted that a lease or ticket expired, and the epoch in which they voted. */
export interface ExpiryVotes {
  readonly expiredBy: readonly string[];
  readonly epoch: number;
}

/** A lease or an open ticket: an item that times out when enough members vote that it has expired. */
export interface Timed extends ExpiryVotes {
  readonly id: number;
  readonly ttlMs: number;
  /**
   * Identifies the current timeout period: a lease's renewal count, or a ticket's fence. An expiry vote is valid for
   * one period only.
   */
  readonly renewals: number;
  /** The work that ending this lease or ticket causes, measured as a number of attached keys and locks. */
  readonly attached: number;
  /**
   * The time at which the item expires at the latest, in milliseconds since 1970. This time applies even if a member
   * started its timer late.
   */
  readonly endsAt?: number;
  /** Present for an unordered lease. */
  readonly renewer?: string;
}

/**
 * Adds a member's expiry vote. Returns undefined if the member has already voted in this epoch. Votes from earlier
 * epochs are discarded, because each epoch may have different Byzantine members, whose votes could otherwise add up to
 * f + 1.
 */
export function withExpiryVote({ epoch }: Committee, votes: ExpiryVotes, node: string): ExpiryVotes | undefined {
  const before = votes.epoch === epoch ? votes.expiredBy : [];
  return before.includes(node) ? undefined : { expiredBy: [...before, node], epoch };
}

/**
 * Returns true if f + 1 members have voted for expiry. At least one of them is honest and has waited for the full
 * timeout.
 */
export const hasEnoughExpiryVotes = (committee: Committee, { expiredBy }: ExpiryVotes): boolean =>
  committee.hasHonest(expiredBy.flatMap((name) => committee.indexOf(name) ?? []));

/** Returns true if a quorum has voted for expiry. It shares an honest member with every quorum of acknowledgements. */
export const hasExpiryQuorum = (committee: Committee, { expiredBy }: ExpiryVotes): boolean =>
  committee.isQuorum(expiredBy.flatMap((name) => committee.indexOf(name) ?? []));
