import { type Command } from 'commander';

/** Returns the command with a full name such as `member join`, or `root` for ''. Throws if it does not exist. */
export function commandAt(root: Command, name: string): Command {
  if (name === '') return root;
  return name.split(' ').reduce((parent, word) => {
    const command = parent.commands.find((each) => each.name() === word);
    if (command === undefined) throw new Error(`${name} is not a command`);
    return command;
  }, root);
}

/** Returns the full name of a command, without `concordat`. */
export const fullNameOf = (command: Command): string =>
  command.parent === null ? '' : `${fullNameOf(command.parent)} ${command.name()}`.trim();
