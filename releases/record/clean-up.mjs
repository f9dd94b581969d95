import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The diagnostic logs of the processes and of LevelDB, and the bank's payments, are not part of the stored data. A
 * .gitignore would keep the recording out of git.
 */
const UNRECORDED =
  /^(\.gitignore|LOG(\.old)?|payments\.txt|(node-\d+|member|nats.*|validator|orchestrator|security-monitor|memory-logger)\.log)$/;

/**
 * Deletes the command's code caches and the unrecorded files. Throws if another file contains one of `paths`.
 *
 * @param {string} folder
 * @param {readonly string[]} paths
 */
export function cleanUp(folder, paths) {
  for (const cache of ['.cache', 'home/.cache']) rmSync(join(folder, cache), { recursive: true, force: true });
  const files = readdirSync(folder, { withFileTypes: true, recursive: true }).filter((entry) => entry.isFile());
  for (const { name, parentPath } of files) {
    const file = join(parentPath, name);
    if (UNRECORDED.test(name)) rmSync(file);
    else if (paths.some((path) => readFileSync(file).includes(path)))
      throw new Error(`${file} contains a path of this machine, so the recording would not work on another one`);
  }
}
