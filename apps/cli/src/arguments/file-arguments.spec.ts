import { EXIT } from '@concordat/tooling';
import { loadAllCommands } from '../commands/command-table';
import { fullNameOf } from '../commands/command-names';
import { type Register } from '../session';
import { run } from '../testing/captured';
import { inertProgram, visibleBelow } from '../testing/inert-program';
import { writeOutput } from '../output/output-file';
import { fileArgumentsOf } from './file-arguments';

const copy: Register = (program, session) =>
  program
    .command('copy [file]')
    .option('--genesis <file>')
    .option('--key <file>')
    .option('--data <dir>')
    .option('--cert <file>')
    .option('--out <file>')
    .action(
      session.action((_: string, { out }: { readonly out: string }) => {
        session.output.result('before', () => 'before');
        writeOutput(out, 'data', session);
        return EXIT.done;
      }),
    );

it.each(['-', '/dev/stdout', '/dev/fd/1'])('with --out %s, standard output has only the data', async (path) => {
  expect(await run(['copy', '--out', path], {}, [copy])).toEqual({ exitCode: 0, out: 'data', err: 'before\n' });
});

it.each([
  ['--key -', 'a private key'],
  ['--data -', 'a directory'],
  ['- --genesis /dev/stdin', '<file> and --genesis cannot both use standard input'],
  ['--cert - --out -', '--cert and --out cannot both use standard output'],
  ['--out /dev/stderr', 'names standard error'],
])('refuses %s before the command runs', async (line, message) => {
  const { exitCode, out, err } = await run(['copy', ...line.split(' ')], {}, [copy]);
  expect([exitCode, out, err]).toEqual([EXIT.usage, '', expect.stringContaining(message)]);
});

it('no option for a private key accepts a standard stream', async () => {
  const keys = visibleBelow(inertProgram(await loadAllCommands())).flatMap((command) =>
    fileArgumentsOf(command)
      .filter(({ name }) => /key/.test(name) && name !== '--swarm-key')
      .map(({ name, role }) => `${fullNameOf(command)} ${name}: ${role}`),
  );
  expect(keys).toContain('state get --key: key');
  expect(keys.filter((each) => !/: (key|stored|directory)$/.test(each))).toEqual([]);
});
