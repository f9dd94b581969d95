import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { changedFiles } from '../git.mjs';

const IDENTITY = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];

describe('the files that changed since a base commit', () => {
  let root: string;
  const git = (...args: string[]) => execFileSync('git', [...IDENTITY, ...args], { cwd: root, stdio: 'ignore' });
  function commit(...files: string[]): void {
    for (const file of files) writeFileSync(join(root, file), `${file}\n`, { flag: 'a' });
    git('add', '--all');
    git('commit', '-m', 'change');
  }

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'concordat-git-'));
    git('init', '--initial-branch=main');
    writeFileSync(join(root, '.gitignore'), 'ignored\n');
    commit('same', 'edited', 'deleted', 'old name');
    git('checkout', '-b', 'topic');
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it('include committed, uncommitted, new and deleted files, and both names of a renamed file', () => {
    git('mv', 'old name', 'größer "new" name');
    commit('committed');
    rmSync(join(root, 'deleted'));
    for (const file of ['edited', 'untracked', 'ignored']) writeFileSync(join(root, file), 'text');
    expect(changedFiles(root, 'main').sort()).toEqual(
      ['committed', 'deleted', 'edited', 'größer "new" name', 'old name', 'untracked'].sort(),
    );
  });

  it('omit the later commits of the base branch', () => {
    commit('on topic');
    git('checkout', 'main');
    commit('on main');
    git('checkout', 'topic');
    expect(changedFiles(root, 'main')).toEqual(['on topic']);
  });

  it('are relative to a checkout that is a subdirectory of the repository', () => {
    mkdirSync(join(root, 'inner'));
    commit('inner/file', 'outer');
    expect(changedFiles(join(root, 'inner'), 'main')).toEqual(['file']);
  });

  it.each(['no-such-branch', '--all', ''])('are an error, not an empty list, if the base is "%s"', (base) => {
    expect(() => changedFiles(root, base)).toThrow(`${base} is not a commit that shares history with HEAD`);
  });
});
