import { type Argument, type Command } from 'commander';
import { loadAllCommands } from '../commands/command-table';
import { commandAt, fullNameOf } from '../commands/command-names';
import { run } from '../testing/captured';
import { inertProgram, parsed, visibleBelow } from '../testing/inert-program';
import { INEFFECTIVE } from './ignored-options';

/** A list of files, services or words of a command takes every further word, and then fails on a wrong one. */
const takesList = ({ registeredArguments }: Command): boolean => registeredArguments.some(({ variadic }) => variadic);

describe('the command line', () => {
  it('rejects a stray argument of every command', async () => {
    const program = inertProgram(await loadAllCommands());
    const commands = visibleBelow(program);
    const accepted: string[] = [];
    for (const command of commands.filter((each) => !takesList(each))) {
      // Otherwise the error would be about these options.
      for (const option of command.options) option.makeOptionMandatory(false);
      const given = command.registeredArguments.map((argument: Argument) => argument.name());
      const line = [...fullNameOf(command).split(' '), ...given, 'stray'];
      const outcome = await program.parseAsync(line, { from: 'user' }).then(String, String);
      if (!/too many arguments|unknown command 'stray'/.test(outcome)) accepted.push(line.join(' '));
    }
    expect(accepted).toEqual([]);
    expect(commands.filter(takesList).map(fullNameOf).sort()).toEqual(
      ['context follow', 'lock', 'mcp', 'party found', 'party trust', 'run', 'ticket run'].sort(),
    );
    for (const [name, rules] of Object.entries(INEFFECTIVE))
      expect(commandAt(program, name).options.map(({ long }) => long)).toEqual(
        expect.arrayContaining(rules.map(({ flag }) => flag)),
      );
  });

  it.each([
    ['mcp stray', 'the proxy needs'],
    ['run stray', 'stray'],
    ['help status stray', 'specify a command'],
    ['--version stray', '--version'],
    ['ticket policy show pay --version 2', '--version'],
    ['state put k v --ttl 1s --ttl 2s', '--ttl is given twice'],
    ['state get k --nats nats://a:hunter2@one --nats nats://two', '--nats is given twice'],
    ['state get k --server http://a:hunter2@one', '--server is invalid'],
    ['--context one state get k --context two', '--context is given twice'],
    ['state get k --timeout 1s --timeout 2s', '--timeout is given twice'],
    ['ticket policy update pay --budget daily --no-budget', '--budget and --no-budget'],
    ['client grant payer --quota keys=1 --quota keys=2', '--quota is given twice'],
    ['state delete k --all', '--all has no effect without --prefix'],
    ['ticket run --kind pay --reuse -- true', '--reuse has no effect without --once'],
    ['setup key new.nk --nkey --bls', '--bls has no effect with --nkey'],
    ['audit evidence 00 --node-id node-0', '--node-id has no effect with <id>'],
  ])('rejects `%s`', async (line, message) => {
    const { exitCode, err } = await run(line.split(' '));
    expect(exitCode).toBe(2);
    expect(err).toContain(message);
    expect(err).not.toContain('hunter2');
  });

  it.each([
    'state put k v --ttl 60s --ttl 1m',
    'client grant payer --quota keys=1 --quota leases=2',
    'ticket policy set pay --kind a --kind b --up-to 20=1 --up-to 10=0',
    'setup provision --out here --client a --client b c',
    'lock job -- node --version --ttl 1 --ttl 2',
  ])('accepts `%s`', async (line) => {
    expect(line).toContain((await parsed(line.split(' '))).name());
  });
});
