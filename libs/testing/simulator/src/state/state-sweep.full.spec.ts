import { optionsOf } from '../schedules/options';
import { runSchedule } from '../schedules/run-schedule';
import { runSweep } from '../schedules/sweep';

const SEEDS = 8;
/** Few schedules give the lock to another client before a paused holder writes again. */
const STALE_WRITE_SEED = { pbft: 2, hotstuff: 37 };

describe.each(['pbft', 'hotstuff'] as const)('simulations of keys, leases and locks with %s', (engine) => {
  it('violate no invariant, and cover held locks and expired leases', () => {
    const { state, failures } = runSweep(1, SEEDS, engine, undefined, { sharedState: true });
    expect(failures).toEqual([]);
    expect(state.answered / SEEDS).toBeGreaterThan(10);
    expect(state.holds / SEEDS).toBeGreaterThan(0.5);
    expect(state.expired).toBeGreaterThan(SEEDS / 2);
    const events = ['unknown', 'paged', 'deep', 'misled', 'crossed', 'acknowledged'] as const;
    expect(events.filter((name) => state[name] === 0)).toEqual([]);
  }, 120_000);

  it('cover a write with the fencing token of a lost lock', () => {
    const { state, failures } = runSweep(STALE_WRITE_SEED[engine], 1, engine, undefined, { sharedState: true });
    expect([failures, state.fenced]).toEqual([[], 1]);
  }, 120_000);

  it('violate no invariant when locks are acquired in a single request', () => {
    const options = { sharedState: true, lockRequests: true };
    const { state, failures } = runSweep(1, 3, engine, undefined, options);
    expect(failures).toEqual([]);
    expect(state.holds).toBeGreaterThan(0);
  }, 120_000);
});

describe('a simulation of keys, leases and locks', () => {
  it('is reproducible from its seed and options', () => {
    const { options, traceHash, state } = runSchedule(16, { sharedState: true });
    expect(runSchedule(16, options)).toMatchObject({ traceHash, state });
  });

  it('must be enabled explicitly, and is never selected at random', () => {
    const seeds = Array.from({ length: 200 }, (_, seed) => seed);
    expect(seeds.filter((seed) => optionsOf(seed).sharedState)).toEqual([]);
  });
});
