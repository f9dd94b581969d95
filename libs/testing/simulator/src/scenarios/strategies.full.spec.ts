import { ENGINES, type EngineName } from '@concordat/protocol';
import { runSchedule, STRATEGIES_OF } from '../index';

const STRATEGIES = (Object.keys(ENGINES) as EngineName[]).flatMap((engine) =>
  STRATEGIES_OF[engine].map((strategy) => ({ engine, strategy })),
);

// The cases with one Byzantine member among four are in adversaries/conduct.full.spec.ts.
describe('two Byzantine members of seven', () => {
  it.each(STRATEGIES)(
    'cannot break any invariant of $engine when one casts conflicting votes and the other runs a given attack ($strategy)',
    ({ engine, strategy }) => {
      for (let seed = 1; seed <= 3; seed++) {
        const liars = [
          { member: 0, strategy },
          { member: 3, strategy: 'double-voter' as const },
        ];
        expect(runSchedule(seed, { engine, members: 7, f: 2, liars }).report).toBe('');
      }
    },
  );
});
