import { type Committee } from '@concordat/protocol';
import { describeClockOffset, type MemberState, type MemberView, type SwarmView } from '@concordat/gateway';
import { type DiagnosticsPort, type StatusPort } from './member-port';

/** For each member state, the reason why it prevents the member from participating. */
const WHY: Readonly<Record<MemberState, (view: MemberView) => string | undefined>> = {
  healthy: () => undefined,
  behind: () => 'it has not caught up with the others',
  'wrong-clock': ({ clockAheadMs = 0 }) => describeClockOffset(clockAheadMs),
  unreachable: () => 'it is unreachable',
  byzantine: () => 'evidence proves it Byzantine',
};

/** Returns why a member currently does not vote, or undefined if it votes. */
export function whyIdle(committee: Committee, view: MemberView | undefined): string | undefined {
  if (view === undefined) return 'it is not a member';
  if (committee.member(view.member)?.isolated === true) return 'the members have isolated it';
  // With PBFT, a lagging member still votes.
  if (view.state === 'behind' && committee.table.engine === 'pbft') return undefined;
  return WHY[view.state](view);
}

/** Returns the entry for the given node in the swarm's status, or undefined if the node is not in the member table. */
export const ownView = ({ members }: SwarmView, nodeId: string): MemberView | undefined =>
  members.find((view) => view.nodeId === nodeId);

/**
 * Returns the reasons why a member is not participating. The list is empty if the member votes, exchanges messages with
 * a quorum, is not far behind, and has no proof that honest members' states differ.
 *
 * Two kinds of member count as participating although they do not vote. The first is a member whose request for a view
 * change no other member joined: it votes again as soon as the others need it. The second is a member with a wrong
 * clock, if the members with correct clocks are too few for a quorum. Without this exception, no member would serve
 * requests.
 */
function idleBecause(member: StatusPort): readonly string[] {
  if (member.halt !== undefined) return [member.halt.message];
  const swarm = member.swarm();
  const own = ownView(swarm, member.nodeId);
  const inTime = swarm.members.filter(({ state }) => state !== 'wrong-clock').map((view) => view.member);
  const isAlike = own?.state === 'wrong-clock' && !member.committee.isQuorum(inTime);
  const { split } = swarm;
  const reasons = [
    member.willStop || member.isLeaving ? 'it is about to stop' : undefined,
    member.state().votes ? undefined : 'it has no vote in this epoch',
    swarm.reachesQuorum ? undefined : 'it cannot exchange messages with a quorum',
    split === undefined || split.kind === 'blocked'
      ? undefined
      : `the members report different states after sequence ${split.sequence}`,
    own && !isAlike ? WHY[own.state](own) : undefined,
  ];
  return reasons.filter((reason) => reason !== undefined);
}

/** Returns the reasons why a member takes no calls from the shared API subjects, and submits no requests of its own. */
export const absentBecause = (member: StatusPort): readonly string[] =>
  member.migration === undefined ? idleBecause(member) : [...idleBecause(member), member.migration.message];

/**
 * Returns the reason why a member lacks required subscriptions, or undefined if it has them all. A member subscribes to
 * the shared API subjects only once it participates, so the broker may reject a subscription well after startup.
 */
export function brokerProblemOf(member: StatusPort): string | undefined {
  const { subscriptions } = member;
  const isSubscribing = !subscriptions.isServing() && absentBecause(member).length === 0;
  return subscriptions.problem() ?? (isSubscribing ? 'the broker has not confirmed its subscriptions yet' : undefined);
}

/**
 * Returns the reasons why a member is not ready. The list is empty if the member participates and has all required
 * subscriptions.
 *
 * A member whose migration waits for members of an older release is ready. A rollout replaces the next member only when
 * this one is ready, so each would otherwise wait for the other.
 */
export function unreadyBecause(member: StatusPort): readonly string[] {
  const reasons = member.migration?.awaitsRollout === true ? idleBecause(member) : absentBecause(member);
  return [...reasons, brokerProblemOf(member)].filter((reason) => reason !== undefined);
}

/**
 * Returns the reasons of `unreadyBecause`. If the member cannot reach a quorum, they include a different genesis. Peers
 * report their genesis without a signature, so the report must never be the only reason.
 */
export function explainUnready(member: DiagnosticsPort): readonly string[] {
  const causes = member.swarm().reachesQuorum
    ? []
    : member.problems().filter(({ code }) => code === 'genesis_mismatch');
  return [...unreadyBecause(member), ...causes.map(({ message }) => message)];
}
