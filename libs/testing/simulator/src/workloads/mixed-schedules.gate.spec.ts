import { optionsOf } from '../schedules/options';
import { runSchedule } from '../schedules/run-schedule';
import { MIXABLE_WORKLOADS, type Clients } from './table';

const ALL: Clients = Object.fromEntries(MIXABLE_WORKLOADS.map(({ option }) => [option, true]));
/** The workloads for which the fixed seeds below were chosen. */
const OF_FIXED_SEEDS: Clients = { ...ALL, admittedClients: false, applications: false };
const TIMEOUT_MS = 120_000;

describe('a simulation that combines several client workloads', () => {
  it.each([
    ['pbft', 20],
    ['hotstuff', 42],
  ] as const)(
    'makes progress in every workload and violates no invariant, with %s',
    (engine, seed) => {
      const { violations, state, tickets, operators, reads, mixed } = runSchedule(seed, {
        ...OF_FIXED_SEEDS,
        engine,
      });
      expect(violations).toEqual([]);
      expect(state?.answered).toBeGreaterThan(10);
      expect(state?.holds).toBeGreaterThan(0);
      expect(state?.expiries).toBeGreaterThan(0);
      expect(tickets).toEqual(expect.arrayContaining(['effect_applied', 'done', 'open_at_epoch']));
      expect(operators).toEqual(expect.arrayContaining(['applied_rotate', 'applied_operators', 'direct_rejected']));
      expect(reads?.accepted_get).toBeGreaterThan(0);
      expect(reads?.accepted_ticket).toBeGreaterThan(0);
      expect(reads?.accepted_in_later_epoch).toBeGreaterThan(0);
      expect(mixed).toEqual(expect.arrayContaining(['approved_set_policy', 'lease_across_epochs']));
    },
    TIMEOUT_MS,
  );

  it(
    'has the same trace when it runs again with the options that it reports',
    () => {
      const { options, traceHash } = runSchedule(3, ALL);
      expect(runSchedule(3, options).traceHash).toBe(traceHash);
    },
    TIMEOUT_MS,
  );

  it('violates no invariant even if a delayed duplicate of a lock request is executed after the lock was released', () => {
    expect(runSchedule(350_637_323, { ...OF_FIXED_SEEDS, engine: 'pbft' }).violations).toEqual([]);
  });

  it(
    'violates no invariant if a cancelled call requests an unordered lease before the upgrade',
    () => {
      expect(runSchedule(9_652_846, { ...ALL, engine: 'hotstuff', clientFocus: 'upgrade' }).violations).toEqual([]);
    },
    TIMEOUT_MS,
  );

  it('has a linearizable history even when many writes get no response', () => {
    expect(runSchedule(835_173_373, { ...OF_FIXED_SEEDS, engine: 'pbft' }).violations).toEqual([]);
  });

  it.each([true, false])(
    'includes f Byzantine members, and injects faults only within the configured time window (operator workload enabled: %s)',
    (operators) => {
      for (let seed = 1; seed <= 50; seed++) {
        const { liars, f, faults, durationMs } = optionsOf(seed, { ...ALL, operators });
        expect(liars).toHaveLength(f);
        expect(faults.filter(({ atMs }) => atMs >= durationMs)).toEqual([]);
      }
    },
  );
});
