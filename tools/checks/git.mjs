import { spawnSync } from 'node:child_process';
import { SetupError } from '../../scripts/setup-error.mjs';

/** Runs git, and returns the paths that it prints. @param {string} root @param {readonly string[]} args */
function paths(root, ...args) {
  const { status, stdout, stderr, error } = spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 });
  if (status !== 0) throw new SetupError(`git ${args.join(' ')} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.split('\0').filter((path) => path !== '');
}

const UNTRACKED = ['ls-files', '-z', '--others', '--exclude-standard'];

/** Returns the sorted paths of all files that git does not ignore. @param {string} root */
export const listedFiles = (root) => [...new Set(paths(root, ...UNTRACKED, '--cached'))].sort();

/**
 * Returns the files that differ from the last common commit of `base` and HEAD, including uncommitted ones. A renamed
 * file is listed with both names.
 *
 * @param {string} root @param {string} base
 */
export function changedFiles(root, base) {
  const { status, stdout } = spawnSync('git', ['merge-base', '--end-of-options', base, 'HEAD'], {
    cwd: root,
    encoding: 'utf8',
  });
  if (status !== 0)
    throw new SetupError(
      `${base} is not a commit that shares history with HEAD: check the name, or run \`git fetch --unshallow\`.`,
    );
  return [
    ...paths(root, 'diff', '-z', '--name-only', '--no-renames', '--relative', stdout.trim(), '--'),
    ...paths(root, ...UNTRACKED),
  ];
}
