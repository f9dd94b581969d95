import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type OpenApiDocument } from '@concordat/api';
import { until } from '@concordat/until';
import { Ajv2020 } from 'ajv/dist/2020';
import { CLI } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { ROOT } from './testing/swarm';
import { GENEROUS_TIMEOUTS } from './testing/timeouts';

const run = promisify(execFile);

describe('the documented examples on a default local swarm', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-readme-'));
  let up: LocalUp;
  let url: URL;

  beforeAll(async () => {
    up = await LocalUp.launch(
      { command: process.execPath, args: [CLI], env: { ...process.env, ...GENEROUS_TIMEOUTS } },
      join(folder, '.concordat/local'),
      [],
    );
    url = new URL(up.urlOf('node-0'));
  });
  afterAll(async () => {
    await up.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Replaces the port in an example, and changes nothing else. */
  const here = (text: string): string => text.replaceAll(/(localhost|127\.0\.0\.1):8002/g, `$1:${url.port}`);
  const read = (...path: string[]): string => readFileSync(join(ROOT, ...path), 'utf8');

  it('the curl commands get a decision and the cluster status', async () => {
    const [proposing] = /^curl [^]*?(?<!\\)$/m.exec(read('README.md')) ?? [];
    const { stdout: decided } = await run('bash', ['-c', here(proposing ?? '')]);
    expect(JSON.parse(decided)).toMatchObject({ status: 'decided', decided_value: { action: 'update_strategy' } });
    const { stdout: status } = await run('curl', ['-si', here('http://localhost:8002/api/v1/cluster/status')]);
    expect(status).toMatch(/^x-consensus-view: 0\r$/m);
    expect(status).toMatch(/^x-node-state: healthy\r$/m);
    expect(status).toMatch(/"consensus_possible":true/);
  });

  it.each(['orchestrator', 'security-monitor', 'validator', 'memory-logger'])(
    'the GET responses of the %s match its OpenAPI document',
    async (guard) => {
      const base = up.urlOf(guard);
      await until(`the ${guard} is ready`, async () => (await fetch(`${base}/readyz`)).ok);
      const document = (await (await fetch(`${base}/api/docs/openapi.json`)).json()) as OpenApiDocument;
      const schemas = new Ajv2020({ strict: false }).addSchema(document, guard);
      let compared = 0;
      for (const [path, { get }] of Object.entries(document.paths)) {
        if (get === undefined || path.includes('{') || get.parameters?.some(({ required }) => required)) continue;
        const response = await fetch(`${base}${path}`);
        const [type = ''] = String(response.headers.get('content-type')).split(';');
        const answer: unknown = type === 'application/json' ? await response.json() : await response.text();
        const at = ['paths', path, 'get', 'responses', String(response.status), 'content', type, 'schema'];
        const place = at.map((key) => encodeURIComponent(key.replaceAll('/', '~1'))).join('/');
        const check = schemas.getSchema(`${guard}#/${place}`);
        expect([path, response.status, check?.(answer), check?.errors]).toEqual([path, 200, true, null]);
        compared++;
      }
      expect(compared).toBeGreaterThan(4);
    },
  );

  it('a member answers two concurrent HTTP requests to run the demo simulation, and stays healthy', async () => {
    const path = '/api/v1/demo/multi-agent?num_agents=7&byzantine_count=3&seed=1';
    const answers = await Promise.all([fetch(`${url.origin}${path}`), fetch(`${url.origin}${path}`)]);
    expect(answers.map(({ status }) => status)).toEqual([200, 200]);
    expect(await answers[0].json()).toMatchObject({ consensus_reached: false, analysis: { agreement: false } });
    expect((await fetch(`${url.origin}/api/v1/health`)).status).toBe(200);
  });

  // This test runs last, because the README's commands make a member Byzantine. It then stops the swarm.
  it('the commands in the README succeed', async () => {
    const blocks = read('README.md').match(/^```bash$[^]*?^```$/gm) ?? [];
    const commands = blocks.flatMap((block) => block.match(/^concordat .*$/gm) ?? []);
    const lines = [`concordat() { "${process.execPath}" "${CLI}" "$@"; }`, ...commands, 'concordat down'];
    const { stdout } = await run('bash', ['-e', '-c', lines.join('\n')], { cwd: folder });
    expect(stdout).toMatch(/^isolated +node-\d[^]*^deployed$[^]*is stopped/m);
  });
});
