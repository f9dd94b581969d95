import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensuredBuildPython } from '../src/testing/ensured';
import type { LocalUp } from '../src/testing/local-up';
import { EmptyFolder, packed, ROOT, VERSION } from './empty-folder';
import { BOTH_WAYS, DECIDED, deciding, IMPORT, PYTHON, REQUIRE, wrongCalls } from './programs';

const GENESIS = '.concordat/local/genesis.json';
const ROLLDOWN = join(ROOT, 'node_modules/.bin/rolldown');
const BUNDLE = join(ROOT, 'dist/client/index.cjs');
const TSC = join(ROOT, 'node_modules/typescript/bin/tsc');

let command: EmptyFolder;
let up: LocalUp | undefined;

beforeAll(async () => {
  command = await EmptyFolder.withPackages();
});
afterAll(() => EmptyFolder.removeAll());

/** Starts a swarm before the tests of one `describe` block, and stops it afterwards. */
function withSwarm(...args: readonly string[]): void {
  beforeAll(async () => {
    up = await command.up('--no-guards', ...args);
  });
  afterAll(async () => {
    await up?.stop();
    up = undefined;
  });
}

/** Returns a new directory that contains only the swarm's genesis. */
function agentFolder(): EmptyFolder {
  const folder = new EmptyFolder();
  cpSync(command.file(GENESIS), folder.file(GENESIS));
  folder.env['CONCORDAT_URL'] = up!.urlOf('node-0');
  return folder;
}

const program = (head: string, server = up!.urlOf('node-0')): string => head + deciding(server, command.read(GENESIS));

function runIn(folder: EmptyFolder, name: string, text: string): Promise<string> {
  writeFileSync(folder.file(name), text);
  return folder.run('node', name);
}

// Use aggregate certificates, because verifying them needs both native crypto packages (or their JavaScript fallbacks).
describe('the installed @concordat/client', () => {
  withSwarm('--certificates', 'bls-aggregate');
  let folder: EmptyFolder;
  beforeAll(async () => {
    folder = await agentFolder().install(packed('concordat-client'));
  });

  it('runs the example agent of docs/agents.md unchanged', async () => {
    const [, agent = ''] = /^```js\n([^]*?)\n```/m.exec(readFileSync(join(ROOT, 'docs/agents.md'), 'utf8')) ?? [];
    expect(agent.split('\n')).toHaveLength(14);
    folder.env['CONCORDAT_CONTEXT'] = up!.folder;
    expect(await runIn(folder, 'agent.mjs', agent)).toMatch(/replicas: 7 \} decided by \[ 'node-\d'[^]*replicas: 7/);
    const verified = await command.run('concordat', 'verify', folder.file('decision.json'), '--json');
    expect(JSON.parse(verified)).toMatchObject({ holds: true });
  });

  it('gets and verifies a decision in CommonJS, over NATS', async () => {
    expect(existsSync(folder.file('node_modules/sodium-native'))).toBe(true);
    expect(await runIn(folder, 'agent.cjs', program(REQUIRE, String(up!.ready['nats_url'])))).toBe(DECIDED);
  });

  it('gets and verifies a decision in ESM, without native packages', async () => {
    const bare = await agentFolder().install('--omit=optional', packed('concordat-client'));
    expect(bare.footprint().packages).toBe(1);
    expect(await runIn(bare, 'agent.mjs', program(IMPORT))).toBe(DECIDED);
  });

  it('exports the same names and classes in ESM and CommonJS', async () => {
    const built = await folder.run('node', '-p', 'Object.keys(require(process.argv[1])).join()', BUNDLE);
    const names = built.split(',').sort();
    expect(names).toEqual(expect.arrayContaining(['connect', 'withTicket']));
    const seen: unknown = JSON.parse(await runIn(folder, 'both.mjs', BOTH_WAYS));
    expect(seen).toEqual({ imported: names, required: names, isRecognized: true });
  });

  it.each(['browser', 'node'])('gets and verifies a decision when bundled for %s', async (platform) => {
    const elsewhere = new EmptyFolder();
    writeFileSync(folder.file('entry.mjs'), program(IMPORT));
    await folder.run(ROLLDOWN, 'entry.mjs', '--platform', platform, '--file', elsewhere.file('bundle.mjs'));
    expect(/["']node:net["']/.test(elsewhere.read('bundle.mjs'))).toBe(platform === 'node');
    expect(await elsewhere.run('node', 'bundle.mjs')).toBe(DECIDED);
  });

  it.each([
    { resolution: 'nodenext', module: 'nodenext', files: ['typed.mts', 'typed.cts'] },
    { resolution: 'bundler', module: 'esnext', files: ['typed.mts'] },
  ])(
    'has types that pass tsc --strict with $resolution resolution, and reject invalid calls',
    async ({ resolution, module, files }) => {
      for (const name of files) writeFileSync(folder.file(name), program(IMPORT) + wrongCalls('@concordat/client'));
      writeFileSync(folder.file('page.mts'), wrongCalls('@concordat/client/browser'));
      const options = ['--strict', '--target', 'es2022', '--module', module, '--moduleResolution', resolution];
      // Type-check all declaration files except the compiler's own.
      await folder.run(TSC, ...options, '--skipDefaultLibCheck', '--outDir', resolution, ...files, 'page.mts');
      for (const name of files)
        expect(await folder.run('node', join(resolution, name.replace(/ts$/, 'js')))).toBe(DECIDED);
    },
  );

  it('releases a lock and closes the client with `await using`', async () => {
    const source = `import { connect } from '@concordat/client';
      await using swarm = await connect({ servers: '${up!.urlOf('node-0')}', unverified: true });
      {
        await using lock = await swarm.state.lock('scoped');
      }
      console.log(await swarm.state.withLock('scoped', ({ name }) => name, { waitMs: 0 }));`;
    writeFileSync(folder.file('using.mts'), source);
    const options = ['--strict', '--target', 'es2022', '--module', 'nodenext', '--lib', 'es2022,dom,esnext.disposable'];
    await folder.run(TSC, ...options, '--skipLibCheck', 'using.mts');
    expect(await folder.run('node', 'using.mjs')).toBe('scoped');
  });
});

describe('the Python package concordat-client', () => {
  withSwarm();
  const git = process.env['INSTALL_FROM_GIT'];
  const directory = join(ROOT, 'clients/python');
  const wheel = packed('concordat_client', '-py3-none-any.whl');
  const sdist = packed('concordat_client', '.tar.gz');

  it.each([
    { from: 'its wheel', source: [wheel] },
    { from: 'its source distribution', source: [sdist] },
    { from: 'its directory', source: [directory] },
    { from: 'its directory, as editable', source: ['--editable', directory] },
    ...(git ? [{ from: 'git', source: [`${git.replace('#', '@')}#subdirectory=clients/python`] }] : []),
  ])('gets and verifies a decision when installed from $from', async ({ source }) => {
    const folder = agentFolder();
    const python = ensuredBuildPython();
    folder.env['PYTHONPATH'] = python.path;
    const offline = ['--no-index', '--no-deps', '--no-build-isolation', '--check-build-dependencies'];
    await folder.run(python.command, '-m', 'pip', 'install', ...offline, '--target', '.', ...source);
    const script = `import site; site.addsitedir('.')${PYTHON}`;
    expect(await folder.run('python3', '-B', '-c', script)).toBe(`${VERSION} {'replicas': 7}`);
  });

  it('declares its licence and its dependency, and includes its README', async () => {
    const folder = new EmptyFolder();
    await folder.run('python3', '-m', 'zipfile', '--extract', wheel, '.');
    const metadata = folder.read(`concordat_client-${VERSION}.dist-info/METADATA`);
    expect(metadata).toContain('License-Expression: Apache-2.0');
    expect(metadata).toContain(readFileSync(join(directory, 'README.md'), 'utf8'));
    expect(metadata.match(/^Requires-Dist: [^;\n]*$/gm)).toEqual(['Requires-Dist: cryptography>=38']);
  });

  it('has the same bytes when it is built again from its source distribution', async () => {
    const folder = new EmptyFolder();
    await folder.run('tar', '-xmzf', sdist, '--strip-components=1');
    const script = JSON.stringify(pathToFileURL(join(ROOT, 'scripts/packages/python.mjs')));
    await folder.run('node', '-e', `import(${script}).then(({ buildPython }) => buildPython('.', '.'))`);
    for (const archive of [wheel, sdist])
      expect(readFileSync(folder.file(basename(archive))).equals(readFileSync(archive))).toBe(true);
  });
});
