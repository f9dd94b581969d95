import { existsSync, realpathSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join, sep } from 'node:path';
import { packageRoot } from './swarm/bundles';

const NAME = 'concordat';
const LOCAL_BINS = join('node_modules', '.bin');

/** How this process was started. */
export interface Invocation {
  /** Real path of the package that runs. */
  readonly root: string;
  readonly script: string;
  readonly cwd: string;
  readonly searchPath: string;
}

/** A text as one word for a POSIX shell. */
export const shellWord = (text: string): string =>
  /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;

/** The folder that npm takes for the project. */
function projectOf(folder: string): string | undefined {
  if (['package.json', 'node_modules'].some((name) => existsSync(join(folder, name)))) return folder;
  return dirname(folder) === folder ? undefined : projectOf(dirname(folder));
}

/** What the user types to run this very installation. Outside of a project that has it, npx would fetch whatever the registry has under the name. */
export function commandName({ root, script, cwd, searchPath }: Invocation): string {
  const isOurs = (path: string): boolean => existsSync(path) && realpathSync(path).startsWith(`${root}${sep}`);
  // npm puts these on the PATH of what it runs, and the user's shell does not have them.
  const folders = searchPath.split(delimiter).filter((folder) => isAbsolute(folder) && !folder.endsWith(LOCAL_BINS));
  const onPath = folders.map((folder) => join(folder, NAME)).find(existsSync);
  if (!isOurs(script) || (onPath !== undefined && isOurs(onPath))) return NAME;
  const project = projectOf(cwd);
  if (project !== undefined && (project === root || isOurs(join(project, LOCAL_BINS, NAME)))) return `npx ${NAME}`;
  return basename(script) === NAME ? shellWord(script) : NAME;
}

/** A command of this program, to be pasted into the shell that started it. */
export function commandLine(...args: readonly string[]): string {
  const { argv, env } = process;
  const name = commandName({
    root: packageRoot,
    script: argv[1] ?? '',
    cwd: process.cwd(),
    searchPath: env['PATH'] ?? '',
  });
  return [name, ...args.map(shellWord)].join(' ');
}
