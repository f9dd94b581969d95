import { DAMAGED_RANGES_MAX, isCovered, limitRanges, rangesSince } from './damage';
import { validateGaps } from './restore-gap';

const single = (index: number) => ({ from: index, through: index, since: index - 1, until: index + 1, accepted: true });

it.each([DAMAGED_RANGES_MAX, DAMAGED_RANGES_MAX + 1, 999])('a statement covers all of %i damaged ranges', (count) => {
  const ranges = Array.from({ length: count }, (_, at) => ({ ...single(2 * at + 1), accepted: at < count - 1 }));
  const limited = limitRanges(ranges);
  expect(limited).toHaveLength(DAMAGED_RANGES_MAX);
  expect(ranges.filter(({ from }) => !isCovered(limited, from))).toEqual([]);
  expect(limited.at(-1)).toMatchObject({ through: 2 * count - 1, until: 2 * count, accepted: false });
});

it('a period is affected by the ranges that may have been logged after its start', () => {
  const open = { from: 9, through: 9, accepted: false };
  expect(rangesSince([single(2), single(4), open], 5)).toEqual([single(4), open]);
});

it('the entry of a restore may be missing only from a damaged log', () => {
  const gaps = [{ log: 'a', size: 1, root: '', index: 0 }];
  expect(validateGaps('a_restored_2', gaps, false, true)).toBeUndefined();
  expect(validateGaps('a_restored_2', gaps, false, false)).toMatch('do not match');
  expect(validateGaps('a', gaps, false, true)).toMatch('do not match');
});
