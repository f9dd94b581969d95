import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const BUILT = join(ROOT, '.concordat', 'releases');

/** Every release that this version must stay compatible with, oldest first. */
export const RELEASES = JSON.parse(readFileSync(new URL('releases.json', import.meta.url), 'utf8'));

const git = (...args) => spawnSync('git', args, { cwd: ROOT, maxBuffer: 2 ** 30 });

function must({ status, stderr, error }, what) {
  if (status !== 0) throw new Error(`${what}: ${error?.message ?? stderr?.toString() ?? `exit code ${status}`}`);
}

/**
 * Builds a release from its commit with the locally installed packages, unless it is already built.
 * package.json therefore keeps `cli-table3`, which only the releases up to 0.3.0 import.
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
  symlinkSync(join(ROOT, 'node_modules'), join(making, 'node_modules'), 'dir');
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
