import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CLI } from './testing/command-line';
import { LocalUp } from './testing/local-up';

type Platform = 'windows' | 'without-natives';

const COMMAND_MS_MAX = 120_000;
const folder = mkdtempSync(join(tmpdir(), 'concordat-platforms-'));
const data = join(folder, 'swarm');
let up: LocalUp | undefined;

const environmentOf = (platform: Platform): NodeJS.ProcessEnv => ({
  ...process.env,
  HOME: folder,
  OTHER_PLATFORM: platform,
  NODE_OPTIONS: `--require ${JSON.stringify(join(__dirname, 'testing/other-platform.cjs'))}`,
});

const concordat = (platform: Platform, ...args: readonly string[]): SpawnSyncReturns<string> =>
  spawnSync(process.execPath, [CLI, ...args], {
    cwd: folder,
    env: environmentOf(platform),
    encoding: 'utf8',
    timeout: COMMAND_MS_MAX,
  });

afterAll(async () => {
  await up?.stop();
  rmSync(folder, { recursive: true, force: true });
});

it('`concordat setup key` works on Windows, where a directory cannot be synced', () => {
  expect(concordat('windows', 'setup', 'key', 'key.json')).toMatchObject({ status: 0, stderr: '' });
});

it('`concordat --version` works without native modules', () => {
  expect(concordat('without-natives', '--version')).toMatchObject({ status: 0, stderr: '' });
});

it("a swarm decides a proposal on simulated Windows, and the CLI verifies the decision's BLS certificate without native Node.js modules", async () => {
  const how = { command: process.execPath, args: [CLI], cwd: folder, env: environmentOf('windows') };
  up = await LocalUp.launch(how, data, ['--no-guards', '--nodes', '1', '--certificates', 'bls-aggregate']);
  // This test only simulates Windows. On Linux, listening on a Windows pipe name creates a file with that name in the
  // working directory.
  expect(readdirSync(folder)).toContainEqual(expect.stringMatching(/^\\\\\.\\pipe\\concordat-/));
  const proposed = concordat('windows', 'decide', '1', '--cert', 'decision.json', '--swarm', data);
  expect(proposed).toMatchObject({ status: 0 });
  const verified = concordat('without-natives', 'verify', 'decision.json', '--genesis', join(data, 'genesis.json'));
  expect(verified).toMatchObject({ status: 0, stderr: '' });
});

it('`concordat up` names a missing native module, and fails before it creates the data directory', () => {
  const { status, stderr } = concordat('without-natives', 'up', '--data', 'none');
  expect([status, readdirSync(folder).includes('none')]).toEqual([1, false]);
  expect(stderr).toMatch(/^concordat: .*classic-level.*does not load on linux-.*\n$/);
});
