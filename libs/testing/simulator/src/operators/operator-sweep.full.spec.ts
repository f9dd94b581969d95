import { optionsOf } from '../schedules/options';
import { runSchedule } from '../schedules/run-schedule';
import { addSwept, runSweep } from '../schedules/sweep';
import { OPERATOR_EVENTS } from './reach';

const SEEDS = Array.from({ length: 200 }, (_, seed) => seed);

describe('simulations in which several operators approve administrative actions', () => {
  it('violate no invariant with PBFT or HotStuff, and cover every tracked kind of operator event', () => {
    const { operators, failures } = addSwept(
      runSweep(1, 12, 'pbft', undefined, { operators: true }),
      runSweep(13, 8, 'hotstuff', undefined, { operators: true }),
    );
    expect(failures).toEqual([]);
    expect(OPERATOR_EVENTS.filter((event) => operators[event] === 0)).toEqual([]);
  });

  it('violate no invariant when a HotStuff member restarts with a checkpoint above all its votes', () => {
    expect(runSchedule(2288, { operators: true, engine: 'hotstuff' }).violations).toEqual([]);
  });

  it('are reproducible from their seed and options', () => {
    const { options, traceHash, operators } = runSchedule(4, { operators: true });
    expect(runSchedule(4, options)).toMatchObject({ traceHash, operators });
  });

  it('always include f Byzantine members, the tolerated maximum', () => {
    const drawn = SEEDS.map((seed) => optionsOf(seed, { operators: true }));
    expect(drawn.filter(({ liars, f }) => f === 0 || liars.length !== f)).toEqual([]);
  });

  it('must be enabled explicitly, and are never selected at random', () => {
    expect(SEEDS.filter((seed) => optionsOf(seed).operators)).toEqual([]);
  });
});
