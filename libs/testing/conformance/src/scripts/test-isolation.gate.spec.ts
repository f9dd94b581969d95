import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');

const base = mkdtempSync(join(tmpdir(), 'user-'));
const checkout = join(base, 'checkout');
const home = join(base, 'home');
const inBase = (name: string): string => JSON.stringify(join(base, name));

/** Variables of a user's shell that change what the services, the command or the clients do. */
const SETTINGS = {
  CONCORDAT_CONTEXT: 'production',
  CONCORDAT_URL: 'not an address',
  NATS_URL: 'not an address',
  BATCH_SIZE: '1',
  XDG_CONFIG_HOME: join(home, 'config'),
  https_proxy: 'not an address',
  NO_COLOR: '1',
};

/** What a process sees of its surroundings. */
interface View {
  readonly env: NodeJS.ProcessEnv;
  readonly directories: readonly string[];
  readonly realDirectories: readonly string[];
  readonly files: readonly string[];
}

const VIEW = `(({ readdirSync, realpathSync }, os) => {
  const directories = [process.cwd(), os.homedir(), os.tmpdir()];
  const realDirectories = directories.map((path) => realpathSync(path));
  const files = directories.flatMap((path) => readdirSync(path));
  return JSON.stringify({ env: process.env, directories, realDirectories, files });
})(require('node:fs'), require('node:os'))`;

/** A suite that records its own view and that of a child process, and then writes to each of its directories. */
const observer = (name: string): string => `
  const { writeFileSync } = require('node:fs');
  const child = require('node:child_process').execFileSync(process.execPath, ['-p', ${JSON.stringify(VIEW)}]);
  const own = ${VIEW};
  writeFileSync(${inBase(`${name}-child`)}, child);
  writeFileSync(${inBase(name)}, own);
  writeFileSync(${inBase('user')}, JSON.stringify(globalThis.userEnvironment ?? {}));
  for (const directory of JSON.parse(own).directories) writeFileSync(directory + '/written', '');`;

/**
 * Resolves with the errors of a connection to a default port, and of a server on it. The host name never resolves, so
 * that even a broken isolation sends nothing to a user's swarm.
 */
const PORT_ERRORS = `((net) => Promise.all([
  net.connect({ port: 8002, host: 'unresolved', lookup: (_, __, done) => setImmediate(done, new Error('lookup')) }),
  net.createServer().listen(4222, '127.0.0.1', function () { this.close().emit('error', new Error('listening')); }),
].map((each) => new Promise((done) => each.once('error', ({ message }) => done(message))))))(require('node:net'))`;

/** The body of each suite's only test. */
const SUITES = {
  first: observer('first'),
  second: observer('second'),
  ports: `
    const script = ${JSON.stringify(`${PORT_ERRORS}.then((errors) => console.log(JSON.stringify(errors)))`)};
    const child = require('node:child_process').execFileSync(process.execPath, ['-e', script]);
    require('node:fs').writeFileSync(${inBase('ports-child')}, child);
    require('node:fs').writeFileSync(${inBase('ports')}, JSON.stringify(await ${PORT_ERRORS}));`,
  leaks: `
    require('node:net').createServer().listen(0, '127.0.0.1');
    setInterval(() => undefined, 1000);
    const { pid } = require('node:child_process').spawn('sleep', ['600']);
    require('node:fs').writeFileSync(${inBase('pid')}, String(pid));
    throw new Error('the test failed');`,
  closes: `
    setInterval(() => undefined, 1000).unref();
    require('node:child_process').spawn('sleep', ['600']).kill();`,
};

const read = <T>(name: string): T => JSON.parse(readFileSync(join(base, name), 'utf8')) as T;

describe("a Jest run in a user's surroundings", () => {
  let exit: { readonly code: unknown; readonly errors: string };

  function resultOf(suite: string): { readonly status: string; readonly message: string } | undefined {
    const { testResults } = read<{ testResults: { name: string; status: string; message: string }[] }>('results');
    return testResults.find(({ name }) => name.endsWith(`${suite}.spec.ts`));
  }

  beforeAll(async () => {
    for (const path of ['checkout/src', 'checkout/.concordat/local', 'home/.config/concordat', 'private/var/T'])
      mkdirSync(join(base, path), { recursive: true });
    symlinkSync('private/var', join(base, 'var'));
    for (const [name, body] of Object.entries(SUITES))
      writeFileSync(join(checkout, `src/${name}.spec.ts`), `it('runs', async () => { ${body} });`);
    writeFileSync(
      join(checkout, 'jest.config.cjs'),
      `module.exports = require(${JSON.stringify(join(ROOT, 'jest.preset.cjs'))}).jestProject('user', __dirname);`,
    );
    const env = {
      ...SETTINGS,
      PATH: process.env['PATH'],
      HOME: home,
      TMPDIR: `${base}/var/T/`,
      CONCORDAT_SEED: '7',
      PICTURES_DIR: 'docs',
      TEST_REPORT: join(base, 'report'),
    };
    const output = [`--reporters=${join(ROOT, 'tools/jest/reporter.cjs')}`, '--json', `--outputFile=${base}/results`];
    const args = [join(ROOT, 'node_modules/jest/bin/jest.js'), '--runInBand', ...output];
    exit = await new Promise((done) => {
      execFile(process.execPath, args, { cwd: checkout, env }, (error, _, errors) =>
        done({ code: error?.code, errors }),
      );
    });
  });

  describe.each(['first', 'first-child', 'second', 'second-child'])('in the process "%s"', (name) => {
    it('has empty working, home and temporary directories with short, real paths', () => {
      const { directories, realDirectories, files } = read<View>(name);
      expect(files).toEqual([]);
      expect(directories).toEqual(realDirectories);
      for (const directory of directories) expect(directory.length).toBeLessThan(45);
    });

    it("has the tests' options, and none of the user's settings", () => {
      const { env } = read<View>(name);
      expect(env).toMatchObject({ CONCORDAT_SEED: '7', PICTURES_DIR: join(checkout, 'docs') });
      expect(Object.keys(SETTINGS).filter((setting) => setting in env)).toEqual([]);
    });
  });

  it("keeps the user's variables for programs that download tools", () => {
    expect(read('user')).toMatchObject({ ...SETTINGS, HOME: home });
  });

  it("deletes a suite's directories, and keeps its files out of the user's directories", () => {
    expect(read<View>('first').directories.filter((path) => existsSync(path))).toEqual([]);
    expect([home, checkout].filter((path) => existsSync(join(path, 'written')))).toEqual([]);
  });

  it.each(['ports', 'ports-child'])('closes the default ports to the process "%s"', (name) => {
    expect(read(name)).toEqual([
      expect.stringContaining('ECONNREFUSED: tests cannot use port 8002'),
      expect.stringContaining('EADDRINUSE: tests cannot use port 4222'),
    ]);
  });

  it('lists what a suite left open, and kills its processes', () => {
    const pid = read<number>('pid');
    for (const part of ['the test failed', 'a server on', `process ${pid}: sleep 600`, 'timers: 1'])
      expect(resultOf('leaks')?.message).toContain(part);
    expect(() => process.kill(pid, 0)).toThrow('ESRCH');
  });

  it('passes a suite whose remaining handles are closing, or do not keep a process alive', () => {
    expect(resultOf('closes')?.status).toBe('passed');
  });

  it('exits with a failure although a timer still runs', () => {
    expect(exit.code).toBe(1);
    expect(exit.errors).toMatch(/Jest still runs .* Timeout/);
  });
});
