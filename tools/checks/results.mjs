import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** @import { Report } from './types' */

/** @param {string} root @param {string} run */
const fileOf = (root, run) => join(root, '.concordat', 'checks', `${run}.json`);

/**
 * Returns the checked-out commit, or undefined if files have changed or there is no repository.
 *
 * @param {string} root
 */
export function cleanCommit(root) {
  const git = (/** @type {string[]} */ ...args) => spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  const { status, stdout } = git('status', '--porcelain');
  return status === 0 && stdout === '' ? git('rev-parse', 'HEAD').stdout.trim() : undefined;
}

/**
 * Calls `execute`, and saves its report as the latest result of the run. The result counts for a commit only if that
 * commit was checked out unchanged at the start and at the end.
 *
 * @param {string} root
 * @param {string} run `quick`, `gate`, or a part of `.ci/full`
 * @param {() => Report | Promise<Report>} execute
 */
export async function recordRun(root, run, execute) {
  const before = cleanCommit(root);
  const report = await execute();
  const commit = cleanCommit(root) === before ? before : undefined;
  const file = fileOf(root, run);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify({ commit, ...report }, null, 1)}\n`);
  return report;
}

/**
 * Returns true if the latest result of the run is a pass on this commit.
 *
 * @param {string} root @param {string} run @param {string} commit
 */
export function hasPassed(root, run, commit) {
  if (!existsSync(fileOf(root, run))) return false;
  const result = JSON.parse(readFileSync(fileOf(root, run), 'utf8'));
  return result.commit === commit && result.failed === 0;
}
