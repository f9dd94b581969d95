import { type Command } from 'commander';

/** One client id in 64 starts with a dash, and so do the ids of that client's proposals. */
const DASHED_ID = /^-[\w-]{42}(:[\d:]+)?$/;

/** Makes all commands take such an id as an argument, and not as an unknown option. */
export function acceptDashedIds(command: Command): void {
  for (const subcommand of command.commands) acceptDashedIds(subcommand);
  if (command.registeredArguments.length === 0) return;
  const parse = command.parseOptions.bind(command);
  command.parseOptions = (args) => {
    const { operands, unknown } = parse(args);
    const hasOption = unknown.some((text) => text.startsWith('-') && !DASHED_ID.test(text));
    return hasOption ? { operands, unknown } : { operands: [...operands, ...unknown], unknown: [] };
  };
}
