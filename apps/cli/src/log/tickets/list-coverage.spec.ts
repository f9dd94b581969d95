import { ageWarnings, coverageOf, uncoveredParts } from './list-coverage';
import { checkFileNames } from './list-names';
import { type CheckedList } from './ticket-list';

/** A list of the seconds from 1 to 3 that was made at second 5. */
const LIST = { query: { since: 1_000, until: 3_000 }, made_at: 5_000, covers_until: 5_000 };

it.each<[string, object, boolean, RegExp]>([
  ['a past period', {}, true, /^$/],
  ['a part of its period', { requested: { since: 2_000, until: 3_000 } }, true, /^$/],
  ['a period that ends when it is made', { query: { until: 5_000 } }, true, /^$/],
  ['a period that has not ended', { query: { until: 5_001 } }, false, /from \S+:05.000Z on: it was made then/],
  ['a period without an end', { query: {} }, false, /^$/],
  ['a backlog until now', { query: {}, behind: true }, false, /not caught up/],
  ['another kind', { query: { kind: 'pay' }, requested: { kind: 'ship' } }, false, /only the tickets of the kind pay/],
  ['a later period', { requested: { until: 3_001 } }, false, /from \S+:03.000Z on: its period ends then/],
  ['an earlier period', { requested: { since: 999 } }, false, /before \S+:01.000Z/],
  ['a period before a backlog', { behind: true, covers_until: 3_000 }, true, /^$/],
  ['a period with a backlog', { behind: true, covers_until: 2_000 }, false, /from \S+:02.000Z on: .* not caught up/],
  ['a logger that has never caught up', { behind: true, covers_until: 0 }, false, /any time: .* not caught up/],
  ['a whole log', { made_at: undefined, covers_until: 2_000 }, false, /:02.000Z on: .* does not state when/],
  ['release 0.5.0', { made_at: undefined, covers_until: undefined }, false, /^$/],
  ['a wrong date', { ahead_until: 99_000 }, true, /log time is ahead/],
])('the coverage of a file for %s', (_name, fields, isCovered, uncovered) => {
  const list = { ...LIST, ...fields } as unknown as CheckedList;
  expect(coverageOf(list).covers_period).toBe(isCovered);
  expect(uncoveredParts(list).join('\n')).toMatch(uncovered);
});

it.each<[object, RegExp]>([
  [{}, /^$/],
  [{ query: {} }, /from \S+:05.000Z on: it was made then/],
  [{ made_at: undefined, covers_until: undefined }, /0.5.0 .* omits the tickets that were running/],
])('a file with %j warns of its age unless its period has an end', (fields, warning) => {
  expect(ageWarnings({ ...LIST, ...fields } as unknown as CheckedList).join()).toMatch(warning);
});

it('a file without all names rejects an unknown name only if it has a similar one', () => {
  const names = new Set(['n0/alice']);
  expect(() => checkFileNames({ approver: 'carol' }, { names, areAll: true })).toThrow('matches nobody in the file');
  expect(() => checkFileNames({ approver: 'alcie' }, { names, areAll: false })).toThrow('"n0/alice"');
  expect(checkFileNames({ approver: 'carol' }, { names, areAll: false })).toContain('does not say whether');
});
