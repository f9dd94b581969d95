import { existsSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join } from 'node:path';
import { shellWord } from '@concordat/protocol';

export { shellWord };
import { packageRoot } from './bundles';
import { isSamePath, isWithin } from './paths';

const NAME = 'concordat';
const LOCAL_BINS = join('node_modules', '.bin');

/** Describes how this process was started. */
export interface Invocation {
  /** The real path of the running package. */
  readonly root: string;
  readonly script: string;
  readonly cwd: string;
  readonly searchPath: string;
}

/** Returns the nearest directory that npm would treat as the project root. */
function projectOf(folder: string): string | undefined {
  if (['package.json', 'node_modules'].some((name) => existsSync(join(folder, name)))) return folder;
  return dirname(folder) === folder ? undefined : projectOf(dirname(folder));
}

/**
 * Returns the command that the user must type to run this installation. Suggests `npx` only inside a project that
 * contains the installation. In any other directory, npx would download a package with the same name from the registry.
 */
export function commandName({ root, script, cwd, searchPath }: Invocation): string {
  const isOurs = (path: string): boolean => existsSync(path) && isWithin(path, root);
  // On Windows, npm installs a script instead of a link to the package.
  const hasShim = (project: string): boolean =>
    existsSync(join(project, LOCAL_BINS, `${NAME}.cmd`)) && isOurs(join(project, 'node_modules', NAME));
  // Ignore node_modules/.bin. npm adds that directory to the PATH of this process, but it is not on the PATH of the
  // user's shell.
  const folders = searchPath.split(delimiter).filter((folder) => isAbsolute(folder) && !folder.endsWith(LOCAL_BINS));
  const onPath = folders.map((folder) => join(folder, NAME)).find(existsSync);
  if (!isOurs(script) || (onPath !== undefined && isOurs(onPath))) return NAME;
  const project = projectOf(cwd);
  if (
    project !== undefined &&
    (isSamePath(project, root) || isOurs(join(project, LOCAL_BINS, NAME)) || hasShim(project))
  )
    return `npx ${NAME}`;
  return basename(script) === NAME ? shellWord(script) : NAME;
}

/** Formats a `concordat` command that the user can paste into the shell that started this process. */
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
