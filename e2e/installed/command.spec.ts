import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import type { LocalUp } from '../src/testing/local-up';
import { EmptyFolder, packed, ROOT, VERSION } from './empty-folder';
import { describeMcpProxy } from './mcp-proxy';

const PACKAGES_MAX = 40;
const MEGABYTES_MAX = 75;
const SERVICES = ['node-0', 'orchestrator', 'security-monitor', 'validator', 'memory-logger'];

/** Returns the packages that the apps' source maps refer to. The live page has no source map. */
function mappedPackages(): Set<string> {
  const apps = join(ROOT, 'dist/apps');
  const sources = readdirSync(apps, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.map'))
    .flatMap((path) => (JSON.parse(readFileSync(join(apps, path), 'utf8')) as { sources: string[] }).sources);
  return new Set(sources.flatMap((path) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? []));
}

const git = process.env['INSTALL_FROM_GIT'];
const IN_PROJECT = 'node_modules/concordat';
const INSTALLATIONS = [
  { how: 'from its tarball', args: [packed('concordat')], at: IN_PROJECT },
  { how: 'globally', args: ['--global', packed('concordat')], at: `lib/${IN_PROJECT}` },
  ...(git ? [{ how: 'from git', args: ['--allow-git=all', git], at: IN_PROJECT }] : []),
];

describe.each(INSTALLATIONS)('the CLI installed $how', ({ args, at }) => {
  let folder: EmptyFolder;
  let up: LocalUp | undefined;
  /** Retries until the service listens, because `up` can report the swarm before its guards have started. */
  const fetched = (service: string, path: string): Promise<Response> =>
    until(`${service} listens`, () => fetch(`${up!.urlOf(service)}${path}`));

  beforeAll(async () => {
    folder = await new EmptyFolder().install(...args);
    up = await folder.up();
  });
  afterAll(async () => {
    await up?.stop();
    EmptyFolder.removeAll();
  });

  it('stays within the limits on package count and disk size', () => {
    const { packages, megabytes } = folder.footprint();
    expect(packages).toBeGreaterThan(3);
    expect(packages).toBeLessThanOrEqual(PACKAGES_MAX);
    expect(megabytes).toBeLessThanOrEqual(MEGABYTES_MAX);
  });

  it('gets a decision, verifies its certificate, and rejects an altered certificate', async () => {
    const server = ['--server', up!.urlOf('node-0')];
    await folder.run(
      'concordat',
      'proposal',
      'submit',
      '{"replicas":7}',
      '--wait',
      '--cert',
      'decision.json',
      ...server,
    );
    const verdict: unknown = JSON.parse(await folder.run('concordat', 'verify', 'decision.json', '--json'));
    expect(verdict).toMatchObject({ holds: true, decided_value: { replicas: 7 } });
    writeFileSync(folder.file('changed.json'), folder.read('decision.json').replace(/"sequence": ?/, '$&1'));
    await expect(folder.run('concordat', 'verify', 'changed.json')).rejects.toThrow('exit code 1');
  });

  it('deploys and calls the first application of the guide', async () => {
    const [, code = ''] = /^```js\n([^]*?)^```$/m.exec(readFileSync(join(ROOT, 'docs/applications.md'), 'utf8')) ?? [];
    writeFileSync(folder.file('counter.mjs'), code);
    const app = (...words: string[]): Promise<string> => folder.run('concordat', 'app', ...words, '--swarm', 'local');
    expect(await app('deploy', 'counter', 'counter.mjs')).toMatch(/callers +anybody/);
    expect(await app('call', 'counter', 'add', '{"by":2}')).toBe('2');
    expect(await app('query', 'counter', 'total')).toBe('2');
  });

  it('reports the same version in every service', async () => {
    expect(await folder.run('concordat', '--version')).toBe(VERSION);
    for (const service of SERVICES)
      expect(await (await fetched(service, '/api/docs/openapi.json')).json()).toMatchObject({
        info: { version: VERSION },
      });
  });

  // An MCP host starts the globally installed command.
  if (args.includes('--global')) describeMcpProxy(() => folder);

  it('serves the web dashboard', async () => {
    const [, script = 'no script'] =
      /src="\.?\/?([^"]*page\.mjs[^"]*)"/.exec(await (await fetched('node-0', '/')).text()) ?? [];
    expect(await (await fetched('node-0', `/${script}`)).text()).toBe(
      folder.read(`${at}/dist/apps/dashboard/page.mjs`),
    );
  });

  it('lists every bundled package in its SBOM, and includes the licence of each', () => {
    const bundled = [...mappedPackages(), 'preact'];
    const { components } = JSON.parse(folder.read(`${at}/dist/sbom.cdx.json`)) as { components: { name: string }[] };
    const listed = components.map(({ name }) => name);
    const licenses = folder.read(`${at}/dist/THIRD-PARTY-LICENSES.txt`);

    expect(bundled).toContain('fastify');
    expect([...bundled, 'classic-level'].filter((name) => !listed.includes(name))).toEqual([]);
    expect(listed).not.toContain('jest');
    expect(bundled.filter((name) => !licenses.includes(`=\n${name} `))).toEqual([]);
    expect(licenses).toMatch(/Apache ECharts\s+Copyright/);
  });
});
