import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { RELEASES, rootOf } from '../../../../e2e/released/builds';

/** A built version of Concordat. */
export interface Build {
  readonly name: string;
  /** The directory that contains `dist`. */
  readonly root: string;
  /** The option of its `concordat up` that selects the engine. */
  readonly engineFlag: string;
}

/** The scenarios use calls that the clients of earlier protocols lack. */
const PROTOCOL_MIN = 3;
/** The releases of earlier protocols have `--protocol` in place of `--engine`. */
const ENGINE_FLAG_PROTOCOL = 5;
const COMPARABLE = RELEASES.filter(({ protocol }) => protocol >= PROTOCOL_MIN);

function buildOf(name: string): Build {
  const release = COMPARABLE.find(({ version }) => version === name);
  if (release !== undefined)
    return {
      name,
      root: rootOf(release),
      engineFlag: release.protocol < ENGINE_FLAG_PROTOCOL ? '--protocol' : '--engine',
    };
  if (existsSync(join(name, 'dist/apps/cli/main.cjs'))) return { name, root: resolve(name), engineFlag: '--engine' };
  const versions = COMPARABLE.map(({ version }) => version).join(', ');
  throw new Error(`cannot compare with "${name}". Pass the directory of a built checkout, or one of ${versions}.`);
}

/** Returns the builds that a command-line argument lists. The default is every release that can run all scenarios. */
export const buildsOf = (argument?: string): Build[] =>
  (argument?.split(',') ?? COMPARABLE.map(({ version }) => version)).map(buildOf);
