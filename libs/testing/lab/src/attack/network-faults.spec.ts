import { delay, partition, slowLeader, withhold, type NetworkFault } from './network-faults';

const PREPARE = 'bft.s.consensus.n3.prepare';
const STATUS = 'bft.s.consensus.n3.status';
const DIRECT = 'bft.s.direct.n1.n3.vote';
const API = 'bft.s.api.health.n3';

describe('injected network faults', () => {
  let nowMs = 1_000;
  let chance = 0;
  const judged = (hindrance: NetworkFault, strength: number) =>
    hindrance(strength, { random: () => chance, nowMs: () => nowMs });

  it("`withhold` drops a fraction of a member's outgoing votes, and no other messages", () => {
    const judge = judged(withhold, 0.5);
    const fates = (): unknown[] => [PREPARE, DIRECT, STATUS, API].map((subject) => judge('out', subject));
    chance = 0.49;
    expect(fates()).toEqual(['lost', 'lost', 0, 0]);
    chance = 0.5;
    expect(fates()).toEqual([0, 0, 0, 0]);
    chance = 0;
    expect(judge('in', PREPARE)).toBe(0);
  });

  it("`delay` delays a member's outgoing consensus messages by less than the leader timeout", () => {
    const judge = judged(delay, 1);
    expect([judge('out', PREPARE), judge('out', API), judge('in', PREPARE)]).toEqual([450, 0, 0]);
    expect(judged(delay, 0.1)('out', STATUS)).toBe(45);
  });

  it("`slowLeader` delays only outgoing proposals, by less than each engine's timeout", () => {
    const judge = judged(slowLeader, 1);
    const subjects = ['bft.s.consensus.n3.pre-prepare', 'bft.s.direct.n1.n3.proposal', PREPARE, STATUS];
    expect(subjects.map((subject) => judge('out', subject))).toEqual([450, 113, 0, 0]);
    expect(subjects.map((subject) => judge('in', subject))).toEqual([0, 0, 0, 0]);
  });

  it('`partition` periodically drops all consensus messages to and from a member', () => {
    nowMs = 5_000;
    const judge = judged(partition, 0.25);
    const fates = [0, 1_999, 2_000, 7_999, 8_000].map((afterMs) => {
      nowMs = 5_000 + afterMs;
      return [judge('in', PREPARE), judge('out', STATUS), judge('in', API)];
    });
    expect(fates).toEqual([
      ['lost', 'lost', 0],
      ['lost', 'lost', 0],
      [0, 0, 0],
      [0, 0, 0],
      ['lost', 'lost', 0],
    ]);
  });
});
