import { EXIT } from '@concordat/tooling';
import { type Command } from 'commander';
import { run } from '../testing/captured';
import { inertProgram, parsed } from '../testing/inert-program';
import { loadAllCommands } from './command-table';
import { commandAt, OLD_NAMES } from './old-names';

const interfaceOf = (command: Command): object => ({
  arguments: JSON.stringify(command.registeredArguments),
  options: JSON.stringify(command.options),
  subcommands: command.commands.map((each) => [each.name(), interfaceOf(each)]),
});

let program: Command;
beforeAll(async () => {
  program = inertProgram(await loadAllCommands());
});

describe.each([...OLD_NAMES])('the old name `%s` of `%s`', (oldName, name) => {
  it('has the same arguments, options and subcommands', () => {
    expect(interfaceOf(commandAt(program, oldName))).toEqual(interfaceOf(commandAt(program, name)));
  });

  it('has a help that shows the typed name and the current name', async () => {
    const help = await run([...oldName.split(' '), '--help']);
    expect(help).toMatchObject({ exitCode: EXIT.done, err: '' });
    expect(help.out).toContain(`Usage: concordat ${oldName} `);
    expect(help.out).toContain(`old name of \`concordat ${name}\``);
    expect(await run(['help', ...oldName.split(' ')])).toEqual(help);
  });
});

describe('the old spelling of an option', () => {
  const valuesOf = async (line: string): Promise<object> => (await parsed(line.split(' '))).opts();

  it.each([
    ['state get a', '--timeout-ms 1500', '--timeout 1.5s', { timeoutMs: 1500 }],
    ['ballot tally a:0:1', '--timeout-ms 2m', '--timeout 2m', { timeoutMs: 120_000 }],
    ['ballot open why', '--duration-ms 5000', '--duration 5s', { durationMs: 5000 }],
    ['guard protect', '--monitor-duration 60', '--duration 1m', { monitorDuration: 60 }],
    ['lab simulate', '--minutes 0.5', '--duration 30s', { minutes: 0.5 }],
    ['lab simulate', '--members 4 7', '--nodes 4 7', { members: [4, 7] }],
    ['lab simulate', '--protocol hotstuff', '--engine hotstuff', { protocol: 'hotstuff' }],
    ['member prune --keep 1', '--data-dir a', '--data a', { dataDir: 'a' }],
  ])('in `%s %s` means %s', async (line, was, now, values) => {
    expect(await valuesOf(`${line} ${was}`)).toMatchObject(values);
    expect(await valuesOf(`${line} ${now}`)).toMatchObject(values);
  });

  it('can be repeated or combined with the current spelling, and the last value counts', async () => {
    expect(await valuesOf('down --timeout-ms 1 --timeout-ms 2')).toMatchObject({ timeoutMs: 2 });
    expect(await valuesOf('down --timeout-ms 1 --timeout 2s')).toMatchObject({ timeoutMs: 2000 });
    expect(await valuesOf('up --engine pbft --protocol=hotstuff')).toMatchObject({ protocol: 'hotstuff' });
    expect(await valuesOf('bench --duration 1 --duration-s 2')).toMatchObject({ durationS: 2 });
  });

  it('does not make the current spelling take a number without a unit', () =>
    expect(valuesOf('state get a --timeout 5000')).rejects.toThrow('a duration with a unit'));
});

describe('the suggestion after a typing error', () => {
  it.each([
    ['member jion', 'join'],
    ['propos', 'proposal'],
    ['state get a --timeout-m', '--timeout'],
    ['state get a --sever', '--server'],
  ])('for `%s` is the visible name %s', async (line, name) => {
    expect((await run(line.split(' '))).err).toContain(`(Did you mean ${name}?)`);
  });
});
