import { EXIT } from '@concordat/tooling';
import { apiOf } from '../member-api';
import { type Register } from '../session';
import { run } from './captured';

it('under the CLI test harness, a command given no server address fails instead of contacting the default address', async () => {
  const find: Register = (program, session) => {
    program.command('find').action(
      session.action(() => {
        apiOf({}, session);
        return Promise.resolve(EXIT.done);
      }),
    );
  };
  const { exitCode, err } = await run(['find'], {}, [find]);
  expect([exitCode, err]).toEqual([EXIT.usage, expect.stringContaining('CONCORDAT_URL')]);
});
