import { Command } from 'commander';
import { Output } from '../output/output';
import { Session } from '../session';
import { CapturedSurroundings, run } from '../testing/captured';
import { COMMAND_MODULES, loadAllCommands } from './command-table';

describe('the table of lazily loaded commands', () => {
  it.each(COMMAND_MODULES)(
    'lists the same names and aliases that a command module registers when it is loaded: $names',
    async ({ names, load }) => {
      const surroundings = new CapturedSurroundings();
      const program = new Command();
      (await load())(program, new Session(surroundings, new Output(surroundings, false)));
      expect(program.commands.map((command) => [command.name(), ...command.aliases()].join('|'))).toEqual(names);
    },
  );

  it.each([
    '',
    '--help',
    'help',
    'help state',
    'help succeed',
    '--help lock',
    '--json state get',
    '-- state --help',
    'succeed --help',
    'stat',
    'suceed',
    'state gte',
    '--jsno state',
    'help stat',
  ])('gives `concordat %s` the same output as with every command loaded', async (line) => {
    const args = line.split(' ').filter(Boolean);
    expect(await run(args)).toEqual(await run(args, {}, await loadAllCommands()));
  });
});
