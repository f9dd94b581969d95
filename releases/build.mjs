import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { npm, ROOT } from '../scripts/ensure.mjs';

const BUILT = join(ROOT, '.concordat', 'releases');

/** Every release that this version must stay compatible with, oldest first. */
export const RELEASES = JSON.parse(readFileSync(new URL('releases.json', import.meta.url), 'utf8'));

const git = (...args) => spawnSync('git', args, { cwd: ROOT, maxBuffer: 2 ** 30 });

function must({ status, stderr, error }, what) {
  if (status !== 0) throw new Error(`${what}: ${error?.message ?? stderr?.toString() ?? `exit code ${status}`}`);
}

/**
 * Builds a release from its commit with the packages of its own lock file, unless it is already built.
 *
 * @returns {string} the directory of the checkout, which contains `dist`
 */
export function buildRelease({ name, commit }) {
  const folder = join(BUILT, commit);
  if (existsSync(folder)) return folder;
  const making = `${folder}.${process.pid}`;
  rmSync(making, { recursive: true, force: true });
  mkdirSync(making, { recursive: true });
  const { stdout: sources, ...archived } = git('archive', '--format=tar', commit);
  must(archived, `the sources of ${name} are not in this git history (try \`git fetch --unshallow\`)`);
  must(spawnSync('tar', ['-x'], { cwd: making, input: sources }), `unpacking ${name}`);
  const install = ['ci', '--prefix', making, '--include=dev', '--ignore-scripts', '--no-audit', '--no-fund'];
  must(npm(install, spawnSync, { cwd: making }), `installing the packages of ${name}`);
  must(spawnSync(process.execPath, ['scripts/build.mjs'], { cwd: making }), `building ${name}`);
  try {
    renameSync(making, folder);
  } catch (error) {
    // Another test run has built the same release meanwhile.
    if (!existsSync(folder)) throw error;
    rmSync(making, { recursive: true });
  }
  return folder;
}
