import { type Command, type Option } from 'commander';
import { Output, type Surroundings } from '../output/output';
import { loadAllCommands } from '../commands/command-table';
import { createProgram } from '../program';
import { Session } from '../session';
import { COMMAND_GROUPS } from './command-groups';
import { type CommandGroups, type CommandHelp } from './command-help';
import { EXIT_CODES, examplesScript, examplesSection } from './help';

/** An option that at least this many commands share is described once, under "Common options". */
const COMMON_OPTION_USES = 8;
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
    .map(([word, help]) => {
      const name = `${parentName} ${word}`;
      const command = parent.commands.find((each) => each.name() === word);
      if (command === undefined) throw new Error(`the help lists ${name}, which is not a command`);
      return { name, command, help };
    });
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

const optionRows = (command: Command): Row[] =>
  command.options.filter(({ hidden }) => !hidden).map((option) => optionRow(command, option));

/**
 * Returns the descriptions of the options that many commands share, keyed by flag. If commands describe a flag
 * differently, the most frequent description is used.
 */
function commonOptions(entries: readonly Entry[]): ReadonlyMap<string, string> {
  // A required option stays in the section of its command, where the reader cannot overlook it.
  const rows = entries.flatMap(({ command }) => optionRows(command)).filter(([, text]) => !text.startsWith(REQUIRED));
  const usesOf = ([term, description]: Row): number =>
    rows.filter((row) => row[0] === term && row[1] === description).length;
  const shared = rows.filter((row) => usesOf(row) >= COMMON_OPTION_USES);
  return new Map(shared.toSorted((a, b) => usesOf(a) - usesOf(b)));
}

/** Returns the text that a command adds to its own help, between the options and the examples. */
function notesOf({ command, help }: Entry): string {
  let output = '';
  command.configureOutput({ writeOut: (text) => (output += text) }).outputHelp();
  return output
    .slice(command.helpInformation().length, output.lastIndexOf(examplesSection(help)))
    .replace(/^\n+|\n+$/g, '');
}

function section(entry: Entry, common: ReadonlyMap<string, string>): string[] {
  const { name, command, help } = entry;
  const layout = command.createHelp();
  const isCommon = ([term, description]: Row): boolean => common.get(term) === description;
  const options = optionRows(command);
  const shared = options.filter(isCommon).map(([term]) => term.replace(/ .*/, '`'));
  const notes = notesOf(entry);
  return [
    `### ${name}`,
    prose(command.description()),
    `\`\`\`text\n${name} ${command.usage()}\n\`\`\``,
    ...command.aliases().map((alias) => `Alias: \`${name.replace(/\S+$/, alias)}\`.`),
    ...commandTable(childrenOf(entry)),
    ...table(
      ['Argument', 'Description'],
      command.registeredArguments.map((each) => [`\`${each.name()}\``, prose(layout.argumentDescription(each))]),
    ),
    ...table(
      ['Option', 'Description'],
      options.filter((row) => !isCommon(row)),
    ),
    ...(shared.length === 0 ? [] : [`[Common options](#common-options): ${shared.join(', ')}.`]),
    ...(notes === '' ? [] : [`\`\`\`text\n${notes}\n\`\`\``]),
    Object.keys(help.examples).length === 1 ? 'Example:' : 'Examples:',
    `\`\`\`sh\n${examplesScript(help)}\n\`\`\``,
  ];
}

/** Returns the Markdown of `docs/commands.md`. The text depends only on the command definitions. */
export async function commandReference(): Promise<string> {
  const surroundings: Surroundings = { env: {}, interactive: false, out: () => undefined, err: () => undefined };
  const program = createProgram(new Session(surroundings, new Output(surroundings, false)), await loadAllCommands());
  const groups = Object.entries(COMMAND_GROUPS).map(([heading, group]) => ({
    heading,
    entries: entriesOf(program, program.name(), { [heading]: group }),
  }));
  const common = commonOptions(groups.flatMap(({ entries }) => entries.flatMap(withDescendants)));
  const links = (entries: readonly Entry[]): string =>
    entries.map(({ name, command }) => `[\`${command.name()}\`](${anchorOf(name)})`).join(', ');
  const blocks = [
    '<!-- Generated by `npm run generate` from apps/cli/src. Do not edit. -->',
    '# Command reference',
    'This page lists every `concordat` command. `concordat COMMAND --help` prints the same information. The [glossary](glossary.md) defines the terms.',
    ...table(
      ['Task', 'Commands'],
      groups.map(({ heading, entries }) => [`[${heading}](${anchorOf(heading)})`, links(entries)]),
    ),
    '## Exit codes',
    ...table(
      ['Code', 'Meaning'],
      EXIT_CODES.map(([code, meaning]) => [String(code), meaning]),
    ),
    '`lock`, `ticket run` and `ticket wait` have additional exit codes, which their sections list.',
    '## Common options',
    'Every command accepts `--help` and these options, except that `--context` is only for commands that use an existing swarm. A [context](operating/contexts.md) also supplies the defaults for keys and other credentials.',
    ...table(['Option', 'Description'], optionRows(program)),
    'Many commands share the following options. The section of each command lists those that it accepts.',
    ...table(
      ['Option', 'Description'],
      [...common].toSorted(([a], [b]) => (a < b ? -1 : 1)),
    ),
    ...groups.flatMap(({ heading, entries }) => [
      `## ${heading}`,
      ...entries.flatMap(withDescendants).flatMap((entry) => section(entry, common)),
    ]),
  ];
  return `${blocks.join('\n\n')}\n`;
}
