import { checkEpochTable, type EngineName, type EpochTable, type Member } from './epoch-table';
import { epochTableHash } from './epoch-table-codec';
import type { Hash } from '../hash';
import { OBSERVER, type Digest, type Epoch, type MemberIndex, type NodeId, type View } from '../ids';
import { leaderSchedule } from './leader-schedule';
import { hadFeature } from '../protocol-version';
import { faultyWeightMax, quorumByCount, quorumByWeight } from './quorum';

/**
 * The number of consecutive views for which each leader stays in office (Spec §4.3, §5). HotStuff needs two, because a
 * decision requires certificates for three consecutive blocks, and the next view's leader collects each certificate.
 * Suppose that each of four members led only one view, and one member had crashed. That member would always be the
 * collector of the third certificate, so nothing would be decided.
 */
const VIEWS_PER_LEADER: Readonly<Record<EngineName, number>> = { pbft: 1, hotstuff: 2 };
/** A long term normally ends after a fixed time (ADR 62). It has enough views for that if each takes just over 1 ms. */
const VIEWS_PER_LONG_TERM = 4_096;

/** A validated member table with its quorum arithmetic and leader schedule. Immutable. */
export class Committee {
  readonly n: number;
  readonly f: number;
  /** The minimum weight of a quorum. With equal weights, this is floor((n + f) / 2) + 1 members. */
  readonly quorumWeight: number;
  /** F: the maximum total weight of any f members. */
  readonly faultyWeight: number;
  /** The members that are not isolated, in ascending order. */
  readonly voters: readonly MemberIndex[];
  /**
   * True if this epoch has the fast path: a sequence is decided after one round of votes if all members in `voters`
   * vote for it (Spec §3.7).
   */
  readonly hasFastPath: boolean;
  /** True if a HotStuff leader has many views, and a timeout certificate skips the rest of them (Spec §4.6). */
  readonly hasLongTerms: boolean;
  /** The number of consecutive views that make up one leader's term. */
  readonly viewsPerTerm: number;
  readonly hash: Digest;
  private readonly indexes = new Map<string, MemberIndex>();
  private readonly schedule: readonly MemberIndex[];

  /** Throws an EpochTableError if the member table is invalid. */
  constructor(
    readonly table: EpochTable,
    hash: Hash,
  ) {
    checkEpochTable(table);
    this.n = table.members.length;
    this.f = table.f;
    const weights = table.members.map((member) => member.weight);
    this.quorumWeight = table.weightedVoting ? quorumByWeight(weights, this.f) : quorumByCount(this.n, this.f);
    this.faultyWeight = faultyWeightMax(weights, this.f);
    this.voters = this.indexesInOrder.filter((member) => this.isVoter(member));
    this.hasFastPath =
      table.engine === 'pbft' && table.certificateForm === 'signature-list' && hadFeature(table, 'fastPath');
    this.hasLongTerms = table.engine === 'hotstuff' && hadFeature(table, 'longTerms');
    this.viewsPerTerm = this.hasLongTerms ? VIEWS_PER_LONG_TERM : VIEWS_PER_LEADER[table.engine];
    this.hash = epochTableHash(hash, table);
    table.members.forEach((member, index) => this.indexes.set(member.nodeId, index as MemberIndex));
    this.schedule = leaderSchedule(table);
  }

  get epoch(): Epoch {
    return this.table.epoch;
  }

  /** Returns the member at `index`, or undefined if the index is outside the member table. */
  member(index: MemberIndex): Member | undefined {
    return this.table.members[index];
  }

  /** Returns a node's member index, or undefined if the node is not a member. */
  indexOf(node: string): MemberIndex | undefined {
    return this.indexes.get(node);
  }

  /** All member indexes in ascending order. */
  get indexesInOrder(): readonly MemberIndex[] {
    return this.table.members.map((_, index) => index as MemberIndex);
  }

  /** Returns the leader of a view, from the epoch's repeating schedule (Spec §5). An isolated member never leads. */
  leaderOf(view: View): MemberIndex {
    return this.schedule[this.termOf(view) % this.schedule.length] as MemberIndex;
  }

  /** Returns the number of the term that contains a view. */
  termOf(view: View): number {
    return Math.floor(view / this.viewsPerTerm);
  }

  /** Returns the first view of the term after the one that contains `view`. */
  nextTermAfter(view: View): View {
    return ((this.termOf(view) + 1) * this.viewsPerTerm) as View;
  }

  /** Returns the view that a timeout certificate for `view` starts (Spec §4.6). */
  viewAfterTimeout(view: View): View {
    return this.hasLongTerms ? this.nextTermAfter(view) : ((view + 1) as View);
  }

  /** Returns true if the member is in the member table and is not isolated, so that its signatures count. */
  isVoter(member: MemberIndex): boolean {
    return this.table.members[member]?.isolated === false;
  }

  /** Returns the total weight of the distinct members. Isolated and unknown members have weight 0. */
  weightOf(members: Iterable<MemberIndex>): number {
    let weight = 0;
    for (const member of new Set(members)) if (this.isVoter(member)) weight += this.table.members[member]?.weight ?? 0;
    return weight;
  }

  /** Returns true if the distinct members form a quorum. */
  isQuorum(members: Iterable<MemberIndex>): boolean {
    return this.weightOf(members) >= this.quorumWeight;
  }

  /**
   * Returns true if there are at least f + 1 distinct voting members, so that at least one is honest. Counts members,
   * not weight (Spec §2.2).
   */
  hasHonest(members: Iterable<MemberIndex>): boolean {
    const distinct = new Set<MemberIndex>();
    for (const member of members) if (this.isVoter(member)) distinct.add(member);
    return distinct.size > this.f;
  }
}

/**
 * Returns a node's member index in an epoch. Returns OBSERVER if the node is not a member, or does not have the signing
 * key that the member table lists for it. The callback `has` returns true if the node has the private key for a public
 * key.
 */
export function memberIndexIn(
  committee: Committee,
  node: NodeId,
  has: (publicKey: Uint8Array) => boolean,
): MemberIndex {
  const index = committee.indexOf(node);
  const named = index === undefined ? undefined : committee.member(index)?.publicKey;
  return index !== undefined && named !== undefined && has(named) ? index : OBSERVER;
}
