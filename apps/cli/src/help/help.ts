import { EXIT } from '@concordat/tooling';
import { Help, type Command, type HelpConfiguration } from 'commander';
import { COMMAND_GROUPS } from './command-groups';
import { UNGROUPED, type CommandGroups, type CommandHelp } from './command-help';

/** The exit codes that all commands share, each with its meaning. */
export const EXIT_CODES: readonly (readonly [code: number, meaning: string])[] = [
  [EXIT.done, 'success'],
  [EXIT.no, 'the operation failed or was rejected, or the verified file is invalid'],
  [EXIT.usage, 'invalid command line or input'],
  [EXIT.unreachable, 'the swarm is unreachable'],
  [EXIT.unjudged, 'verification needs more input, such as the epoch chain'],
  [EXIT.absent, 'the stored key, the ticket, the application or the change does not exist'],
  [EXIT.pending, 'the change needs the approval of more operators'],
];

/** Removes the note that commander appends for an empty default, such as the initial list of a repeatable option. */
const withoutEmptyDefault = (description: string): string => description.replace(/ \(default: (\[\]|""|false)\)$/, '');

/** The layout of all help output. Set it before adding commands, because they inherit it when they are created. */
export const HELP_LAYOUT: HelpConfiguration = {
  showGlobalOptions: true,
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

/** Adds the groups, summaries and examples to all commands of the program, and the exit codes to its main help. */
export function addHelp(program: Command): void {
  addGroups(program, COMMAND_GROUPS);
  const exitCodes = EXIT_CODES.map(([code, meaning]) => `  ${code}  ${meaning}`).join('\n');
  program.addHelpText(
    'after',
    `\nExit codes:\n${exitCodes}\n\`lock\`, \`ticket run\` and \`ticket wait\` have more exit codes: see their help.\n\nRun \`concordat <command> --help\` for a command's options and examples.`,
  );
}

function addGroups(parent: Command, groups: CommandGroups): void {
  const order = Object.values(groups).flatMap((group) => Object.keys(group));
  // Commander lists groups and commands in the order of this array, and has no option for a custom order.
  (parent.commands as Command[]).sort((a, b) => order.indexOf(a.name()) - order.indexOf(b.name()));
  for (const [heading, group] of Object.entries(groups)) {
    for (const command of parent.commands) {
      const help = group[command.name()];
      if (help === undefined) continue;
      command.helpGroup(`${heading}:`).summary(help.summary).addHelpText('after', examplesSection(help));
      if (help.subcommands !== undefined) addGroups(command, help.subcommands);
    }
  }
  parent
    .commandsGroup(UNGROUPED in groups ? `${UNGROUPED}:` : 'Help:')
    .helpCommand('help [command]', 'Show the help of a command');
}
