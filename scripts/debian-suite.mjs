// Downloads packages of a newer Debian release without changing the system's sources, package lists or packages.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findOnPath, quietly } from './ensure.mjs';

const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';

/**
 * Returns the URL of the Debian archive in the system's sources, which may be a company's mirror. apt knows the label
 * of a source only from its package lists, so `privateLists` receives them if the system has none.
 *
 * @param {readonly string[]} privateLists apt's options that select a private directory for the lists
 * @returns {string | undefined}
 */
function configuredArchive(privateLists) {
  const find = (/** @type {readonly string[]} */ options) => {
    const query = [...options, 'indextargets', '--format', '$(REPO_URI)', 'Label: Debian'];
    return spawnSync('apt-get', query, { encoding: 'utf8' }).stdout.split('\n')[0] || undefined;
  };
  const known = find([]);
  if (known !== undefined) return known;
  quietly('apt-get', ['-q', ...privateLists, 'update']);
  return find(privateLists);
}

/**
 * Unpacks packages of a Debian release into `target`, without their dependencies. Returns false if that fails, or if
 * the system has no Debian source.
 *
 * @param {string} suite the name of the release, such as `trixie`
 * @param {string} target
 * @param {readonly string[]} packages
 * @returns {boolean}
 */
export function fromDebianSuite(suite, target, packages) {
  if (!findOnPath('apt-get')) return false;
  const work = `${target}.apt`;
  rmSync(work, { recursive: true, force: true });
  for (const folder of ['lists/partial', 'archives/partial']) mkdirSync(join(work, folder), { recursive: true });
  try {
    const privateLists = ['-o', `Dir::State::lists=${join(work, 'lists')}`, '-o', `Dir::Cache=${work}`];
    const archive = configuredArchive(privateLists);
    if (archive === undefined) return false;
    const sources = join(work, 'sources.list');
    // The file is private, because the URL of a mirror may contain a password.
    writeFileSync(sources, `deb [signed-by=${KEYRING}] ${archive} ${suite} main\n`, { mode: 0o600 });
    const options = ['-q', ...privateLists, '-o', `Dir::Etc::sourcelist=${sources}`, '-o', 'Dir::Etc::sourceparts=-'];
    return (
      quietly('apt-get', [...options, 'update']) &&
      quietly('apt-get', [...options, 'download', ...packages], { cwd: work }) &&
      readdirSync(work)
        .filter((name) => name.endsWith('.deb'))
        .every((name) => quietly('dpkg-deb', ['-x', join(work, name), target]))
    );
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
