import { addSwept, nothingSwept, runCanary, runSweep } from '../index';

describe('a simulation over a range of seeds', () => {
  it('gives the same result when the range is split into parts', () => {
    const [first, second] = [2, 3];
    const whole = runSweep(500, first + second);
    const parts = [runSweep(500 + first, second), runSweep(500, first)].reduce(addSwept, nothingSwept());
    expect(parts).toEqual(whole);
    expect(whole.figures.schedules).toBe(first + second);
    expect(whole.traceHash).not.toBe(runSweep(501, first + second).traceHash);
  });

  it('covers every fault profile without a violation', () => {
    const { profiles, figures, failures } = runSweep(9000, 60);
    expect(failures).toEqual([]);
    for (const count of Object.values(profiles)) expect(count).toBeGreaterThan(3);
    expect(figures.faults / figures.schedules).toBeGreaterThan(4);
    expect(figures.views / figures.schedules).toBeGreaterThan(1);
    expect(figures.sequences / figures.schedules).toBeGreaterThan(7);
  });
});

it.each([
  { engine: 'pbft', rule: 'agreement' },
  { engine: 'hotstuff', rule: 'two-quorums' },
] as const)(
  'the simulator reproducibly detects deliberately injected safety violations with $engine',
  ({ engine, rule }) => {
    const canary = runCanary(1, engine);
    expect(canary.unseen).toEqual([]);
    expect(canary.seen).toEqual(expect.arrayContaining([rule, 'one-vote']));
    expect(runCanary(1, engine)).toEqual(canary);
  },
);

it('HotStuff simulations violate no invariant, and cover decisions, view changes and proofs of misbehaviour', () => {
  const { figures, failures } = runSweep(1, 25, 'hotstuff');
  expect(failures).toEqual([]);
  expect(figures.sequences / figures.schedules).toBeGreaterThan(7);
  expect(figures.decided / figures.schedules).toBeGreaterThan(10);
  // A failed view ends a whole long term.
  expect(figures.views / figures.schedules).toBeGreaterThan(4);
  expect(figures.accused).toBeGreaterThan(0);
});
