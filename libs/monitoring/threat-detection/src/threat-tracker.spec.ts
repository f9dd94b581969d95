import type { Threat } from '@concordat/guards';
import type { Sign } from './detector';
import { MemberScores } from './member-scores';
import { ThreatTracker } from './threat-tracker';

const FLOOD: Sign = {
  kind: 'message-flooding',
  about: 'n1',
  ratio: 1,
  members: ['n1'],
  seems: ['n1'],
  reason: 'signs much',
};
const PROOF: Sign = { ...FLOOD, kind: 'equivocation', ratio: 10, proofs: ['a'.repeat(64)] };

const told = (threats: readonly Threat[]): string[] =>
  threats.map(({ kind, level, over }) => `${kind} ${level}${over ? ' over' : ''}`);

describe('tracking of threats (suspected or proven attacks on the cluster)', () => {
  it('sends a report when a threat starts, worsens or ends, and a reminder after 5 s without change', () => {
    const tracker = new ThreatTracker();
    const at = (atMs: number, ...signs: readonly Sign[]): string[] => told(tracker.update(signs, atMs));
    expect(at(0, FLOOD)).toEqual(['message-flooding low']);
    expect(at(200, FLOOD)).toEqual([]);
    expect(at(400, { ...FLOOD, ratio: 3 })).toEqual(['message-flooding high']);
    // A threat's severity does not decrease until the threat is over.
    expect(at(600, FLOOD)).toEqual([]);
    expect(at(5_400, FLOOD)).toEqual(['message-flooding high']);
    expect(at(10_300)).toEqual([]);
    expect(at(10_400)).toEqual(['message-flooding high over']);
    expect(tracker.current).toEqual([]);
  });

  it('keeps the id of an ongoing threat, and assigns a new id if the threat ends and later recurs', () => {
    const tracker = new ThreatTracker();
    const looks = [[FLOOD], [FLOOD], [FLOOD], [], [FLOOD]];
    const ids = looks.flatMap((signs, index) => tracker.update(signs, index * 5_000)).map(({ id }) => id);
    expect(new Set(ids.slice(0, 4)).size).toBe(1);
    expect(ids.at(-1)).not.toBe(ids[0]);
  });

  it('rates a threat as critical only if it is proven or prevents the cluster from making progress', () => {
    const apart: Sign = { ...FLOOD, kind: 'network-partition', members: [], stopsTheSwarm: true };
    const threats = new ThreatTracker().update([PROOF, { ...FLOOD, ratio: 1_000 }, apart], 0);
    expect(threats.map(({ certainty, level }) => `${certainty} ${level}`)).toEqual([
      'proven critical',
      'suspected high',
      'suspected critical',
    ]);
  });

  it('reports no threat below the detection threshold', () => {
    expect(new ThreatTracker().update([{ ...FLOOD, ratio: 0.99 }], 0)).toEqual([]);
  });
});

describe('the score that rates how suspicious a member is', () => {
  it('rises with each sign of misbehaviour, decays with a half-life of 30 s, and is reported with its reasons', () => {
    const scores = new MemberScores();
    scores.update([{ ...FLOOD, ratio: 2 }], ['n0', 'n1'], 0);
    const scoreAt = (atMs: number): number[] => scores.of(['n0', 'n1'], atMs).map(({ score }) => score);
    expect(scoreAt(0)).toEqual([0, 0.75]);
    expect(scoreAt(30_000)).toEqual([0, 0.375]);
    expect(scores.of(['n1'], 0)).toMatchObject([{ reasons: [{ kind: 'message-flooding', isProven: false }] }]);
    scores.update([PROOF], ['n0', 'n1'], 0);
    expect(scores.of(['n1'], 0)[0]?.reasons.map(({ isProven }) => isProven)).toEqual([true, false]);
    expect(scoreAt(0)[1]).toBeCloseTo(1 - 0.25 * 0.05);
  });
});
