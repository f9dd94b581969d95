import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { SetupError } from '../../scripts/setup-error.mjs';

/** @import { Tier } from './types' */

/** A spec has the kind of the first pattern that matches its path. The kind determines the command that runs it. */
const KINDS = /** @type {const} */ ([
  ['browser', /^e2e\/browser\//],
  ['acceptance', /^e2e\/acceptance\//],
  ['released', /^e2e\/released\//],
  ['platforms', /^e2e\/installed\/platforms\//],
  ['installed', /^e2e\/installed\//],
  ['chart', /^k8s\/check\/src\//],
  ['schedules', /^e2e\/src\/schedules\//],
  ['processes', /^e2e\/src\//],
  ['unit', /^(libs\/[^/]+\/[^/]+|(apps|tools)\/[^/]+|observability|releases)\/src\//],
]);

/** @typedef {(typeof KINDS)[number][0]} Kind */

/**
 * Throws if no command would run the spec.
 *
 * @param {string} spec the path relative to the repository's root
 * @returns {Kind}
 */
export function kindOf(spec) {
  const [kind] = KINDS.find(([, pattern]) => pattern.test(spec)) ?? [];
  if (kind === undefined) throw new Error(`no test run includes ${spec}: add its directory to tools/checks/specs.mjs`);
  return kind;
}

/**
 * Returns the tier in the file's suffix. Without one, a unit spec is `quick`, and any other spec is `full`.
 *
 * @param {string} spec
 * @returns {Tier}
 */
export function tierOf(spec) {
  const suffix = /** @type {Tier | undefined} */ (/\.(quick|gate|full)\.spec\.tsx?$/.exec(spec)?.[1]);
  return suffix ?? (kindOf(spec) === 'unit' ? 'quick' : 'full');
}

/**
 * Returns the sorted paths of all spec files, relative to `root`.
 *
 * @param {string} root
 * @returns {string[]}
 */
export function findSpecs(root, prefix = '') {
  return readdirSync(join(root, prefix), { withFileTypes: true })
    .filter(({ name }) => !/^(\.|(node_modules|dist|coverage)$)/.test(name))
    .flatMap((entry) => (entry.isDirectory() ? findSpecs(root, `${prefix}${entry.name}/`) : prefix + entry.name))
    .filter((path) => /\.spec\.tsx?$/.test(path))
    .sort();
}

/** Returns true if `path` is the file, or a directory above it. A directory ends with a slash. */
export const isAt = (/** @type {string} */ file, /** @type {string} */ path) =>
  path.endsWith('/') ? file.startsWith(path) : file === path;

/**
 * Returns the specs at the paths. Throws if a path has none, so that a renamed suite is not silently left out.
 *
 * @param {readonly string[]} paths files or directories
 * @param {readonly string[]} specs all spec files
 */
export function specsAt(paths, specs) {
  return paths.flatMap((path) => {
    const found = specs.filter((spec) => isAt(spec, path));
    if (found.length === 0)
      throw new SetupError(`there is no spec at ${path}: update the list in tools/checks that names it`);
    return found;
  });
}
