import type { Report } from '../schedules/report';
import { runSearch, SEARCHES, type Search } from './searches';

const named = (name: string): Search => SEARCHES.find((search) => search.name === name)!;
const reportWith = (fields: Partial<Report>): Report => ({ schedules: 100, surprising: [], ...fields }) as Report;
const TIME_OVER = (): boolean => true;

/** For each search: a report that misses the case `rare`, and one that misses another case. */
const CHECKLISTS: readonly (readonly [string, Partial<Report>, Partial<Report>])[] = [
  ['plain proposals with pbft', { uncovered: ['rare'] }, { uncovered: ['common'] }],
  [
    'plain proposals with hotstuff',
    { coverage: { common: { vote: 1 }, rare: { vote: 0 } } },
    { coverage: { common: { vote: 0 }, rare: { vote: 1 } } },
  ],
  ['tickets', { tickets: { common: 1, rare: 0 } }, { tickets: { common: 0, rare: 1 } }],
  ['mixed', { mixed: { common: 1, rare: 0 } }, { mixed: { common: 0, rare: 1 } }],
];

describe.each(CHECKLISTS)('the search "%s"', (name, withoutRare, withRare) => {
  it('continues after its time until its reports together complete the checklist', () => {
    let runs = 0;
    expect(runSearch(named(name), () => reportWith(++runs < 6 ? withoutRare : withRare), TIME_OVER)).toBe(600);
  });

  it('fails, and names the case, if the checklist stays incomplete', () => {
    expect(() => runSearch(named(name), () => reportWith(withoutRare), TIME_OVER)).toThrow(/did not reach .*rare$/);
  });
});

it('a search with a complete checklist alternates between the engines until its time is over', () => {
  const engines: unknown[] = [];
  const simulate = (options: readonly string[]): Report => {
    engines.push(options[1]);
    return reportWith({ mixed: { common: 1 } });
  };
  runSearch(named('mixed'), simulate, () => engines.length >= 4);
  expect(engines).toEqual(['pbft', 'hotstuff', 'pbft', 'hotstuff']);
});

it.each(['pbft', 'hotstuff'])('the plain search with %s fails on a fault that is listed as impossible', (engine) => {
  const simulate = (): Report => reportWith({ surprising: ['torn write'], uncovered: [], coverage: {} });
  expect(() => runSearch(named(`plain proposals with ${engine}`), simulate, TIME_OVER)).toThrow('torn write');
});
