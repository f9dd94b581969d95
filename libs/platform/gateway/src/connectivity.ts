import type { PeerState } from '@concordat/consensus';
import type { Committee, MemberIndex } from '@concordat/protocol';

/** A directed network link from one member to another. */
export interface Link {
  readonly from: MemberIndex;
  readonly to: MemberIndex;
}

/** A set of members that can reach each other, directly or through other members. */
interface MemberGroup {
  /** The members, in ascending order. */
  readonly members: readonly MemberIndex[];
  readonly weight: number;
}

/**
 * The network connectivity of the swarm as one member sees it, based on the messages that it receives and on its peers'
 * reports.
 */
export interface Connectivity {
  /**
   * The members with which this member can exchange messages in both directions, including this member itself, in
   * ascending order.
   */
  readonly inReach: readonly MemberIndex[];
  /** The links on which no message has arrived for a long time. */
  readonly down: readonly Link[];
  /** The links in `down` whose opposite direction works. */
  readonly oneWay: readonly Link[];
  /**
   * The groups of members that can reach each other. This member's group is first, and the others follow by descending
   * weight. Members listed in `silent` belong to no group.
   */
  readonly groups: readonly MemberGroup[];
  /**
   * The members from which neither this member nor any of its reachable peers receives messages. In ascending order.
   */
  readonly silent: readonly MemberIndex[];
  /**
   * The members that can decide together, because each of them reaches a quorum within this set. In ascending order,
   * and empty if no such set is known.
   */
  readonly able: readonly MemberIndex[];
  /** True if any one additional member can fail without exceeding f, and the remaining members can still decide. */
  readonly canLoseOneMore: boolean;
  /**
   * True if the members outside this member's group have enough weight to form a quorum. Unreachable members are
   * included, because they may still be able to reach each other.
   */
  readonly othersMayDecide: boolean;
}

/** One member's current observations of the swarm. */
export interface ConnectivityInput {
  readonly committee: Committee;
  readonly self: MemberIndex;
  /** The peers from which this member has recently received messages. */
  readonly peers: readonly Pick<PeerState, 'member' | 'unheard'>[];
  /** The members that are reachable but cannot be expected to vote, for example because they are isolated. */
  readonly idle: ReadonlySet<MemberIndex>;
}

type BrokenPairs = ReadonlyMap<MemberIndex, ReadonlySet<MemberIndex>>;

const ascending = (members: Iterable<MemberIndex>): MemberIndex[] => [...members].sort((a, b) => a - b);

/** Computes the connectivity of the swarm. The peers' reports are unverified, so the result is only for display. */
export function viewConnectivity({ committee, self, peers, idle }: ConnectivityInput): Connectivity {
  const reports = new Map(peers.map(({ member, unheard }) => [member, new Set(unheard)]));
  const unheard = committee.indexesInOrder.filter((member) => member !== self && !reports.has(member));
  if (committee.member(self) !== undefined) reports.set(self, new Set(unheard));
  const down: Link[] = [];
  for (const [to, lost] of reports) for (const from of ascending(lost)) if (from !== to) down.push({ from, to });
  const isDown = ({ from, to }: Link): boolean => reports.get(to)?.has(from) === true;
  const everyone = [...reports.keys()];
  const silent = unheard.filter((member) => everyone.every((by) => by === member || isDown({ from: member, to: by })));
  const known = committee.indexesInOrder.filter((member) => !silent.includes(member));
  const apart = brokenPairs(down);
  const groups = groupsOf(known, apart).map((members) => ({ members, weight: committee.weightOf(members) }));
  const own = groups.find(({ members }) => members.includes(self));
  const outside = committee.indexesInOrder.filter((member) => own?.members.includes(member) !== true);
  const able = ableTogether(
    committee,
    known.filter((member) => !idle.has(member)),
    apart,
  );
  return {
    inReach: ascending(
      [self, ...peers.map(({ member }) => member)].filter((member) => reports.get(member)?.has(self) !== true),
    ),
    down,
    oneWay: down.filter(({ from, to }) => reports.has(from) && !isDown({ from: to, to: from })),
    groups: groups.sort((a, b) => Number(b === own) - Number(a === own) || b.weight - a.weight),
    silent,
    able,
    canLoseOneMore: committee.n - able.length < committee.f && toleratesAnyLoss(committee, able, apart),
    othersMayDecide: committee.isQuorum(outside),
  };
}

/** Returns the pairs of members between which at least one direction is down, as a symmetric adjacency map. */
function brokenPairs(down: readonly Link[]): BrokenPairs {
  const apart = new Map<MemberIndex, Set<MemberIndex>>();
  const add = (one: MemberIndex, other: MemberIndex): void => {
    const others = apart.get(one) ?? new Set();
    apart.set(one, others.add(other));
  };
  for (const { from, to } of down) {
    add(from, to);
    add(to, from);
  }
  return apart;
}

/** Returns the connected components of the graph in which all members are linked except the pairs in `apart`. */
function groupsOf(members: readonly MemberIndex[], apart: BrokenPairs): MemberIndex[][] {
  const left = new Set(members);
  const groups: MemberIndex[][] = [];
  for (const first of members) {
    if (!left.delete(first)) continue;
    const group = [first];
    for (const member of group) {
      for (const other of left) {
        if (apart.get(member)?.has(other) === true) continue;
        left.delete(other);
        group.push(other);
      }
    }
    groups.push(ascending(group));
  }
  return groups;
}

/**
 * Returns the largest set of members in which every member can reach a quorum of members of that set. It repeatedly
 * removes the members that cannot, until none is left to remove.
 */
function ableTogether(committee: Committee, members: readonly MemberIndex[], apart: BrokenPairs): MemberIndex[] {
  let able = members;
  for (;;) {
    const reach = reachWithin(committee, able, apart);
    const next = able.filter((member) => reach(member) >= committee.quorumWeight);
    if (next.length === able.length) return ascending(able);
    able = next;
  }
}

/** Returns a function that gives the weight of those `members` that one of them can reach, including itself. */
function reachWithin(
  committee: Committee,
  members: readonly MemberIndex[],
  apart: BrokenPairs,
): (member: MemberIndex) => number {
  const within = new Set(members);
  const weight = committee.weightOf(within);
  return (member) => weight - committee.weightOf([...(apart.get(member) ?? [])].filter((other) => within.has(other)));
}

/**
 * Returns true if a quorum remains after the loss of any one member of `able`. A search for each member takes quadratic
 * time, so the search is skipped if every member reaches enough spare weight to cover that loss.
 */
function toleratesAnyLoss(committee: Committee, able: readonly MemberIndex[], apart: BrokenPairs): boolean {
  const spareWeight = Math.min(...able.map(reachWithin(committee, able, apart))) - committee.quorumWeight;
  return able.every((lost) => {
    if (committee.weightOf([lost]) <= spareWeight) return true;
    const others = able.filter((member) => member !== lost);
    return ableTogether(committee, others, apart).length > 0;
  });
}
