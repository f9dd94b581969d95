import { type Progress, troubleOf } from './broker-trouble';
import { scoreLinks } from './server-survey';

const IDLE: Progress = { reachesQuorum: true, hasAdvanced: false, hasWork: false, isWorkReported: false };

it.each<[string, Partial<Progress>, string | undefined]>([
  ['no broker problem for an idle member', {}, undefined],
  [
    'no broker problem for a busy member that makes progress',
    { hasAdvanced: true, hasWork: true, isWorkReported: true },
    undefined,
  ],
  ['"cut-off" for a member that cannot reach a quorum', { reachesQuorum: false }, 'cut-off'],
  [
    '"cut-off" for a member that advances but cannot reach a quorum',
    { reachesQuorum: false, hasAdvanced: true },
    'cut-off',
  ],
  ['"stalled" for a member with pending work and no progress', { hasWork: true, isWorkReported: true }, 'stalled'],
  ['the state "reported" if only peers have pending work', { isWorkReported: true }, 'reported'],
])("a member's diagnosis of its message broker connection returns %s", (_, progress, trouble) => {
  expect(troubleOf({ ...IDLE, ...progress })).toBe(trouble);
});

it.each<[string, Record<string, string[]>, number[]]>([
  [
    'all servers rank equally if consensus votes pass between all of them',
    { a: ['a', 'b'], b: ['a', 'b'] },
    [2.5, 2.5],
  ],
  [
    'servers in a larger connected group outrank a server in a smaller group, even the one preferred in ties',
    { a: ['a'], b: ['b', 'c'], c: ['b', 'c'] },
    [1.5, 2, 2],
  ],
  ['a designated server wins the tie between equally well connected servers', { a: ['a'], b: ['b'] }, [1.5, 1]],
  ['a server that drops votes ranks lowest', { a: [], b: ['b'] }, [0, 1]],
])('when a member ranks NATS servers to choose one to connect to, %s', (_, links, scores) => {
  expect([...scoreLinks(new Map(Object.entries(links)), 'a').values()]).toEqual(scores);
});
