import { nothingSwept, type SweepResult } from '@concordat/simulator';
import { describeSimulation, holds, reportOf } from './report';

describe('a simulation report', () => {
  const failure = {
    seed: 5,
    rule: 'agreement',
    member: 2,
    atMs: 1.239,
    text: 'differs',
    traceHash: 'f0',
    report: 'REPORT',
  };
  const swept: SweepResult = { ...nothingSwept(), failures: [failure, { ...failure, seed: 6 }] };
  const outcome = { engine: 'pbft' as const, firstSeed: 5, swept, elapsedMs: 2000, jobs: 1, canary: undefined };

  it('lists the seed of each invariant violation, and a minimal fault schedule for the first violation', () => {
    const shrunk = { seed: 5, options: { members: 4 }, report: 'SMALL' } as never;
    const report = reportOf({ ...outcome, shrunk });
    expect(report.violations).toMatchObject([
      { seed: 5, rule: 'agreement', member: 2, at_ms: 1.24, trace_hash: 'f0', shrunk: { report: 'SMALL' } },
      { seed: 6 },
    ]);
    expect(report.violations[1]).not.toHaveProperty('shrunk');
    expect(describeSimulation(report)).toContain(
      'REPORT\n\nSHRUNK to the smallest schedule that still violates the rule:\nSMALL',
    );
  });
});

it("a simulation passes only if it violates no invariant and the checkers' self-test misses no deliberately injected defect", () => {
  const canary = { schedules: 3, seen: ['agreement'], unseen: [] };
  const outcome = {
    engine: 'pbft' as const,
    firstSeed: 5,
    swept: nothingSwept(),
    elapsedMs: 1,
    jobs: 1,
    canary,
    shrunk: undefined,
  };
  const failure = { seed: 5, rule: 'prefix', member: 0, atMs: 1, text: '', traceHash: '', report: '' };
  expect(holds(reportOf(outcome))).toBe(true);
  expect(holds(reportOf({ ...outcome, canary: undefined }))).toBe(true);
  expect(holds(reportOf({ ...outcome, canary: { ...canary, unseen: ['one-vote'] } }))).toBe(false);
  expect(holds(reportOf({ ...outcome, swept: { ...nothingSwept(), failures: [failure] } }))).toBe(false);
});
