import { FakeMember } from '../testing/fake-member';
import { type SubscriptionState } from './member-port';
import { unreadyBecause } from './unready';

const REFUSED: SubscriptionState = { problem: () => 'refused', isServing: () => true };
const UNCONFIRMED: SubscriptionState = { problem: () => undefined, isServing: () => false };
const AWAITS_ROLLOUT = { message: 'waits', awaitsRollout: true };

describe("a member's readiness check", () => {
  it.each([
    ['passes when the member votes and is up to date', {}, []],
    ['fails when no peer is reachable', { reachable: [] }, ['it cannot exchange messages with a quorum']],
    [
      "fails when peers do not receive the member's messages",
      { missing: { 0: [1], 2: [1] } },
      ['it cannot exchange messages with a quorum'],
    ],
    ['fails when the member is proven Byzantine', { proven: [1] }, ['evidence proves it Byzantine']],
    ['fails while the member is draining', { isLeaving: true }, ['it is about to stop']],
    ['fails when the broker rejects a subscription', { subscriptions: REFUSED }, ['refused']],
    [
      'fails until the broker confirms the subscriptions',
      { subscriptions: UNCONFIRMED },
      ['the broker has not confirmed its subscriptions yet'],
    ],
    ['fails during a migration', { migration: { message: 'migrates', awaitsRollout: false } }, ['migrates']],
    ['passes while a migration waits for the rollout', { migration: AWAITS_ROLLOUT, subscriptions: UNCONFIRMED }, []],
    [
      'fails while a migration waits for the rollout, if no peer is reachable',
      { migration: AWAITS_ROLLOUT, reachable: [] },
      ['it cannot exchange messages with a quorum'],
    ],
    ['fails after a shutdown request', { willStop: true }, ['it is about to stop']],
  ])('%s', (_, picture, reasons) => {
    expect(unreadyBecause(Object.assign(new FakeMember(), picture))).toEqual(reasons);
  });

  it('fails when the member has no voting rights in the current membership', () => {
    const member = new FakeMember();
    const state = { ...member.state(), votes: false };
    expect(unreadyBecause(Object.assign(member, { state: () => state }))).toEqual(['it has no vote in this epoch']);
  });

  it('fails when the member has not caught up', () => {
    const member = new FakeMember();
    const view = member.swarm();
    const members = view.members.map((each) => (each.nodeId === 'n1' ? { ...each, state: 'behind' as const } : each));
    const behind = Object.assign(member, { swarm: () => ({ ...view, members }) });
    expect(unreadyBecause(behind)).toEqual(['it has not caught up with the others']);
  });

  /**
   * Returns member n1 with its clock an hour ahead. If `alike` is true, every member is reported as having a wrong
   * clock, so the swarm cannot decide.
   */
  const withWrongClock = (alike: boolean): FakeMember => {
    const member = new FakeMember();
    const view = member.swarm();
    const members = view.members.map((each) =>
      alike || each.nodeId === 'n1' ? { ...each, state: 'wrong-clock' as const, clockAheadMs: 3_600_000 } : each,
    );
    return Object.assign(member, {
      swarm: () => ({ ...view, members, healthy: alike ? 1 : 3, consensusPossible: !alike }),
    });
  };

  it("fails when the member's clock is wrong", () => {
    expect(unreadyBecause(withWrongClock(false))).toEqual(['its clock is 60 minutes ahead of the others']);
  });

  it("fails when the member's clock is wrong and another member is unreachable", () => {
    const member = withWrongClock(false);
    const view = member.swarm();
    const members = view.members.map((each) =>
      each.nodeId === 'n3' ? { ...each, state: 'unreachable' as const } : each,
    );
    const stuck = Object.assign(member, { swarm: () => ({ ...view, members, consensusPossible: false }) });
    expect(unreadyBecause(stuck)).toEqual(['its clock is 60 minutes ahead of the others']);
  });

  it("passes despite a wrong clock if every member's clock is reported wrong, since otherwise no member would be ready", () => {
    expect(unreadyBecause(withWrongClock(true))).toEqual([]);
  });
});
