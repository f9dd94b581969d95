import { type SuspectedThreat, type Threat, THREAT_KINDS } from '@concordat/guards';
import { POLICIES } from './levels';
import { planFor } from './plan';

const suspected: SuspectedThreat = {
  id: 't',
  certainty: 'suspected',
  kind: 'message-flooding',
  level: 'medium',
  members: ['n1'],
  reasons: [],
  since: 0,
  seen: 0,
  over: false,
  score: 0.5,
};
const proven: Threat = { ...suspected, certainty: 'proven', kind: 'equivocation', level: 'low', proofs: [] };

describe("the threat response service's planner", () => {
  it.each([
    ['minimal', 'critical', 0],
    ['standard', 'medium', 0],
    ['standard', 'high', 2],
    ['enhanced', 'low', 0],
    ['enhanced', 'medium', 2],
    ['maximum', 'low', 2],
  ] as const)(
    'acts on an unproven threat only if it is severe enough for the configured strictness (strictness %s, severity %s: %i actions)',
    (level, of, count) => {
      expect(planFor({ ...suspected, level: of }, POLICIES[level], 'n0')).toHaveLength(count);
    },
  );

  it('plans at least one countermeasure against a proven threat, whatever strictness is configured', () => {
    for (const policy of Object.values(POLICIES)) expect(planFor(proven, policy, 'n0')).not.toEqual([]);
  });

  it("never suspends a member's voting rights for a threat that is only suspected", () => {
    const planned = THREAT_KINDS.flatMap((kind) =>
      planFor({ ...suspected, kind, level: 'critical' }, POLICIES.maximum, 'n1'),
    );
    expect(planned).not.toContain('isolate');
    expect(new Set(planned)).toEqual(
      new Set(['view-change', 'limit-clients', 'watch-closely', 'randomise-timeouts', 'tell-operators', 'reconcile']),
    );
  });

  it('plans exactly one view change if the member suspected of an attack is the leader', () => {
    expect(planFor(suspected, POLICIES.enhanced, 'n1')[0]).toBe('view-change');
    expect(planFor({ ...suspected, kind: 'slow-leader' }, POLICIES.enhanced, 'n1')).toEqual(['view-change']);
  });

  it('plans no view change if the suspect is no longer the leader', () => {
    for (const kind of ['slow-leader', 'censorship'] as const)
      expect(planFor({ ...suspected, kind, level: 'high' }, POLICIES.standard, 'n2')).not.toContain('view-change');
  });

  it.each([
    ['minimal', 'critical', []],
    ['standard', 'low', ['view-change']],
    ['enhanced', 'low', ['view-change']],
  ] as const)(
    'replaces a slow or censoring leader unless the configured strictness is minimal (strictness %s, severity %s: plan %j)',
    (level, of, planned) => {
      for (const kind of ['slow-leader', 'censorship'] as const) {
        expect(planFor({ ...suspected, kind, level: of }, POLICIES[level], 'n1')).toEqual(planned);
        expect(planFor({ ...suspected, kind, level: 'low', members: [] }, POLICIES.standard, 'n1')).toEqual([]);
      }
    },
  );

  it('keeps the leader if requests wait but no member is suspected, even at the highest level', () => {
    expect(planFor({ ...suspected, kind: 'slow-leader', members: [] }, POLICIES.maximum, 'n1')).toEqual([]);
  });

  it('plans nothing for a threat that has ended', () => {
    expect(planFor({ ...suspected, level: 'critical', over: true }, POLICIES.maximum, 'n1')).toEqual([]);
  });
});
