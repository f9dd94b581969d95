import { PROTOCOL_VERSION } from '@concordat/protocol';
import { CALM, optionsOf } from '../schedules/options';
import { runSchedule } from '../schedules/run-schedule';
import type { ScheduleOptions } from '../schedules/schedule';
import { addSwept, runSweep } from '../schedules/sweep';
import type { ReadEvent } from './reach';

const SEEDS = 8;
const WITH_STATE = { sharedState: true, unorderedReads: true };
const WITH_TICKETS = { tickets: true, unorderedReads: true };

/** An epoch ends early in this schedule. A few random schedules would reach the next epoch's cases only by chance. */
const EARLY_EPOCH: Partial<ScheduleOptions> = {
  ...CALM,
  ...WITH_STATE,
  protocol: PROTOCOL_VERSION,
  durationMs: 600,
  liars: [{ member: 3, strategy: 'bad-supplier' }],
  membership: {
    ...CALM.membership,
    weights: [5, 5, 6, 5],
    changes: [{ kind: 'rotate', node: 1, atMs: 10, to: 0, by: 'operator' }],
  },
};

describe.each(['pbft', 'hotstuff'] as const)('simulations with quorum reads, with %s', (engine) => {
  it('violate no invariant, and cover every tracked kind of read event', () => {
    const { reads, failures } = addSwept(
      runSweep(1, SEEDS, engine, undefined, WITH_STATE),
      runSweep(1, SEEDS / 2, engine, undefined, WITH_TICKETS),
    );
    const early = runSchedule(1, { ...EARLY_EPOCH, engine });
    expect([...failures, ...early.violations]).toEqual([]);
    expect(reads.accepted).toBeGreaterThan(SEEDS);
    const required = Object.keys(reads) as ReadEvent[];
    expect(required.filter((event) => reads[event] + (early.reads?.[event] ?? 0) === 0)).toEqual([]);
  }, 180_000);
});

describe('a simulation with quorum reads', () => {
  it('is reproducible from its seed and options', () => {
    const { options, traceHash, reads } = runSchedule(3, WITH_STATE);
    expect(options.liars).toHaveLength(options.f);
    expect(runSchedule(3, options)).toMatchObject({ traceHash, reads });
  });

  it('adds the key-value workload if no other workload writes', () => {
    expect(optionsOf(1, { unorderedReads: true })).toEqual(optionsOf(1, WITH_STATE));
  });
});
