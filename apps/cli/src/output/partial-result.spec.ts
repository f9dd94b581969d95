import { type Register } from '../session';
import { run } from '../testing/captured';
import { allowPartialOption, type PartialOptions, requireWhole } from './partial-result';

const list: Register = (program, session) =>
  program
    .command('list [omissions...]')
    .addOption(allowPartialOption())
    .action(
      session.action((omissions: string[], options: PartialOptions) =>
        requireWhole(omissions, options, session.output),
      ),
    );

it.each([
  ['list', 0, /^$/],
  ['list gap', 7, /--allow-partial.*\n +gap\n$/],
  ['list gap --json', 7, /"PARTIAL_RESULT".*"omissions":\["gap"\]/],
  ['list gap --allow-partial', 0, /^warning: gap\n$/],
])('`%s` exits with %i', async (line, exitCode, message) => {
  expect(await run(line.split(' '), {}, [list])).toMatchObject({
    exitCode,
    err: expect.stringMatching(message) as string,
  });
});
