import { optionsOf } from '../schedules/options';
import { runSchedule } from '../schedules/run-schedule';
import { runSweep } from '../schedules/sweep';

const SEEDS = Array.from({ length: 200 }, (_, seed) => seed);

describe.each([
  ['pbft', 3],
  ['hotstuff', 3],
] as const)('simulations of approval tickets with %s', (engine, count) => {
  it('violate no invariant, and complete tickets despite Byzantine members', () => {
    const { tickets, failures } = runSweep(1, count, engine, undefined, { tickets: true });
    expect(failures).toEqual([]);
    const common = ['asked', 'granted', 'started', 'done', 'effect_applied', 'word_of_liar', 'receipt_false'] as const;
    expect(common.filter((event) => tickets[event] === 0)).toEqual([]);
  });
});

describe('a simulation of approval tickets', () => {
  it.each([
    ['a vote directly after a state transfer', 4953],
    ['a false CHECKPOINT far ahead of the window', 4962],
  ])(
    'violates no invariant with %s',
    (_, seed) => {
      expect(runSchedule(seed, { tickets: true, engine: 'hotstuff' }).violations).toEqual([]);
    },
    60_000,
  );

  it('is reproducible from its seed and options', () => {
    const { options, traceHash, tickets } = runSchedule(4, { tickets: true });
    expect(runSchedule(4, options)).toMatchObject({ traceHash, tickets });
  });

  it('includes f Byzantine members, the tolerated maximum', () => {
    const drawn = SEEDS.map((seed) => optionsOf(seed, { tickets: true }));
    expect(drawn.filter(({ liars, f }) => f === 0 || liars.length !== f)).toEqual([]);
  });

  it('injects faults only within the configured time window', () => {
    const drawn = SEEDS.map((seed) => optionsOf(seed, { tickets: true }));
    expect(drawn.filter(({ faults, durationMs }) => faults.some(({ atMs }) => atMs >= durationMs))).toEqual([]);
  });

  it('must be enabled explicitly, and is never selected at random', () => {
    expect(SEEDS.filter((seed) => optionsOf(seed).tickets)).toEqual([]);
  });
});
