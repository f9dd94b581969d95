/** The help of one command, apart from the description, arguments and options that the command declares itself. */
export interface CommandHelp {
  /** The line that describes the command in its parent's list of commands. */
  readonly summary: string;
  /** Example command lines, each keyed by a sentence that explains it. `help.full.spec.ts` parses all of them. */
  readonly examples: Readonly<Record<string, string>>;
  readonly subcommands?: CommandGroups;
}

/** Commands by group heading and then by name, in the order in which the help lists them. */
export type CommandGroups = Readonly<Record<string, Readonly<Record<string, CommandHelp>>>>;

/** The heading for subcommands that are too few to need several groups. */
export const UNGROUPED = 'Commands';

/** The last heading of grouped commands, which also lists `help`. */
export const OTHER = 'Other';

/** Returns the help of a command with one example. `line` omits the word `concordat`. */
export const help = (summary: string, explanation: string, line: string): CommandHelp => ({
  summary,
  examples: { [explanation]: `concordat ${line}` },
});
