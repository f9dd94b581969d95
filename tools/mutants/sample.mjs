import { spawnSync } from 'node:child_process';

/** @import { Mutant } from './types' */

/** The number of mutants that the gate runs. */
const SAMPLE_SIZE = 32;
const COMMITS_MAX = 200;

/**
 * Returns the changed files, newest change first, starting with uncommitted changes. Returns no files without git.
 *
 * @param {string} root
 * @returns {readonly string[]}
 */
export function recentFiles(root) {
  const lines = (/** @type {readonly string[]} */ ...args) => {
    const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 26 });
    return status === 0 ? stdout.split('\n').filter((line) => line !== '') : [];
  };
  const uncommitted = [...lines('diff', '--name-only', 'HEAD'), ...lines('ls-files', '--others', '--exclude-standard')];
  // A file that was only renamed has not changed.
  const log = [
    'log',
    `--max-count=${COMMITS_MAX}`,
    '--name-only',
    '--format=',
    '--find-renames=100%',
    '--diff-filter=r',
  ];
  return [...new Set([...uncommitted, ...lines(...log)])];
}

/**
 * Selects the mutants whose source or test has changed most recently.
 *
 * @param {readonly Mutant[]} mutants
 * @param {readonly string[]} recent the changed files, newest change first
 * @returns {readonly Mutant[]}
 */
export function sampleOf(mutants, recent) {
  const ages = new Map(recent.map((file, age) => [file, age]));
  const ageOf = (/** @type {Mutant} */ { patches, killers }) => {
    const parts = [...patches, ...killers.filter((killer) => killer.kind === 'test')];
    return Math.min(...parts.map(({ file }) => ages.get(file) ?? recent.length));
  };
  return [...mutants].sort((a, b) => ageOf(a) - ageOf(b)).slice(0, SAMPLE_SIZE);
}
