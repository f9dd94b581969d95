import { EXIT } from '@concordat/tooling';
import { type Command } from 'commander';
import { loadAllCommands } from '../commands/command-table';
import { run } from '../testing/captured';
import { COMMAND_GROUPS } from './command-groups';
import { type CommandGroups } from './command-help';
import { fullNameOf } from '../commands/command-names';
import { inertProgram, parsed, visibleBelow } from '../testing/inert-program';

/** The visible commands, by their full names. */
let commands: ReadonlyMap<string, Command>;
beforeAll(async () => {
  commands = new Map(
    visibleBelow(inertProgram(await loadAllCommands())).map((command) => [fullNameOf(command), command]),
  );
});

const listedIn = (groups: CommandGroups = {}, prefix = ''): string[] =>
  Object.values(groups)
    .flatMap((group) => Object.entries(group))
    .flatMap(([name, { subcommands }]) => [`${prefix}${name}`, ...listedIn(subcommands, `${prefix}${name} `)]);

/** Splits a command line as a shell would, up to the first pipe. Supports single quotes and `$..._NKEY` variables. */
function argumentsOf(commandLine: string): string[] {
  const words: string[] = commandLine.replace(/\$\w+_NKEY/g, `U${'A'.repeat(55)}`).match(/'[^']*'|\S+/g) ?? [];
  return words.slice(0, words.includes('|') ? words.indexOf('|') : undefined).map((word) => {
    if (!/^('[^']*'|[\w@%+=:,./-]+)$/.test(word)) throw new Error(`a shell would interpret ${word}`);
    return word.replace(/^'|'$/g, '');
  });
}

/** Parses a command line without running it, and returns the name of the selected command. Rejects if it is invalid. */
async function commandOf(commandLine: string): Promise<string> {
  const [executable, ...args] = argumentsOf(commandLine);
  expect(executable).toBe('concordat');
  return fullNameOf(await parsed(args));
}

async function examplesIn(name: string): Promise<string[]> {
  const { out } = await run([...name.split(' '), '--help']);
  const [, section = ''] = out.split('\nExamples:\n');
  return section
    .replaceAll('\\\n', ' ')
    .split('\n')
    .filter((line) => !/^\s*(#|$)/.test(line));
}

const names = listedIn(COMMAND_GROUPS);

describe('the CLI help', () => {
  it('lists exactly the commands that exist', () => {
    expect([...commands.keys()]).toEqual(names);
  });

  it('starts with the five commands that a new user needs', async () => {
    const { out } = await run(['--help']);
    const [heading, ...lines] = out.split('\n\n')[2]!.split('\n');
    expect(heading).toBe('Get started:');
    expect(lines.map((line) => line.trim().split(' ')[0])).toEqual(['up', 'down', 'status', 'decide', 'verify']);
  });

  it("shows a command's own help when its subcommand is missing", async () => {
    const { exitCode, out, err } = await run(['lab', 'demo']);
    expect({ exitCode, out }).toEqual({ exitCode: EXIT.usage, out: '' });
    expect(err).toMatch(/^Usage: concordat lab demo [^]*\n {2}concordat lab demo pay\n[^]*specify a command/);
    expect(JSON.parse((await run(['lab', 'demo', '--json'])).err)).toMatchObject({ error: { code: 'USAGE' } });
  });

  it.each(names)('has a group heading, a one-line summary and a description for the command `%s`', (name) => {
    const command = commands.get(name)!;
    expect(command.helpGroup()).toMatch(/^[A-Z].*:$/);
    expect(command.summary()).toMatch(/^[A-Z].{5,55}[^.]$/);
    expect(command.description()).toMatch(/^[A-Z].*\.$/);
    const undescribed = [...command.options, ...command.registeredArguments].filter((each) => each.description === '');
    expect(undescribed.map((each) => each.name())).toEqual([]);
  });

  it.each(names)('shows valid usage examples for the command `%s`', async (name) => {
    const selected = await Promise.all((await examplesIn(name)).map(commandOf));
    expect(selected.filter((each) => `${each} `.startsWith(`${name} `))).not.toEqual([]);
  });

  it.each([
    ['concordat status --frob', "unknown option '--frob'"],
    ['concordat ticket request --kind pay', "required option '--once <key>' not specified"],
    ['concordat ticket vote 7 maybe', 'Allowed choices are approve, reject'],
    ['concordat decide {"a":1}', 'a shell would interpret'],
  ])('is tested with an example checker that detects invalid command lines, such as `%s`', (example, message) =>
    expect(commandOf(example)).rejects.toThrow(message),
  );
});
