import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  type NamedContext,
  readContext,
  savedContextFile,
  savedContextNames,
  settingsFolder,
} from '@concordat/client/internal';
import {
  ANY_NAME,
  keepOutOfGit,
  replaceFile,
  resolving,
  type SwarmContext,
  systemCode,
  usageError,
  writeContextFile,
} from '@concordat/tooling';
import { type Surroundings } from '../output/output';
import { CURRENT_FILE } from './selection';

/** The contexts in the user's configuration directory, one file each. Call the methods that write inside `change`. */
export class ContextStore {
  constructor(private readonly env: Surroundings['env']) {}

  /** Returns the names of the saved contexts, sorted. */
  names(): string[] {
    return resolving(() => savedContextNames(this.env));
  }

  has(name: string): boolean {
    return existsSync(this.fileOf(name));
  }

  /** Reads a context by its name or path. Throws a CliError on failure. */
  read(selector: string): NamedContext {
    return resolving(() => readContext(selector, this.env));
  }

  /** Runs `work` while no other command changes the saved contexts. Rejects with a CliError on failure. */
  async change<T>(work: () => T): Promise<T> {
    const { changeContexts } = await import('./context-changes');
    const folder = dirname(this.fileOf('any'));
    let hasLock = false;
    return changeContexts(folder, () => {
      hasLock = true;
      return work();
    }).catch((thrown: unknown) => {
      const code = systemCode((thrown as Error).cause);
      if (hasLock || code === undefined) throw thrown;
      const problem = `contexts cannot be kept in ${folder}, because that directory is not writable or cannot be created`;
      throw usageError(`${problem} (${code}): set HOME or XDG_CONFIG_HOME to a writable local directory.`, {
        cause: thrown,
      });
    });
  }

  /** Saves a context, replacing any context of that name. */
  save(name: string, context: SwarmContext): void {
    mkdirSync(dirname(this.fileOf(name)), { recursive: true, mode: 0o700 });
    keepOutOfGit(settingsFolder(this.env), [], ANY_NAME);
    writeContextFile(this.fileOf(name), context);
  }

  /** Deletes a context, even a damaged one, but none of the files that it names. */
  remove(name: string): void {
    // For a missing context, `read` throws the error that lists the others.
    rmSync(this.has(name) ? this.fileOf(name) : this.read(name).file);
  }

  /** Sets or clears the current context. */
  use(name: string | undefined): void {
    const file = join(settingsFolder(this.env), CURRENT_FILE);
    if (name === undefined) rmSync(file, { force: true });
    else replaceFile(file, `${name}\n`);
  }

  private fileOf(name: string): string {
    return resolving(() => savedContextFile(name, this.env));
  }
}
