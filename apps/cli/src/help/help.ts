import { EXIT } from '@concordat/tooling';
import { Help, type Command, type HelpConfiguration, type Option } from 'commander';
import { COMMAND_GROUPS } from './command-groups';
import { OTHER, UNGROUPED, type CommandGroups, type CommandHelp } from './command-help';
import { CONNECTION_OPTIONS, connectionFlagsOf, isConnectionOption } from './shared-options';
import { takesContext } from '../discovery/context-option';

/** The rule for all arguments that name a file. */
export const FILE_ARGUMENTS =
  'A file named `-` is standard input or output, except for private keys.\nIf a file goes to standard output, the report goes to standard error.';

/** The exit codes that all commands share, each with its meaning. */
const EXIT_CODES: readonly (readonly [code: number, meaning: string])[] = [
  [EXIT.done, 'success'],
  [EXIT.no, 'the operation failed or was rejected, or the verified file is invalid'],
  [EXIT.usage, 'invalid command line or input'],
  [EXIT.unreachable, 'the swarm is unreachable'],
  [EXIT.unjudged, 'verification needs more input, such as the epoch chain'],
  [EXIT.absent, 'the stored key, the ticket, the application or the change does not exist'],
  [EXIT.pending, 'the change needs the approval of more operators'],
  [EXIT.partial, 'the result is incomplete, and --allow-partial was not passed'],
];

/** Removes the note that commander appends for an empty default, such as the initial list of a repeatable option. */
const withoutEmptyDefault = (description: string): string => description.replace(/ \(default: (\[\]|""|false)\)$/, '');

/** Returns the part of a command's help that names the shared options which it takes. */
function pointerOf(command: Command): string {
  const lines = [
    '--version --help',
    takesContext(command) ? '--json --context' : '--json',
    connectionFlagsOf(command).join(' '),
  ];
  return ['Shared options (see `concordat help options`):', ...lines].join('\n  ').trimEnd();
}

/** The layout of all help output. Set it before adding commands, because they inherit it when they are created. */
export const HELP_LAYOUT: HelpConfiguration = {
  formatHelp(command, layout) {
    // These options are not hidden, so that commander still suggests them after a typing error.
    const own = layout.visibleOptions(command).filter((option) => !isConnectionOption(option));
    layout.visibleOptions = () => (command.parent === null ? [] : own.filter(({ long }) => long !== '--help'));
    return `${Help.prototype.formatHelp.call(layout, command, layout)}\n${pointerOf(command)}\n`;
  },
  // List subcommands by name only, without their arguments, so that each summary fits on one line.
  subcommandTerm: (command) => command.name(),
  optionDescription: (option) => withoutEmptyDefault(new Help().optionDescription(option)),
  argumentDescription: (argument) => withoutEmptyDefault(new Help().argumentDescription(argument)),
};

/** Formats a command's examples as a shell script, with each explanation as a comment. */
export const examplesScript = ({ examples }: CommandHelp): string =>
  Object.entries(examples)
    .map(([explanation, commandLine]) => `# ${explanation}\n${commandLine}`)
    .join('\n\n');

/** Formats the last section of a command's help. */
export const examplesSection = (help: CommandHelp): string =>
  `\nExamples:\n${examplesScript(help).replace(/^(?=.)/gm, '  ')}`;

/** Adds the groups, summaries, examples and `help` commands to the program. */
export function addHelp(program: Command): void {
  addGroups(program, COMMAND_GROUPS);
  program.addHelpText(
    'after',
    "\nRun `concordat <command> --help` for a command's options and examples.\n`concordat help options` also lists the exit codes.\nThe manual's page 'Error codes' explains codes such as NO_SWARM.",
  );
}

function addGroups(parent: Command, groups: CommandGroups): void {
  const order = Object.values(groups).flatMap((group) => Object.keys(group));
  // Commander lists groups and commands in the order of this array, and has no option for a custom order.
  (parent.commands as Command[]).sort((a, b) => order.indexOf(a.name()) - order.indexOf(b.name()));
  for (const command of parent.commands) {
    const [heading, group] = Object.entries(groups).find(([, each]) => command.name() in each) ?? [];
    const help = group?.[command.name()];
    if (help === undefined) continue;
    command.helpGroup(`${heading}:`);
    if (command.description() === '') command.description(`${help.summary}.`);
    command.summary(help.summary).addHelpText('after', examplesSection(help));
    if (help.subcommands !== undefined) addGroups(command, help.subcommands);
  }
  // Commander's own `help` command reads only one word of a name.
  parent
    .command('help [command...]')
    .description('Show the help of a command')
    .helpGroup(`${UNGROUPED in groups ? UNGROUPED : OTHER}:`)
    .helpOption(false)
    .allowUnknownOption()
    .action((args: string[]) =>
      showHelp(
        parent,
        args.filter((word) => !word.startsWith('-')),
      ),
    );
}

function showHelp(parent: Command, words: readonly string[]): void {
  if (parent.parent === null && words.join() === 'options')
    return parent.configureOutput().writeOut?.(optionsHelp(parent));
  const command = words.reduce<Command | undefined>(
    (found, word) => found?.commands.find((each) => each.name() === word),
    parent,
  );
  (command ?? parent).help({ error: command === undefined });
}

/** Returns the text of `concordat help options`. */
function optionsHelp(program: Command): string {
  const layout = program.createHelp();
  const width = Math.max(...CONNECTION_OPTIONS.map(({ flags }) => flags.length));
  const item = (option: Option): string =>
    layout.formatItem(option.flags, width, layout.optionDescription(option), layout);
  return [
    'Global options:',
    ...layout.visibleOptions(program).map(item),
    "\nConnection options (a command's help names those that it takes):",
    ...CONNECTION_OPTIONS.map(item),
    `\n${FILE_ARGUMENTS}`,
    '\nExit codes:',
    ...EXIT_CODES.map(([code, meaning]) => `  ${code}  ${meaning}`),
    '`lock`, `ticket run` and `ticket wait` have more exit codes: see their help.\n',
  ].join('\n');
}
