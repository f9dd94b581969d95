import { type MemberIndex, type View } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { Regroup } from './hand-on';

describe('a leader whose view somebody gave up alone', () => {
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

  it('ends it once nothing has waited for two seconds, and not again within half a minute', () => {
    const isDue = regroup(asked);
    expect([0, 1_999, 2_000, 2_100, 31_999, 32_000].map(isDue)).toEqual([false, false, true, false, false, true]);
  });

  it('leaves one alone that it saw begin, until that has lasted for half a minute: who asks on does not choose who leads', () => {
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
    ['nobody asks for another', { asking: [] }],
    ['a proof speaks against who asks', { proven: asked.asking }],
    ['something waits', { poolEnvelopes: 1 }],
    ['the epoch ends anyway', { boundary: 96 }],
    ['another one leads', { leader: 3 as MemberIndex }],
    ['it has given itself up', { promisedView: 7 as View }],
    ['it reaches no quorum', {}, { reachesQuorum: false }],
  ])('goes on with it while %s', (_, state, swarm = { reachesQuorum: true }) => {
    const isDue = regroup({ ...asked, ...state }, swarm);
    expect([0, 10_000, 60_000].map(isDue)).toEqual([false, false, false]);
  });
});
