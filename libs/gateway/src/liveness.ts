import type { ReplicaState } from '@concordat/consensus';
import type { Committee, MemberIndex, Millis, NodeId, View } from '@concordat/protocol';
import { viewConnectivity, type Connectivity } from './connectivity';

/** How a member is, as another one sees it. */
export type MemberState = 'healthy' | 'behind' | 'wrong-clock' | 'unreachable' | 'byzantine';

/** One member as this one sees it. */
export interface MemberView {
  readonly member: MemberIndex;
  readonly nodeId: NodeId;
  readonly state: MemberState;
  /** Last sequence that it says it executed; undefined when it was never heard. */
  readonly executed: number | undefined;
  /** View that it says it is in; undefined when it was never heard. */
  readonly view: View | undefined;
  readonly isLeader: boolean;
  /** It is heard here and does not say to miss this member; true for this member itself. */
  readonly inReach: boolean;
  /** Of a member with a wrong clock: by how much it is ahead of the others; negative for one that is behind. */
  readonly clockAheadMs: number | undefined;
}

/** How this member is: `partitioned` when it exchanges messages with no quorum, `degraded` when anything else is not as it should be. */
export type Health = 'healthy' | 'degraded' | 'partitioned';

/** The swarm as one member sees it. */
export interface SwarmView {
  readonly health: Health;
  /** In table order, this member among them. */
  readonly members: readonly MemberView[];
  /** Members that are as they should be, this one included: heard, not isolated, neither behind nor with a wrong clock, and with no proof against them. */
  readonly healthy: number;
  /** The members with which this one exchanges messages, itself included, weigh a quorum. */
  readonly reachesQuorum: boolean;
  /** Members that vote now, of whom each reaches a quorum of them, are there: this member need not be one. */
  readonly consensusPossible: boolean;
  /** One more member may fail, whichever it is, and the rest still decides. */
  readonly canLoseOneMore: boolean;
  /** So many more may fail or lie, whichever they are, and the rest still decides; -1 when nobody known can decide. */
  readonly faultMargin: number;
  /** Sequences that f + 1 members say they have executed, and this one has not. */
  readonly behind: number;
  /** Members against whom this member holds a proof. */
  readonly byzantine: readonly NodeId[];
  /** Who reaches whom. */
  readonly connectivity: Connectivity;
}

/** What a member is judged by. */
export interface LivenessOptions {
  readonly committee: Committee;
  readonly self: MemberIndex;
  /** Silence after which a member counts as unreachable. */
  readonly silenceMaxMs: number;
  /** Sequences that a member may lag before it counts as behind. */
  readonly lagMax: number;
  /** Members whose clocks keep them from voting; see clocksApart. */
  readonly clocksApart?: () => ReadonlyMap<MemberIndex, number>;
}

/**
 * The greatest sequence that f + 1 members say they have executed: at least one honest member is as far (Spec §10). What a
 * single one says about heights is worth nothing.
 */
function trustedHeight(committee: Committee, heights: readonly number[]): number {
  return [...heights].sort((a, b) => b - a)[committee.f] ?? 0;
}

function faultMarginOf(committee: Committee, { able, canLoseOneMore }: Connectivity): number {
  if (able.length === 0) return -1;
  return canLoseOneMore ? committee.f - (committee.n - able.length) : 0;
}

/** Judges the swarm by what this member last heard of the others. A claim is enough here: it decides nothing but what people are shown. */
export function viewSwarm(state: ReplicaState, now: Millis, options: LivenessOptions): SwarmView {
  const { committee, self, silenceMaxMs, lagMax } = options;
  const apart = options.clocksApart?.() ?? new Map<MemberIndex, number>();
  const proven = new Set(state.proven);
  const heard = new Map(
    state.peers.filter(({ heardAt }) => now - heardAt <= silenceMaxMs).map((peer) => [peer.member, peer]),
  );
  const executedOf = (member: MemberIndex): number | undefined =>
    member === self ? state.executed : heard.get(member)?.executed;
  const heights = [state.executed, ...[...heard.values()].map(({ executed }) => executed)];
  const height = trustedHeight(committee, heights);
  const stateOf = (member: MemberIndex): MemberState => {
    if (proven.has(member)) return 'byzantine';
    const executed = executedOf(member);
    if (executed === undefined) return 'unreachable';
    if (apart.has(member)) return 'wrong-clock';
    return executed + lagMax < height ? 'behind' : 'healthy';
  };
  // Who is behind votes all the same with PBFT. With HotStuff a vote needs all blocks below.
  const mayLag = committee.table.engine === 'pbft';
  const votes = (member: MemberIndex): boolean => {
    const its = stateOf(member);
    return committee.isVoter(member) && (its === 'healthy' || (its === 'behind' && mayLag));
  };
  const idle = new Set(
    committee.indexesInOrder.filter((member) => stateOf(member) !== 'unreachable' && !votes(member)),
  );
  const connectivity = viewConnectivity({ committee, self, heard: [...heard.values()], idle });
  const inReach = new Set(connectivity.inReach);
  const members = committee.table.members.map(({ nodeId }, index): MemberView => {
    const member = index as MemberIndex;
    return {
      member,
      nodeId,
      state: stateOf(member),
      executed: executedOf(member),
      view: member === self ? state.view : heard.get(member)?.view,
      isLeader: member === state.leader,
      inReach: inReach.has(member),
      clockAheadMs: stateOf(member) === 'wrong-clock' ? apart.get(member) : undefined,
    };
  });
  const reachesQuorum = committee.isQuorum(connectivity.inReach);
  const diverged = [...heard.values()].some(
    ({ executed, headDigest }) => executed === state.executed && headDigest !== state.headDigest,
  );
  const wellHere = state.promisedView === state.view && stateOf(self) === 'healthy' && !diverged;
  const hasRoom = state.clients < committee.table.clientsMax;
  const allWell = members.every(({ state: its }) => its === 'healthy') && connectivity.down.length === 0;
  return {
    health: !reachesQuorum ? 'partitioned' : allWell && wellHere && hasRoom ? 'healthy' : 'degraded',
    members,
    healthy: members.filter(({ member, state: its }) => its === 'healthy' && committee.isVoter(member)).length,
    reachesQuorum,
    consensusPossible: connectivity.able.length > 0,
    canLoseOneMore: connectivity.canLoseOneMore,
    faultMargin: faultMarginOf(committee, connectivity),
    behind: Math.max(0, height - state.executed),
    byzantine: members.filter(({ state: its }) => its === 'byzantine').map(({ nodeId }) => nodeId),
    connectivity,
  };
}
