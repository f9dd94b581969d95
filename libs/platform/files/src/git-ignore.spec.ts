import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ANY_NAME, keepOutOfGit } from './git-ignore';

let root: string;
const git = (...args: readonly string[]): string =>
  execFileSync('git', ['-c', 'core.excludesFile=', ...args], { cwd: root, encoding: 'utf8', stdio: 'pipe' });
const added = (): string[] => git('ls-files', '-oz', '--exclude-standard').split('\0').filter(Boolean);

function create(...paths: readonly string[]): void {
  for (const path of paths.map((each) => join(root, each))) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, '');
  }
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'concordat-git-'));
  git('init');
});
afterEach(() => rmSync(root, { recursive: true }));

describe('keepOutOfGit', () => {
  it("ignores a new directory as a whole, and an existing one that has only Concordat's files", () => {
    create('old/key.json', 'old/genesis.json');
    for (const name of ['new', 'old']) keepOutOfGit(join(root, name), ['key.json'], /^genesis\.json$/);
    create('new/later', 'old/later');
    expect(added()).toEqual([]);
  });

  it("ignores only the secrets in a directory with the user's files", () => {
    create('app/main.ts', 'app/key.json', 'app/sub/key.json');
    keepOutOfGit(join(root, 'app'), ['key.json'], /^genesis\.json$/);
    expect(added()).toEqual(['app/.gitignore', 'app/main.ts', 'app/sub/key.json']);
  });

  it("never ignores a repository's root or the working directory as a whole", () => {
    const folder = join(root, 'empty');
    mkdirSync(folder);
    const cwd = jest.spyOn(process, 'cwd').mockReturnValue(folder);
    for (const each of [folder, root]) keepOutOfGit(each, ['key.json'], ANY_NAME);
    cwd.mockRestore();
    create('main.ts', 'key.json', 'empty/main.ts', 'empty/key.json');
    expect(added()).toEqual(['.gitignore', 'empty/.gitignore', 'empty/main.ts', 'main.ts']);
  });

  it('adds one line to a .gitignore with a BOM, CRLF and no final line end', () => {
    writeFileSync(join(root, '.gitignore'), '\ufeffdist\r\n*.log');
    create('key [1].json', 'key 1.json', 'a.log');
    for (let run = 0; run < 2; run++) keepOutOfGit(root, ['key [1].json']);
    expect(added()).toEqual(['.gitignore', 'key 1.json']);
    expect(readFileSync(join(root, '.gitignore'), 'utf8')).toBe('\ufeffdist\r\n*.log\r\n/key\\ \\[1].json\r\n');
  });

  it('does not write through a link', () => {
    create('other');
    symlinkSync('other', join(root, '.gitignore'));
    expect([keepOutOfGit(root, ['key.json']), readFileSync(join(root, 'other'), 'utf8')]).toEqual([false, '']);
  });
});
