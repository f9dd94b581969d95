import type { ReplicaState } from '@concordat/consensus';
import type { Committee, MemberIndex, Millis, NodeId, View } from '@concordat/protocol';
import { viewConnectivity, type Connectivity } from './connectivity';
import { viewSplit, type SplitView } from './split';

/** The state of a member, as seen by another member. */
export type MemberState = 'healthy' | 'behind' | 'wrong-clock' | 'unreachable' | 'byzantine';

/** The status of one member, as seen by this member. */
export interface MemberView {
  readonly member: MemberIndex;
  readonly nodeId: NodeId;
  readonly state: MemberState;
  /**
   * The last sequence that the member reports as executed. Undefined if no recent message has arrived from the member.
   */
  readonly executed: number | undefined;
  /** The view that the member reports. Undefined if no recent message has arrived from the member. */
  readonly view: View | undefined;
  readonly isLeader: boolean;
  /**
   * True if messages from the member arrive here and the member does not report this member as unreachable. Always true
   * for this member itself.
   */
  readonly inReach: boolean;
  /** For a member with a wrong clock: how far the clock is ahead of the others. Negative if the clock is behind. */
  readonly clockAheadMs: number | undefined;
}

/**
 * The health of this member: `partitioned` if it cannot exchange messages with a quorum, `degraded` if there is any
 * other problem. It is `halted` after the execution of a batch has failed.
 */
type Health = 'healthy' | 'degraded' | 'partitioned' | 'halted';

/** The status of the swarm, as seen by one member. */
export interface SwarmView {
  readonly health: Health;
  /** All members, including this one, in the order of the member table. */
  readonly members: readonly MemberView[];
  /**
   * The number of healthy members, including this one. A healthy member is reachable, not isolated and not behind, has
   * a correct clock, and has no evidence against it.
   */
  readonly healthy: number;
  /** True if this member and the members with which it exchanges messages form a quorum. */
  readonly reachesQuorum: boolean;
  /**
   * True if some set of voting members can decide, because each member of the set reaches a quorum within the set. This
   * member need not belong to the set.
   */
  readonly consensusPossible: boolean;
  /** True if any one additional member can fail and the remaining members can still decide. */
  readonly canLoseOneMore: boolean;
  /**
   * The number of additional members that may crash or turn Byzantine while the rest can still decide. -1 if no known
   * set of members can decide.
   */
  readonly faultMargin: number;
  /**
   * How far this member lags: the number of sequences that at least f + 1 members report as executed, but that this
   * member has not executed.
   */
  readonly behind: number;
  /** The members against which this member has evidence. */
  readonly byzantine: readonly NodeId[];
  readonly connectivity: Connectivity;
  readonly split?: SplitView | undefined;
}

/** The options for evaluating the state of each member. */
export interface LivenessOptions {
  readonly committee: Committee;
  readonly self: MemberIndex;
  /** A member counts as unreachable after this long without a message. */
  readonly silenceMaxMs: number;
  /** A member counts as behind if it lags by more than this many sequences. */
  readonly lagMax: number;
  /** Returns the members whose clocks prevent them from voting. See `clocksApart`. */
  readonly clocksApart?: () => ReadonlyMap<MemberIndex, number>;
}

/**
 * Returns the highest sequence that at least f + 1 members report as executed (Spec §10). At least one of those members
 * is honest, so the swarm has really reached that sequence.
 */
function trustedHeight(committee: Committee, heights: readonly number[]): number {
  return [...heights].sort((a, b) => b - a)[committee.f] ?? 0;
}

function faultMarginOf(committee: Committee, { able, canLoseOneMore }: Connectivity): number {
  if (able.length === 0) return -1;
  return canLoseOneMore ? committee.f - (committee.n - able.length) : 0;
}

/**
 * Computes the status of the swarm from the latest reports of the other members. Unverified reports suffice, because
 * the result only describes the swarm and does not affect agreement.
 */
export function viewSwarm(state: ReplicaState, now: Millis, options: LivenessOptions): SwarmView {
  const { committee, self, silenceMaxMs, lagMax } = options;
  const apart = options.clocksApart?.() ?? new Map<MemberIndex, number>();
  const proven = new Set(state.proven);
  const peersByMember = new Map(
    state.peers
      .filter(({ receivedAt, silentFrom = receivedAt }) => now - silentFrom <= silenceMaxMs)
      .map((peer) => [peer.member, peer]),
  );
  const executedOf = (member: MemberIndex): number | undefined =>
    member === self ? state.executed : peersByMember.get(member)?.executed;
  const heights = [state.executed, ...[...peersByMember.values()].map(({ executed }) => executed)];
  const height = trustedHeight(committee, heights);
  const stateOf = (member: MemberIndex): MemberState => {
    if (proven.has(member)) return 'byzantine';
    const executed = executedOf(member);
    if (executed === undefined) return 'unreachable';
    if (apart.has(member)) return 'wrong-clock';
    return executed + lagMax < height ? 'behind' : 'healthy';
  };
  // With PBFT, a lagging member still votes. With HotStuff, a member can vote only if it has all earlier blocks.
  const mayLag = committee.table.engine === 'pbft';
  const votes = (member: MemberIndex): boolean => {
    const memberState = stateOf(member);
    return committee.isVoter(member) && (memberState === 'healthy' || (memberState === 'behind' && mayLag));
  };
  const idle = new Set(
    committee.indexesInOrder.filter((member) => stateOf(member) !== 'unreachable' && !votes(member)),
  );
  const connectivity = viewConnectivity({ committee, self, peers: [...peersByMember.values()], idle });
  const inReach = new Set(connectivity.inReach);
  const members = committee.table.members.map(({ nodeId }, index): MemberView => {
    const member = index as MemberIndex;
    return {
      member,
      nodeId,
      state: stateOf(member),
      executed: executedOf(member),
      view: member === self ? state.view : peersByMember.get(member)?.view,
      isLeader: member === state.leader,
      inReach: inReach.has(member),
      clockAheadMs: stateOf(member) === 'wrong-clock' ? apart.get(member) : undefined,
    };
  });
  const reachesQuorum = committee.isQuorum(connectivity.inReach);
  const diverged = [...peersByMember.values()].some(
    ({ executed, headDigest }) => executed === state.executed && headDigest !== state.headDigest,
  );
  const split = state.split && viewSplit(committee, state.split, connectivity.inReach);
  const wellHere = state.promisedView === state.view && stateOf(self) === 'healthy' && !diverged && split === undefined;
  const hasRoom = state.clients < committee.table.clientsMax;
  const allWell =
    members.every(({ state: memberState }) => memberState === 'healthy') && connectivity.down.length === 0;
  return {
    health: !reachesQuorum ? 'partitioned' : allWell && wellHere && hasRoom ? 'healthy' : 'degraded',
    members,
    healthy: members.filter(({ member, state: memberState }) => memberState === 'healthy' && committee.isVoter(member))
      .length,
    reachesQuorum,
    consensusPossible: connectivity.able.length > 0,
    canLoseOneMore: connectivity.canLoseOneMore,
    faultMargin: faultMarginOf(committee, connectivity),
    behind: Math.max(0, height - state.executed),
    byzantine: members.filter(({ state: memberState }) => memberState === 'byzantine').map(({ nodeId }) => nodeId),
    connectivity,
    split,
  };
}
