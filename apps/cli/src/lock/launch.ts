import crossSpawn from 'cross-spawn';
import { type Surroundings } from '../output/output';

/** The arguments of `spawn` that start a command. */
interface Launch {
  readonly command: string;
  readonly args: readonly string[];
  readonly options: { readonly windowsVerbatimArguments?: boolean };
}

/** `file` is the program that was found. */
type Parse = (command: string, args: readonly string[], options: object) => Launch & { readonly file?: string };

/**
 * Prepares a user's command for `spawn`. On Windows, `npx` and all programs that npm installs are batch files, which only
 * cmd.exe can run.
 *
 * This function uses only the parser of cross-spawn. Its `spawn` would start cmd.exe for a missing program too, so a
 * command that never ran would look like one that failed.
 */
export function launchOf([command = '', ...args]: readonly string[], env: Surroundings['env']): Launch {
  if (process.platform !== 'win32') return { command, args, options: {} };
  const parsed = (crossSpawn as unknown as { _parse: Parse })._parse(command, args, { env });
  return parsed.file === undefined ? { command, args, options: {} } : parsed;
}
