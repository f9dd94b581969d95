import { type AnswerOf, VERSION } from '@concordat/api';
import { type ReplicaState } from '@concordat/consensus';
import {
  type Committee,
  encodeEpochTable,
  type Member,
  type MemberIndex,
  operatorThresholdOf,
  PROTOCOL_VERSION,
  REPUTATION_ONE,
  toBase64Url,
} from '@concordat/protocol';
import { type Connectivity, type Link, type MemberView } from '@concordat/gateway';
import { type DecisionStatistics } from '@concordat/storage';
import { type DiskReport } from '../disk/member-disk';
import { type DiagnosticsPort, type LogPort, type SharedStatePort } from '../member/member-port';
import { stateBytesMax } from '../member/memory-budget';
import { isPublicProblem } from '../member/logger-watch';
import { timeProblems } from '../member/time-problems';
import { brokerProblemOf, ownView, whyIdle } from '../member/unready';
import { type ReaderId } from './scoped-reads';

type ClusterStatus = AnswerOf<'get_cluster_status'>;

const reputationOf = (member: Member | undefined): number | null =>
  member === undefined ? null : member.reputation / REPUTATION_ONE;

const nextEpoch = ({ next }: ReplicaState): ClusterStatus['next_epoch'] =>
  next === undefined
    ? null
    : {
        epoch: next.epoch,
        first_sequence: next.baseSequence + 1,
        total_nodes: next.members.length,
        byzantine_threshold: next.f,
        nodes: next.members.map(({ nodeId }) => nodeId),
        table: toBase64Url(encodeEpochTable(next)),
      };

function statusOf(member: DiagnosticsPort): ClusterStatus['status'] {
  const { health } = member.swarm();
  return health === 'healthy' && timeProblems(member).length > 0 ? 'degraded' : health;
}

/** Builds the response of `get_health`. */
export function healthAnswer(member: LogPort & DiagnosticsPort): AnswerOf<'get_health'> {
  const { committee, nodeId } = member;
  const state = member.state();
  const swarm = member.swarm();
  const leader = committee.member(state.leader)?.nodeId ?? '';
  const own = committee.table.members.find((each) => each.nodeId === nodeId);
  const brokerProblem = brokerProblemOf(member);
  return {
    status: brokerProblem !== undefined && swarm.health === 'healthy' ? 'degraded' : statusOf(member),
    broker_problem: brokerProblem ?? null,
    problems: member.problems().filter(isPublicProblem),
    swarm_id: member.swarmId,
    node_id: nodeId,
    current_view: state.view,
    current_phase: state.phase,
    is_leader: leader === nodeId,
    leader_node: leader,
    byzantine_nodes: swarm.byzantine,
    out_of_reach: swarm.members.filter(({ inReach }) => !inReach).map((other) => other.nodeId),
    total_nodes: committee.n,
    byzantine_threshold: committee.f,
    epoch: state.epoch,
    epoch_ends_at: state.boundary === 0 ? null : state.boundary,
    votes: state.votes,
    isolated: own?.isolated === true,
    reputation_score: reputationOf(own),
    total_decisions: state.totalDecided,
    consensus_history_size: member.decisions.statistics.requests.decided,
    protocol: PROTOCOL_VERSION,
    public_keys: member.publicKeys().map((key) => toBase64Url(key)),
    release: VERSION,
    not_voting_because: member.halt?.message ?? whyIdle(committee, ownView(swarm, nodeId)) ?? null,
    clock: member.clock(),
    time: member.now(),
    time_decided_in: member.timeOrigin.proposal ?? null,
    clients: state.clients,
    clients_max: committee.table.clientsMax,
    oldest_waiting_ms: member.oldestWait().ageMs,
  };
}

/** Builds the response of `get_cluster_status`: the swarm as this member sees it. */
export function clusterStatusAnswer(
  member: SharedStatePort & LogPort & DiagnosticsPort,
  reader: ReaderId,
): ClusterStatus {
  const { committee } = member;
  const state = member.state();
  const swarm = member.swarm();
  const nodeStatus = (view: MemberView): ClusterStatus['node_statuses'][number] => {
    const { nodeId, member: index, state: memberState, executed, isLeader } = view;
    return {
      node_id: nodeId,
      state: memberState,
      is_leader: isLeader,
      reputation_score: reputationOf(committee.member(index)) ?? 0,
      isolated: committee.member(index)?.isolated === true,
      weight: committee.weightOf([index]),
      total_decisions: (executed === undefined ? undefined : member.decidedUpTo(executed)) ?? null,
      protocol: committee.member(index)?.protocol ?? 1,
      not_voting_because:
        (nodeId === member.nodeId ? member.halt?.message : undefined) ?? whyIdle(committee, view) ?? null,
    };
  };
  return {
    total_nodes: committee.n,
    healthy_nodes: swarm.healthy,
    byzantine_nodes: swarm.byzantine.length,
    byzantine_threshold: committee.f,
    quorum: committee.quorumWeight,
    can_tolerate_more_failures: swarm.canLoseOneMore && swarm.split === undefined,
    consensus_possible: swarm.consensusPossible && swarm.split === undefined,
    status: statusOf(member),
    problems: member.problems().filter((problem) => reader === undefined || isPublicProblem(problem)),
    connectivity: connectivityAnswer(committee, swarm.connectivity),
    node_statuses: swarm.members.map(nodeStatus),
    current_leader: committee.member(state.leader)?.nodeId ?? '',
    current_view: state.view,
    view_changes_count: member.views().changes,
    swarm: member.genesis.swarm,
    swarm_id: member.swarmId,
    epoch: state.epoch,
    epoch_ends_at: state.boundary === 0 ? null : state.boundary,
    next_epoch: nextEpoch(state),
    operator_threshold: operatorThresholdOf(state.next ?? committee.table),
    executed_sequence: state.executed,
    stable_sequence: state.stable,
    fast_path_share: committee.hasFastPath ? (member.fastPathShare() ?? null) : null,
    disk: diskAnswer(member.disk.report()),
    memory: {
      limit_bytes: member.memory.bytes,
      state_bytes_max: stateBytesMax(member.memory, member.shared.view.idempotencyBytes),
    },
    // The forecast names a client and shows its use, and the observers are values that others have proposed.
    ...(reader === undefined && { ticket_room: member.quotas.room ?? null, observers: member.observers.all }),
    oldest_waiting: member.lookup.oldestWaiting() ?? null,
  };
}

const finite = (value: number): number | null => (Number.isFinite(value) ? value : null);

const diskAnswer = (report: DiskReport): NonNullable<ClusterStatus['disk']> => ({
  used_bytes: report.usedBytes,
  limit_bytes: finite(report.limits.bytes),
  limit_age_ms: finite(report.limits.ageMs),
  limit_sequences: finite(report.limits.sequences),
  // Elastic file systems report several exbibytes.
  free_bytes: Number.isSafeInteger(report.freeBytes) ? report.freeBytes : null,
  reserve_bytes: report.reserveBytes,
  accepts_writes: !report.isFull,
  bytes_per_day: Math.round(report.bytesPerDay),
  days_left: finite(report.daysLeft),
});

function connectivityAnswer(
  committee: Committee,
  { groups, down, oneWay }: Connectivity,
): ClusterStatus['connectivity'] {
  const name = (member: MemberIndex): string => committee.member(member)?.nodeId ?? '';
  const link = ({ from, to }: Link) => ({ from: name(from), to: name(to) });
  return {
    groups: groups.map(({ members, weight }) => ({
      members: members.map(name),
      weight,
      quorum: weight >= committee.quorumWeight,
    })),
    links_down: down.map(link),
    one_way: oneWay.map(link),
  };
}

/** Computes the totals of the history from the decision store's statistics. */
export function historySums({ requests, durations, decidedByView }: DecisionStatistics) {
  const { decided, expired, refused } = requests;
  const ordered = decided + expired + refused;
  return {
    total_decisions: decided,
    success_rate: ordered === 0 ? null : decided / ordered,
    avg_duration_ms: durations.count === 0 ? null : durations.sumMs / durations.count,
    decisions_per_view: Object.fromEntries(decidedByView),
  };
}
