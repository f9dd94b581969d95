import { execFileSync, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const SCRIPTS = resolve(__dirname, '../../../../../scripts');

describe('the setup and health check scripts', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-clone-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const write = (name: string, value: unknown): void => writeFileSync(join(folder, name), JSON.stringify(value));
  const ensure = (task: string, env: Readonly<Record<string, string>>): string =>
    execFileSync(
      process.execPath,
      ['--input-type=module', '-e', `import * as e from './scripts/ensure.mjs'; ${task}`],
      {
        cwd: folder,
        env: { ...process.env, ...env },
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'pipe'],
      },
    );

  beforeAll(() => {
    cpSync(SCRIPTS, join(folder, 'scripts'), { recursive: true });
    const kinds = { devDependencies: 'dev-tool', optionalDependencies: 'optional-tool' };
    for (const name of Object.values(kinds)) {
      mkdirSync(join(folder, name));
      write(`${name}/package.json`, { name, version: '1.0.0' });
    }
    const packages = Object.entries(kinds).map(([kind, name]) => [kind, { [name]: `file:${name}` }]);
    write('package.json', { name: 'clone', version: '1.0.0', ...Object.fromEntries(packages) });
    execFileSync('npm', ['install', '--package-lock-only', '--offline', '--no-audit'], {
      cwd: folder,
      stdio: 'ignore',
    });
  });

  it.each([
    ['NODE_ENV is production', { NODE_ENV: 'production' }],
    ['npm is configured to omit them', { npm_config_omit: 'dev\n\noptional' }],
  ])('install dev and optional dependencies even when %s', (_, env) => {
    rmSync(join(folder, 'node_modules'), { recursive: true, force: true });
    ensure('e.ensureDependencies()', env);
    for (const name of ['dev-tool', 'optional-tool']) expect(existsSync(join(folder, 'node_modules', name))).toBe(true);
  });

  it('find the NATS server if NATS_SERVER_BIN is in quotation marks', () => {
    expect(ensure('console.log(e.ensureNatsServer())', { NATS_SERVER_BIN: `"${process.execPath}"\r` })).toBe(
      `${process.execPath}\n`,
    );
  });

  it('report a missing C compiler, which the Spin model checker needs', () => {
    expect(() => ensure('await e.withSetupErrors(e.ensureSpin)', { PATH: folder })).toThrow(
      'concordat: Spin needs a C compiler, but gcc was not found',
    );
  });

  it('report a running service as healthy even if the values of its HTTP environment variables are in quotation marks', async () => {
    const server = createServer((request, response) => response.end(request.url));
    await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
    const { port } = server.address() as AddressInfo;
    const env = { ...process.env, HTTP_PORT: `"${String(port)}"\r`, HTTP_TLS_CERT_FILE: '""' };
    const check = new Promise((done) => {
      const child = spawn(process.execPath, [join(folder, 'scripts', 'healthcheck.mjs')], { env });
      child.on('exit', done);
    });
    expect(await check).toBe(0);
    server.close();
  });
});
