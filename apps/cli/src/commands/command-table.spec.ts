import { Command } from 'commander';
import { Output } from '../output/output';
import { Session } from '../session';
import { CapturedSurroundings, run } from '../testing/captured';
import { COMMAND_MODULES, loadAllCommands } from './command-table';

describe('lazy loading of CLI commands', () => {
  it.each(Object.values(COMMAND_MODULES).flat())(
    'uses an index that lists exactly the command names that each module registers (commands: $names)',
    async ({ names, load }) => {
      const surroundings = new CapturedSurroundings();
      const program = new Command();
      (await load())(program, new Session(new Output(surroundings, false)));
      expect(program.commands.map((command) => command.name())).toEqual(names);
    },
  );

  it.each([
    '',
    '--help',
    'help',
    'help state',
    'help operator sign-succession',
    '--help lock',
    '--json state get',
    '-- state --help',
    'operator sign-succession --help',
    'stat',
    'operator sign-sucession',
    'state gte',
    '--jsno state',
    'help stat',
    'help options',
    'member',
    'member jion',
    'help member what-if join',
    'member help join',
    'client help grant',
    'client --context prod grant',
    'audit log --help',
  ])('produces the same output as loading all commands up front (command line: `concordat %s`)', async (line) => {
    const args = line.split(' ').filter(Boolean);
    expect(await run(args)).toEqual(await run(args, {}, await loadAllCommands()));
  });
});
