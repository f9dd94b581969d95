import { EXIT } from '@concordat/tooling';
import { run } from '../../testing/captured';

it('`concordat lab demo` fails before it starts if the --keep directory cannot be created', async () => {
  const { exitCode, out, err } = await run(['lab', 'demo', 'pay', '--keep', `${__filename}/kept`]);
  expect({ exitCode, out }).toEqual({ exitCode: EXIT.usage, out: '' });
  expect(err).toMatch(/^concordat: --keep: the directory .* cannot be written \(ENOTDIR\)/);
});
