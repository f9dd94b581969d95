import { COMMAND_GROUPS } from './command-groups';
import { type CommandGroups } from './command-help';

const fullNames = (parent: string, groups: CommandGroups = {}): readonly string[] =>
  Object.values(groups)
    .flatMap((group) => Object.entries(group))
    .flatMap(([name, { subcommands }]) => [`${parent} ${name}`, ...fullNames(`${parent} ${name}`, subcommands)]);

/** If an unknown command exists under another parent, replaces commander's guess at a typing error with its full name. */
export function withFullNames(message: string): string {
  const [error, name] = /^unknown command '(.*)'/.exec(message) ?? [];
  const found = fullNames('concordat', COMMAND_GROUPS).filter((each) => each.split(' ').at(-1) === name);
  return found.length === 0 ? message : `${error}\n(Did you mean ${found.map((each) => `\`${each}\``).join(' or ')}?)`;
}
