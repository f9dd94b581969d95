import { type MemberIndex, type View } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { Regroup } from './hand-on';

describe('voluntary leader handover at the request of a single peer', () => {
  const asked = { asking: [2 as MemberIndex], poolEnvelopes: 0 };

  function regroup(state: object, swarm: object = {}): (nowMs: number) => boolean {
    const member = new FakeMember();
    const [its, its_swarm] = [member.state(), member.swarm()];
    Object.assign(member, {
      state: () => ({ ...its, leader: member.self, promisedView: its.view, ...state }),
      swarm: () => ({ ...its_swarm, reachesQuorum: true, ...swarm }),
    });
    let now = 0;
    const due = new Regroup(member, () => now);
    return (nowMs) => {
      now = nowMs;
      return due.isDue();
    };
  }

  it('happens once the leader has been idle for 2 s, and at most once in 30 s', () => {
    const isDue = regroup(asked);
    expect([0, 1_999, 2_000, 2_100, 31_999, 32_000].map(isDue)).toEqual([false, false, true, false, false, true]);
  });

  it('does not happen in the first 30 s of a view, so that repeated requests cannot select a particular leader', () => {
    const member = new FakeMember();
    const its = { ...member.state(), leader: member.self, ...asked };
    let [nowMs, view] = [0, 7 as View];
    Object.assign(member, {
      state: () => ({ ...its, view, promisedView: view }),
      swarm: () => ({ reachesQuorum: true }),
    });
    const due = new Regroup(member, () => nowMs);
    const isDue = (atMs: number): boolean => {
      nowMs = atMs;
      return due.isDue();
    };
    expect(isDue(0)).toBe(false);
    view = 8 as View;
    expect([1_000, 4_000, 30_900, 31_000].map(isDue)).toEqual([false, false, false, true]);
  });

  it.each([
    ['no member requests a view change', { asking: [] }],
    ['the requesting peer is proven Byzantine', { proven: asked.asking }],
    ['a client request is pending', { poolEnvelopes: 1 }],
    ['the epoch is about to end', { boundary: 96 }],
    ['the member that receives the request is not the leader', { leader: 3 as MemberIndex }],
    ['the leader has already requested a view change itself', { promisedView: 7 as View }],
    ['the leader cannot reach a quorum', {}, { reachesQuorum: false }],
  ])('does not happen if %s', (_, state, swarm = { reachesQuorum: true }) => {
    const isDue = regroup({ ...asked, ...state }, swarm);
    expect([0, 10_000, 60_000].map(isDue)).toEqual([false, false, false]);
  });
});
