import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { selectContext, type Selection } from '@concordat/client/internal';
import { configFolder } from '@concordat/crypto';
import { readText } from '@concordat/tooling';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { type Surroundings } from '../output/output';

// Every command loads this file. The other files of this directory load only if a context is selected.

/** The file in the configuration directory that has the name of the current context. */
export const CURRENT_FILE = 'current-context';

/** Creates the program's `--context` option. */
export const contextOption = (): Option =>
  new Option(
    '--context <name>',
    "name or file of the context that supplies the swarm's addresses, genesis and credentials (default: CONCORDAT_CONTEXT, then the current context)",
  ).argParser((text) => {
    if (text === '') throw new InvalidArgumentError('It must be a name, or the path of a context file.');
    return text;
  });

/** Returns the value of `--context`. */
export const contextFlagOf = (command: Command): string | undefined =>
  command.optsWithGlobals<{ readonly context?: string }>().context;

/** Returns the name that `concordat context use` stored, if any. Throws a CliError if the file is unreadable. */
export function currentContext(env: Surroundings['env']): string | undefined {
  const folder = configFolder(env);
  if (folder === undefined || !existsSync(join(folder, CURRENT_FILE))) return undefined;
  return readText(join(folder, CURRENT_FILE), 'current context').trim() || undefined;
}

/** Returns the context that a command line selects. */
export const selectionOf = (command: Command, env: Surroundings['env']): Selection | undefined =>
  selectContext(contextFlagOf(command), env, () => currentContext(env));
