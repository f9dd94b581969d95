import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { CLI } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { ROOT } from './testing/swarm';

const KB = 1024;

/** One line that testing/loaded-code.cjs writes. */
interface Loaded {
  readonly command: string;
  readonly bytes: number;
  readonly hasFetch: boolean;
}

const home = realpathSync(mkdtempSync(join(tmpdir(), 'concordat-start-')));
const env = { HOME: home, TMPDIR: home, PATH: process.env['PATH'] };
const installed = join(home, 'installed');
const chunks = join(installed, 'dist/apps/cli');
const main = join(chunks, 'main.cjs');
let up: LocalUp;

const install = (): void =>
  cpSync(join(ROOT, 'dist/apps'), join(installed, 'dist/apps'), {
    recursive: true,
    filter: (path) => !path.endsWith('.map'),
  });

/** Deletes the command's chunks, as a rebuild or an upgrade does. */
function deleteChunks(): void {
  for (const name of readdirSync(chunks)) if (name.startsWith('chunk-')) rmSync(join(chunks, name));
}

const start = (args: readonly string[], more: NodeJS.ProcessEnv = {}): ChildProcessWithoutNullStreams =>
  spawn(process.execPath, args, { cwd: home, env: { ...env, ...more } });

async function resultOf(child: ChildProcessWithoutNullStreams): Promise<{ exitCode: unknown; err: string }> {
  child.stdout.resume();
  const [err] = await Promise.all([text(child.stderr), once(child, 'close')]);
  return { exitCode: child.exitCode, err };
}

const SUCCESS = { exitCode: 0, err: '' };

beforeAll(async () => {
  install();
  symlinkSync(join(ROOT, 'node_modules'), join(installed, 'node_modules'));
  const args = ['--nodes', '1', '--no-guards'];
  up = await LocalUp.launch({ command: process.execPath, args: [main], cwd: home, env }, join(home, 'swarm'), args);
  await resultOf(start([CLI, 'state', 'put', 'color', 'blue']));
});
afterAll(async () => {
  await up.stop();
  rmSync(home, { recursive: true, force: true });
});

describe('the code that the CLI loads at startup', () => {
  // Each limit is less than the present size plus any of: zod, the NATS client, ws, the curves, ora.
  it.each([
    { line: '--version', command: '--version', bytesMax: 30 * KB },
    { line: 'reaper', command: 'reaper', bytesMax: 30 * KB },
    { line: 'lock job -- true', command: 'warden', bytesMax: 40 * KB },
    { line: '--help', command: '--help', bytesMax: 400 * KB },
    { line: 'state get color', command: 'state', bytesMax: 860 * KB },
    { line: 'lock job -- true', command: 'lock', bytesMax: 860 * KB },
  ])('stays below the size limit when run as `concordat $command`', async ({ line, command, bytesMax }) => {
    const file = join(home, `${command}.jsonl`);
    const preload = `--require ${JSON.stringify(join(__dirname, 'testing/loaded-code.cjs'))}`;
    const child = start([CLI, ...line.split(' ')], { NODE_OPTIONS: preload, LOADED_CODE: file });
    child.stdin.end();
    expect(await resultOf(child)).toEqual(SUCCESS);
    const lines = readFileSync(file, 'utf8').trim().split('\n');
    const loaded = lines.map((each) => JSON.parse(each) as Loaded).find((each) => each.command === command);
    expect(loaded?.hasFetch).toBe(false);
    expect(loaded?.bytes).toBeGreaterThan(0);
    expect(loaded?.bytes).toBeLessThan(bytesMax);
  });
});

describe('the CLI started through a symbolic link', () => {
  it('runs the requested command exactly once when Node.js has the option --preserve-symlinks-main', async () => {
    const link = join(home, 'link');
    symlinkSync(chunks, link);
    const lock = start(['--preserve-symlinks-main', join(link, 'main.cjs'), 'lock', 'job', '--', 'echo', 'ran']);
    expect(await Promise.all([text(lock.stdout), text(lock.stderr)])).toEqual(['ran\n', '']);
  });
});

describe('a running CLI process whose JavaScript files are deleted from disk', () => {
  beforeEach(install);

  it('`concordat lock` still finishes the shell command that it runs under the lock', async () => {
    const lock = start([main, 'lock', 'job', '--', 'sh', '-c', 'echo held; cat']);
    await once(lock.stdout, 'data');
    deleteChunks();
    lock.stdin.end();
    expect(await resultOf(lock)).toEqual(SUCCESS);
  });

  it('`mcp` still connects to the broker for its first tool call', async () => {
    const mcp = start([main, 'mcp', '--nats', String(up.ready['nats_url'])]);
    const lines = createInterface({ input: mcp.stdout })[Symbol.asyncIterator]();
    const call = async (id: number, method: string, params: object): Promise<unknown> => {
      mcp.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', id, method, params })}\n`);
      return (await lines.next()).value;
    };
    const clientInfo = { name: 'test', version: '1' };
    await call(1, 'initialize', { protocolVersion: '2025-06-18', capabilities: {}, clientInfo });
    deleteChunks();
    const response = await call(2, 'tools/call', { name: 'state_get', arguments: { key: 'color' } });
    mcp.stdin.end();
    expect(await resultOf(mcp)).toEqual(SUCCESS);
    expect(response).toContain('blue');
  });

  it('`concordat up`, which runs a local swarm, can still add a member', async () => {
    deleteChunks();
    expect(await resultOf(start([CLI, 'add-node', '--detach']))).toMatchObject({ exitCode: 0 });
  });
});
