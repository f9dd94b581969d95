import { optionsOf } from '../schedules/options';
import { runSchedule } from '../schedules/run-schedule';
import { addSwept, runSweep } from '../schedules/sweep';
import { OPERATOR_EVENTS } from './reach';

const SEEDS = Array.from({ length: 200 }, (_, seed) => seed);

describe('schedules with operators', () => {
  it('break no rule with either engine, and reach every case', () => {
    const { operators, failures } = addSwept(
      runSweep(1, 12, 'pbft', undefined, { operators: true }),
      runSweep(13, 8, 'hotstuff', undefined, { operators: true }),
    );
    expect(failures).toEqual([]);
    expect(OPERATOR_EVENTS.filter((event) => operators[event] === 0)).toEqual([]);
  });

  it('break no rule when a HotStuff member restarts with a stable checkpoint above all its votes', () => {
    expect(runSchedule(2288, { operators: true, engine: 'hotstuff' }).violations).toEqual([]);
  });

  it('are reproduced from their seed and options', () => {
    const { options, traceHash, operators } = runSchedule(4, { operators: true });
    expect(runSchedule(4, options)).toMatchObject({ traceHash, operators });
  });

  it('have f Byzantine members', () => {
    const drawn = SEEDS.map((seed) => optionsOf(seed, { operators: true }));
    expect(drawn.filter(({ liars, f }) => f === 0 || liars.length !== f)).toEqual([]);
  });

  it('are never chosen at random, and exclude the other workloads', () => {
    expect(SEEDS.filter((seed) => optionsOf(seed).operators)).toEqual([]);
    expect(() => optionsOf(1, { operators: true, tickets: true })).toThrow('cannot have tickets or sharedState');
  });
});
