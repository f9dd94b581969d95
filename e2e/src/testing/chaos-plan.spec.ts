import { chaosPlan, MEMBER_FAULTS, type Step } from './chaos-plan';

const SEEDS = Array.from({ length: 50 }, (_, n) => n * 7_919);
const ROUND = MEMBER_FAULTS.length + 2;

function plan(seed: number, steps: number): Step[] {
  const iterator = chaosPlan(seed);
  return Array.from({ length: steps }, () => iterator.next().value);
}

describe('the generator of fault plans for chaos tests', () => {
  it('returns the same steps for the same seed, and different steps for another seed', () => {
    for (const seed of SEEDS) {
      expect(plan(seed, 40)).toEqual(plan(seed, 40));
      expect(plan(seed, 40)).not.toEqual(plan(seed + 1, 40));
    }
  });

  it('produces a plan in rounds, each of which includes every kind of fault', () => {
    for (const seed of SEEDS) {
      for (const first of [0, ROUND, 2 * ROUND]) {
        const steps = plan(seed, first + ROUND).slice(first);
        const alone = steps.filter(({ kind }) => kind === 'minority').flatMap(({ faults }) => faults);
        expect(alone.map(({ fault }) => fault).sort()).toEqual([...MEMBER_FAULTS].sort());
        expect(steps.map(({ kind }) => kind).filter((kind) => kind !== 'minority')).toHaveLength(2);
        expect(steps.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['broker', 'majority']));
      }
    }
  });

  it('targets a member at most once per step, and more than f members only in a step meant to break the quorum', () => {
    for (const { kind, faults } of SEEDS.flatMap((seed) => plan(seed, 3 * ROUND))) {
      const targets = faults.map(({ target }) => target);
      expect(new Set(targets).size).toBe(targets.length);
      const [least, most] = { minority: [1, 1], broker: [0, 1], majority: [2, 4] }[kind] as [number, number];
      expect(targets.length).toBeGreaterThanOrEqual(least);
      expect(targets.length).toBeLessThanOrEqual(most);
      if (kind !== 'minority') expect(targets).not.toContain('leader');
    }
  });

  it("aims faults at the leader and at each member, and allows faults longer than 3 s only after the plan's first round", () => {
    const first = SEEDS.flatMap((seed) => plan(seed, ROUND));
    const targets = first.flatMap(({ faults }) => faults.map(({ target }) => target));
    expect(new Set(targets)).toEqual(new Set(['leader', 0, 1, 2, 3]));
    expect(Math.max(...first.map(({ holdMs }) => holdMs))).toBeLessThanOrEqual(3_000);
    const later = SEEDS.flatMap((seed) => plan(seed, 3 * ROUND));
    expect(Math.max(...later.map(({ holdMs }) => holdMs))).toBeGreaterThan(10_000);
  });
});
