import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { listedFiles } from '../git.mjs';

const ROOT = join(__dirname, '../../..');
const IDENTITY = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
const TIMEOUT_MS = 300_000;

// Stores a pass of every check outside the group `models`.
const STORE_PASSES = `
  import { readTestPlan } from './scripts/test-plan.mjs';
  const { checks, passes } = await readTestPlan({ CONCORDAT_SEED: '1' });
  passes.add(checks.filter(({ group }) => group !== 'models').map((check) => ({ check, wallMs: 1 })));`;

let copy: string;

function node(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const options = { cwd: copy, encoding: 'utf8', env: { PATH: process.env['PATH'], ...env } } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  return { status, output: stdout + stderr };
}

beforeAll(() => {
  copy = mkdtempSync(join(tmpdir(), 'concordat-checkout-'));
  for (const file of listedFiles(ROOT)) if (existsSync(join(ROOT, file))) cpSync(join(ROOT, file), join(copy, file));
  mkdirSync(join(copy, 'node_modules'));
  for (const name of readdirSync(join(ROOT, 'node_modules')))
    if (name !== '.cache') symlinkSync(join(ROOT, 'node_modules', name), join(copy, 'node_modules', name));
  for (const args of [['init'], ['add', '--all'], ['commit', '-m', 'copy']])
    execFileSync('git', [...IDENTITY, ...args], { cwd: copy, stdio: 'ignore' });
  expect(node(['--input-type=module', '-e', STORE_PASSES])).toEqual({ status: 0, output: '' });
}, TIMEOUT_MS);
afterAll(() => rmSync(copy, { recursive: true }), TIMEOUT_MS);

describe('npm run release', () => {
  it.each([
    ['names the part without a pass', {}, '.ci/full'],
    ['names the variable with which a pass would not count', { CONCORDAT_SEED: '7' }, 'env -u CONCORDAT_SEED .ci/full'],
  ])(
    '%s',
    (_, env, command) => {
      const { status, output } = node(['scripts/release.mjs', '--no-images'], env);
      expect(output).toContain(`A release requires every check to pass. Run \`${command}\` first, for models.`);
      expect(status).toBe(1);
    },
    TIMEOUT_MS,
  );
});

describe('.ci/full', () => {
  it(
    'does not start beside another run in the same checkout, and leaves that run its lock',
    () => {
      const lock = join(copy, '.concordat/checks/run.lock');
      mkdirSync(dirname(lock), { recursive: true });
      writeFileSync(lock, String(process.pid));
      const { status, output } = node(['scripts/full.mjs']);
      expect(output).toContain('models: 1 check');
      expect(output).toContain(`process ${process.pid} runs checks in this checkout`);
      expect(status).toBe(1);
      expect(readFileSync(lock, 'utf8')).toBe(String(process.pid));
    },
    TIMEOUT_MS,
  );
});
