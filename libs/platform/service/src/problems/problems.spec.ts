import { Problems } from './problems';

it('logs a new message of a problem, and its end only when the problem is gone', () => {
  const logged: string[] = [];
  const log = ({ problem }: { problem: string }, message: string) => void logged.push(`${message}: ${problem}`);
  const problems = new Problems({ info: log, warn: log });
  let messages: string[] = [];
  problems.add(() => messages.map((message) => ({ code: 'migrating', message })));
  for (messages of [['a'], ['a'], ['b'], ['b', 'c'], ['c'], []]) problems.logChanges();
  expect(logged).toEqual([
    'a problem needs attention: a',
    'a problem needs attention: b',
    'a problem needs attention: c',
    'a problem ended: b',
    'a problem ended: c',
  ]);
});
