import { type Progress, troubleOf } from './broker-trouble';
import { scoreLinks } from './server-survey';

const IDLE: Progress = { reachesQuorum: true, hasAdvanced: false, hasWork: false, isWorkReported: false };

it.each<[string, Partial<Progress>, string | undefined]>([
  ['an idle member', {}, undefined],
  ['a busy member that decides', { hasAdvanced: true, hasWork: true, isWorkReported: true }, undefined],
  ['a member without a quorum', { reachesQuorum: false }, 'cut-off'],
  ['a member that follows the others and is not heard', { reachesQuorum: false, hasAdvanced: true }, 'cut-off'],
  ['a member whose work waits', { hasWork: true, isWorkReported: true }, 'stalled'],
  ['a member that only hears of waiting work', { isWorkReported: true }, 'reported'],
])('finds the trouble of %s', (_, progress, trouble) => {
  expect(troubleOf({ ...IDLE, ...progress })).toBe(trouble);
});

it.each<[string, Record<string, string[]>, number[]]>([
  ['all alike where votes pass everywhere', { a: ['a', 'b'], b: ['a', 'b'] }, [2.5, 2.5]],
  ['the larger group above the anchor', { a: ['a'], b: ['b', 'c'], c: ['b', 'c'] }, [1.5, 2, 2]],
  ['the anchor above an equal group', { a: ['a'], b: ['b'] }, [1.5, 1]],
  ['a server that drops votes lowest', { a: [], b: ['b'] }, [0, 1]],
])('scores %s', (_, links, scores) => {
  expect([...scoreLinks(new Map(Object.entries(links)), 'a').values()]).toEqual(scores);
});
