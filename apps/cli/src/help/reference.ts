import { type Command, type Option } from 'commander';
import { Output, type Surroundings } from '../output/output';
import { loadAllCommands } from '../commands/command-table';
import { createProgram } from '../program';
import { Session } from '../session';
import { COMMAND_GROUPS } from './command-groups';
import { type CommandGroups, type CommandHelp } from './command-help';
import { examplesScript, examplesSection, FILE_ARGUMENTS } from './help';
import { CONNECTION_OPTIONS, connectionFlagsOf, isConnectionOption } from './shared-options';
import { commandAt } from '../commands/command-names';

const REQUIRED = '**required**: ';

interface Entry {
  /** The full name, such as `concordat ticket run`. */
  readonly name: string;
  readonly command: Command;
  readonly help: CommandHelp;
}

type Row = readonly [term: string, description: string];

/** Escapes the characters that Markdown would interpret, outside of code spans. */
const prose = (text: string): string =>
  text.replace(/`[^`]*`|[<[*~]/g, (match) => (match.startsWith('`') ? match : `\\${match}`));

const table = (head: Row, rows: readonly Row[]): string[] =>
  rows.length === 0
    ? []
    : [
        [head, ['--', '--'], ...rows]
          .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
          .join('\n'),
      ];

const anchorOf = (heading: string): string => `#${heading.toLowerCase().replaceAll(' ', '-')}`;

/** Returns the subcommands of `parent` that the groups list, in their order. Throws if a command does not exist. */
function entriesOf(parent: Command, parentName: string, groups: CommandGroups = {}): Entry[] {
  return Object.values(groups)
    .flatMap((group) => Object.entries(group))
    .map(([word, help]) => ({ name: `${parentName} ${word}`, command: commandAt(parent, word), help }));
}

const childrenOf = ({ command, name, help }: Entry): Entry[] => entriesOf(command, name, help.subcommands);
const withDescendants = (entry: Entry): Entry[] => [entry, ...childrenOf(entry).flatMap(withDescendants)];

const commandTable = (entries: readonly Entry[]): string[] =>
  table(
    ['Command', 'Summary'],
    entries.map(({ name, command, help }) => [`[\`${command.name()}\`](${anchorOf(name)})`, help.summary]),
  );

function optionRow(command: Command, option: Option): Row {
  const description = prose(command.createHelp().optionDescription(option));
  return [`\`${option.flags}\``, option.mandatory ? `${REQUIRED}${description}` : description];
}

/** A required option stays in the section of its command, where the reader cannot overlook it. */
const isRequired = ([, description]: Row): boolean => description.startsWith(REQUIRED);
const keyOf = (row: Row): string => row.join(' ');
const flagsOf = (rows: readonly Row[]): string => rows.map(([term]) => term.replace(/ .*/, '`')).join(', ');

const optionRows = (command: Command): Row[] =>
  command.options
    .filter((option) => !option.hidden && !isConnectionOption(option))
    .map((option) => optionRow(command, option));

/** Returns the first command that has each option, keyed by the option's row. Omits required options. */
function firstUses(entries: readonly Entry[]): ReadonlyMap<string, string> {
  const uses = new Map<string, string>();
  for (const { name, command } of entries)
    for (const row of optionRows(command)) if (!isRequired(row) && !uses.has(keyOf(row))) uses.set(keyOf(row), name);
  return uses;
}

/** Returns the text that a command adds to its own help, between the options and the examples. */
function notesOf({ command, help }: Entry): string {
  let output = '';
  command.configureOutput({ writeOut: (text) => (output += text) }).outputHelp();
  return output
    .slice(command.helpInformation().length, output.lastIndexOf(examplesSection(help)))
    .replace(/^\n+|\n+$/g, '');
}

/** Returns a table of the options that this command's section describes, and links to its other options. */
function optionBlocks({ name, command }: Entry, firstUse: ReadonlyMap<string, string>): string[] {
  const sectionOf = (row: Row): string => firstUse.get(keyOf(row)) ?? name;
  const options = optionRows(command);
  const shared = connectionFlagsOf(command).map((flag) => `\`${flag}\``);
  const rowsIn = (heading: string): Row[] => options.filter((row) => sectionOf(row) === heading);
  const earlier = [...new Set(options.map(sectionOf))].filter((heading) => heading !== name);
  return [
    ...table(['Option', 'Description'], rowsIn(name)),
    ...earlier.map((heading) => `Options as for [\`${heading}\`](${anchorOf(heading)}): ${flagsOf(rowsIn(heading))}.`),
    ...(shared.length === 0 ? [] : [`[Connection options](#connection-options): ${shared.join(', ')}.`]),
  ];
}

function section(entry: Entry, firstUse: ReadonlyMap<string, string>): string[] {
  const { name, command, help } = entry;
  const layout = command.createHelp();
  const notes = notesOf(entry);
  return [
    `### ${name}`,
    prose(command.description()),
    `\`\`\`text\n${name} ${command.usage()}\n\`\`\``,
    ...commandTable(childrenOf(entry)),
    ...table(
      ['Argument', 'Description'],
      command.registeredArguments.map((each) => [`\`${each.name()}\``, prose(layout.argumentDescription(each))]),
    ),
    ...optionBlocks(entry, firstUse),
    ...(notes === '' ? [] : [`\`\`\`text\n${notes}\n\`\`\``]),
    Object.keys(help.examples).length === 1 ? 'Example:' : 'Examples:',
    `\`\`\`sh\n${examplesScript(help)}\n\`\`\``,
  ];
}

/** Returns the Markdown of `docs/commands.md`. The text depends only on the command definitions. */
export async function commandReference(): Promise<string> {
  const surroundings: Surroundings = { env: {}, interactive: false, out: () => undefined, err: () => undefined };
  const program = createProgram(new Session(new Output(surroundings, false)), await loadAllCommands());
  const groups = Object.entries(COMMAND_GROUPS).map(([heading, group]) => ({
    heading,
    entries: entriesOf(program, program.name(), { [heading]: group }),
  }));
  const all = groups.flatMap(({ entries }) => entries.flatMap(withDescendants));
  const firstUse = firstUses(all);
  const links = (entries: readonly Entry[]): string =>
    entries.map(({ name, command }) => `[\`${command.name()}\`](${anchorOf(name)})`).join(', ');
  const blocks = [
    '<!-- Generated by `npm run generate` from apps/cli/src. Do not edit. -->',
    '# Command reference',
    'This page lists every `concordat` command. `concordat COMMAND --help` and `concordat help options` print the same information. The [glossary](glossary.md) defines the terms.',
    ...table(
      ['Task', 'Commands'],
      groups.map(({ heading, entries }) => [`[${heading}](${anchorOf(heading)})`, links(entries)]),
    ),
    '## Exit codes',
    '[Error codes](errors.md) explains each exit code, and the code of each error.',
    '## Files',
    `${FILE_ARGUMENTS} [The specification](specification/programs.md#2013-output-files) has the exact rules.`,
    '## Global options',
    'Every command accepts `--help` and these options, except that `--context` is only for commands that use an existing swarm. A [context](operating/contexts.md) also supplies the defaults for keys and other credentials.',
    ...table(['Option', 'Description'], optionRows(program)),
    '## Connection options',
    'The section of each command names the connection options that it accepts. Other shared options are described under the first command that has them, and later commands link there.',
    ...table(
      ['Option', 'Description'],
      CONNECTION_OPTIONS.map((option) => optionRow(program, option)),
    ),
    ...groups.flatMap(({ heading, entries }) => [
      `## ${heading}`,
      ...entries.flatMap(withDescendants).flatMap((entry) => section(entry, firstUse)),
    ]),
  ];
  return `${blocks.join('\n\n')}\n`;
}
