import { type StatusPort } from './member-port';

/**
 * Returns whether this member is the leader and the other members can continue under the next leader. HotStuff has no
 * handover, because a leader that stops costs only one short view timeout.
 */
export function canHandOn(member: StatusPort): boolean {
  const { committee, self } = member;
  const { leader, view, promisedView } = member.state();
  if (committee.table.engine !== 'pbft' || leader !== self || promisedView !== view) return false;
  const { connectivity } = member.swarm();
  return committee.isQuorum(connectivity.inReach.filter((other) => other !== self));
}
