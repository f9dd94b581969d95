import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EMPTY_REPORT, withFailure } from '../report.mjs';
import { cleanCommit, hasPassed, recordRun } from '../results.mjs';

const PASS = { ...EMPTY_REPORT, passed: 1 };
const IDENTITY = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];

describe('the recorded test results that a release requires', () => {
  let root: string;
  let commit: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'concordat-results-'));
    writeFileSync(join(root, '.gitignore'), '.concordat\n');
    for (const args of [['init'], ['add', '.'], [...IDENTITY, 'commit', '-m', 'first']])
      execFileSync('git', args, { cwd: root, stdio: 'ignore', env: { PATH: process.env['PATH'] } });
    commit = cleanCommit(root)!;
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it('count a passed run only for the part of the test suite and the commit that were tested', async () => {
    await recordRun(root, 'units', () => PASS);
    expect(hasPassed(root, 'units', commit)).toBe(true);
    expect(hasPassed(root, 'models', commit)).toBe(false);
    expect(hasPassed(root, 'units', 'another commit')).toBe(false);
  });

  it('no longer count a test suite as passed once it fails on the same commit', async () => {
    await recordRun(root, 'units', () => PASS);
    await recordRun(root, 'units', () => withFailure(PASS, 'a test'));
    expect(hasPassed(root, 'units', commit)).toBe(false);
  });

  it('do not count a passing run if the working tree changed while the tests ran', async () => {
    await recordRun(root, 'units', () => {
      writeFileSync(join(root, 'new'), '');
      return PASS;
    });
    expect(hasPassed(root, 'units', commit)).toBe(false);
  });
});
