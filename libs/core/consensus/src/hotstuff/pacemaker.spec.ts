import type { MemberIndex, View } from '@concordat/protocol';
import { testCommittee } from '../testing/fixtures';
import { Pacemaker, type TimeoutOutcome } from './pacemaker';

const createPacemaker = (members = 4): Pacemaker =>
  new Pacemaker(testCommittee(members), { baseMs: () => 100, maxMs: 800 });

/** Delivers the members' TIMEOUTs in order, and returns the outcome of the last one. */
function after(
  pacemaker: Pacemaker,
  ...timeouts: readonly (readonly [member: number, view: number])[]
): TimeoutOutcome {
  let outcome: TimeoutOutcome = { join: undefined, complete: undefined };
  for (const [member, view] of timeouts) outcome = pacemaker.onTimeout(member as MemberIndex, view as View);
  return outcome;
}

describe('the HotStuff pacemaker', () => {
  it('starts at view 1, advances with each certificate, and never goes back', () => {
    const pacemaker = createPacemaker();
    expect(pacemaker.view).toBe(1);
    expect(pacemaker.onCertified(1 as View)).toBe(true);
    expect(pacemaker.view).toBe(2);
    expect(pacemaker.onCertified(1 as View)).toBe(false);
    expect(pacemaker.onTimeoutCertificate(6 as View)).toBe(true);
    expect(pacemaker.view).toBe(7);
    expect(pacemaker.onTimeoutCertificate(6 as View)).toBe(false);
  });

  it('doubles the timeout per failed view up to a cap, and resets it only on a decision', () => {
    const pacemaker = createPacemaker();
    const lengths = [1, 2, 3, 4, 5].map((view) => {
      pacemaker.onTimeoutCertificate(view as View);
      return pacemaker.lengthMs;
    });
    expect(lengths).toEqual([200, 400, 800, 800, 800]);
    pacemaker.onCertified(6 as View);
    expect(pacemaker.lengthMs).toBe(800);
    pacemaker.onDecided();
    expect(pacemaker.lengthMs).toBe(100);
  });

  it('doubles the view timeout for each view that a timeout certificate makes it skip', () => {
    const pacemaker = createPacemaker();
    pacemaker.onTimeoutCertificate(2 as View);
    expect(pacemaker.lengthMs).toBe(400);
  });
});

describe('TIMEOUT counting in the HotStuff pacemaker', () => {
  it('requires a quorum of TIMEOUTs for the same view to end that view', () => {
    const pacemaker = createPacemaker();
    expect(after(pacemaker, [0, 1], [1, 1]).complete).toBeUndefined();
    expect(after(pacemaker, [2, 2]).complete).toBeUndefined();
    expect(after(pacemaker, [3, 1]).complete).toBe(1);
    expect(pacemaker.signersOf(1 as View)).toEqual([0, 1, 3]);
  });

  it('counts repeated TIMEOUTs from one member once', () => {
    const pacemaker = createPacemaker();
    expect(after(pacemaker, [0, 1], [0, 1], [0, 1])).toEqual({ join: undefined, complete: undefined });
    expect(pacemaker.signersOf(1 as View)).toEqual([0]);
  });

  it('ignores TIMEOUTs for past views', () => {
    const pacemaker = createPacemaker();
    pacemaker.onCertified(4 as View);
    expect(after(pacemaker, [0, 4], [1, 4], [2, 4])).toEqual({ join: undefined, complete: undefined });
  });

  it('discards the TIMEOUTs of a view when the view ends', () => {
    const pacemaker = createPacemaker();
    after(pacemaker, [0, 1], [1, 1]);
    pacemaker.onCertified(1 as View);
    expect(after(pacemaker, [2, 2])).toEqual({ join: undefined, complete: undefined });
    expect(pacemaker.signersOf(1 as View)).toEqual([]);
  });
});

describe('a HotStuff member that receives TIMEOUT messages from its peers', () => {
  it('sends its own TIMEOUT early only once f + 1 members have sent theirs', () => {
    const pacemaker = createPacemaker();
    expect(after(pacemaker, [1, 9]).join).toBeUndefined();
    expect(after(pacemaker, [2, 5]).join).toBe(5);
  });

  it('sends its own TIMEOUT for the highest view v such that f + 1 members timed out in v or later', () => {
    const pacemaker = createPacemaker(7);
    expect(after(pacemaker, [1, 9], [2, 5], [3, 7]).join).toBe(5);
    expect(after(pacemaker, [4, 8]).join).toBe(7);
  });

  it('does not respond with a second TIMEOUT for a view in which it has already timed out', () => {
    const pacemaker = createPacemaker();
    pacemaker.timeOut(5 as View);
    expect(after(pacemaker, [1, 5], [2, 5]).join).toBeUndefined();
    expect(after(pacemaker, [3, 6], [1, 6]).join).toBe(6);
  });
});

describe('HotStuff members in different views', () => {
  /**
   * Simulates three honest members that start in different `views`. Each times out, and they repeatedly exchange their
   * TIMEOUTs. The Byzantine fourth member has sent each of them a TIMEOUT for the view in `lies`. If `carries` is true,
   * each TIMEOUT includes the certificate with which its sender entered its view.
   */
  function meet(views: readonly number[], lies: readonly number[], carries: boolean): boolean {
    const members = views.map(() => createPacemaker());
    members.forEach((pacemaker, index) => {
      after(pacemaker, [3, lies[index] ?? 1]);
      pacemaker.onTimeoutCertificate(((views[index] ?? 1) - 1) as View);
      pacemaker.timeOut(pacemaker.view);
    });
    const said = members.map(({ view }) => view);
    for (let round = 0; round < 20; round++) {
      for (const [to, pacemaker] of members.entries()) {
        for (const [from, sender] of members.entries()) {
          if (carries && pacemaker.onTimeoutCertificate((sender.view - 1) as View))
            said[to] = Math.max(said[to] ?? 0, pacemaker.view) as View;
          const { join, complete } = pacemaker.onTimeout(from as MemberIndex, said[from] as View);
          if (complete !== undefined) return true;
          if (join !== undefined) said[to] = join;
          pacemaker.timeOut(said[to] as View);
        }
      }
    }
    return false;
  }

  it('converge on one view despite arbitrary TIMEOUTs from a Byzantine member', () => {
    for (let seed = 1; seed <= 500; seed++) {
      let state = seed;
      const draw = (below: number): number => (state = (Math.imul(state, 48_271) >>> 0) % 0x7fffffff) % below;
      const views = [1 + draw(12), 1 + draw(12), 1 + draw(12)];
      const lies = [1 + draw(30), 1 + draw(30), 1 + draw(30)];
      expect({ views, lies, met: meet(views, lies, true) }).toEqual({ views, lies, met: true });
    }
  });

  it('can fail to converge unless each TIMEOUT carries the certificate that started its view', () => {
    expect(meet([10, 8, 7], [21, 4, 7], false)).toBe(false);
    expect(meet([10, 8, 7], [21, 4, 7], true)).toBe(true);
  });
});
