import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { CLI } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { ROOT } from './testing/swarm';

/** One line that testing/loaded-code.cjs writes. */
interface Loaded {
  readonly command: string;
  readonly chunks: readonly string[];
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

/** Returns the source files of a bundled file, relative to the repository. Only the bundler's own code has no map. */
function sourcesOf(chunk: string): string[] {
  if (!existsSync(`${chunk}.map`)) return [];
  const { sources } = JSON.parse(readFileSync(`${chunk}.map`, 'utf8')) as { sources: string[] };
  return sources.map((source) => relative(ROOT, resolve(dirname(chunk), source)));
}

const packageOf = (source: string): string[] => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(source)?.slice(1) ?? [];

/** The parts that only long-running or rare commands need. */
const HEAVY_PARTS = [
  'libs/core/consensus/',
  'libs/features/sandbox/',
  'libs/operations/local-swarm/src/supervisor/',
  'libs/operations/provisioning/',
  'libs/platform/api/src/operations/',
  'libs/platform/storage/',
  'libs/sdk/agent-tools/',
  'libs/testing/',
];
const STATE_PARTS = ['libs/features/shared-state/', 'libs/sdk/client/src/state/'];
/** The check of options throws this class, which imports nothing else of those parts. */
const STATE_ERROR = 'libs/sdk/client/src/state/state-error-class.ts';
const PROGRAM_PARTS = ['apps/cli/src/program.ts', 'libs/core/protocol/', 'libs/platform/crypto/'];
const ALL_PARTS = [...HEAVY_PARTS, ...STATE_PARTS, ...PROGRAM_PARTS];
const PROGRAM_PACKAGES = ['commander', '@exodus/bytes'];
const STATE_PACKAGES = [...PROGRAM_PACKAGES, '@noble/hashes'];

describe('the code that the CLI loads at startup', () => {
  it('is checked only for parts that the bundle contains', () => {
    const folder = dirname(CLI);
    const sources = readdirSync(folder).flatMap((name) => sourcesOf(join(folder, name)));
    expect(ALL_PARTS.filter((part) => !sources.some((source) => source.startsWith(part)))).toEqual([]);
  });

  // A command must not load any other package, such as zod, the NATS client, ws, the curves or ora.
  it.each([
    { line: '--version', command: '--version', packages: [], forbidden: ALL_PARTS },
    { line: 'reaper', command: 'reaper', packages: [], forbidden: ALL_PARTS },
    { line: 'lock job -- true', command: 'warden', packages: [], forbidden: ALL_PARTS },
    { line: '--help', command: '--help', packages: PROGRAM_PACKAGES, forbidden: [...HEAVY_PARTS, ...STATE_PARTS] },
    { line: 'state get color', command: 'state', packages: STATE_PACKAGES, forbidden: HEAVY_PARTS },
    { line: 'lock job -- true', command: 'lock', packages: STATE_PACKAGES, forbidden: HEAVY_PARTS },
  ])(
    'has no needless package or part when run as `concordat $command`',
    async ({ line, command, packages, forbidden }) => {
      const file = join(home, `${command}.jsonl`);
      const preload = `--require ${JSON.stringify(join(__dirname, 'testing/loaded-code.cjs'))}`;
      const child = start([CLI, ...line.split(' ')], { NODE_OPTIONS: preload, LOADED_CODE: file });
      child.stdin.end();
      expect(await resultOf(child)).toEqual(SUCCESS);
      const lines = readFileSync(file, 'utf8').trim().split('\n');
      const loaded = lines.map((each) => JSON.parse(each) as Loaded).find((each) => each.command === command);
      expect(loaded?.hasFetch).toBe(false);
      const sources = loaded?.chunks.flatMap(sourcesOf) ?? [];
      expect(sources).toContain('apps/cli/src/main.ts');
      expect(new Set(sources.flatMap(packageOf))).toEqual(new Set(packages));
      const needless = sources.filter((source) => forbidden.some((part) => source.startsWith(part)));
      expect(needless.filter((source) => source !== STATE_ERROR)).toEqual([]);
    },
  );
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
    const { exitCode, err } = await resultOf(mcp);
    expect([exitCode, err]).toEqual([0, expect.stringMatching(/^concordat: the agent's client id is \S+\n$/)]);
    expect(response).toContain('blue');
  });

  it('`concordat up`, which runs a local swarm, can still add a member', async () => {
    deleteChunks();
    expect(await resultOf(start([CLI, 'member', 'add-node', '--detach']))).toMatchObject({ exitCode: 0 });
  });
});
