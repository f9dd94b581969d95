import { Command, type Option } from 'commander';
import { connectionOptions } from '../arguments/connection-options';
import { swarmOption } from '../discovery/swarm-option';

/** The options that `concordat help options` describes for all commands. */
export const CONNECTION_OPTIONS: readonly Option[] = connectionOptions(new Command().addOption(swarmOption())).options;

/** Compares the description too, because a flag such as `--swarm` has another meaning in some commands. */
export const isConnectionOption = ({ flags, description }: Option): boolean =>
  CONNECTION_OPTIONS.some((shared) => shared.flags === flags && shared.description === description);

/** Returns the flags of the connection options that a command takes. */
export function connectionFlagsOf(command: Command): string[] {
  const taken = command.options.filter(isConnectionOption).map(({ flags }) => flags);
  return CONNECTION_OPTIONS.filter(({ flags }) => taken.includes(flags)).map((option) => `--${option.name()}`);
}
