import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { until } from '@concordat/until';
import { guideAt } from '../acceptance/guide';
import { freePort, withFreePorts } from '../src/testing/free-port';
import type { LocalUp } from '../src/testing/local-up';
import { EmptyFolder, packed } from './empty-folder';

const guide = guideAt('docs/nestjs.md');
const COMMON = ['class-transformer@0.5.1', 'class-validator@0.15.1', 'reflect-metadata@0.2.2', 'rxjs@7.8.2'];
const TOOLS = ['typescript@6.0.3', '@types/node@26.6.13'];
/** The options of a project from `nest new`. */
const COMPILER_OPTIONS = {
  ...{ module: 'nodenext', target: 'es2023', rootDir: 'src', outDir: 'dist', types: ['node'] },
  ...{ strict: true, skipLibCheck: true, isolatedModules: true },
  ...{ experimentalDecorators: true, emitDecoratorMetadata: true },
};

afterAll(() => EmptyFolder.removeAll());

describe.each([
  { nest: '11.2.10', terminus: '11.1.1', transport: ['@nestjs/microservices@11.2.6', 'nats@2.29.3'], type: 'commonjs' },
  {
    nest: '12.9.0',
    terminus: '12.2.1',
    transport: ['@nestjs/microservices@12.8.0', '@nats-io/transport-node@3.5.0'],
    type: 'module',
  },
])('the service of docs/nestjs.md, with NestJS $nest as $type', ({ nest, terminus, transport, type }) => {
  let folder: EmptyFolder;
  let up: LocalUp;
  let service: ChildProcess | undefined;
  let upArguments: string[];
  let port: number;
  /** The output of all runs of the service. */
  let output = '';

  const followed = (): unknown[] =>
    [...output.matchAll(/^decided (.*)$/gm)].map(([, text]) => JSON.parse(text!) as unknown);
  /** Runs the guide's line for a route. */
  async function curl(route: string): Promise<Record<string, unknown>> {
    const page = guide('Try the service');
    const line = page.split('\n').find((each) => each.includes(`:3000/${route}`)) ?? 'false';
    return JSON.parse(await folder.run('bash', '-c', line.replace(':3000', `:${port}`))) as Record<string, unknown>;
  }

  async function start(): Promise<void> {
    service = spawn('node', ['dist/main.js'], { cwd: folder.path, env: { ...folder.env, PORT: String(port) } });
    for (const stream of [service.stdout, service.stderr]) stream?.on('data', (chunk) => (output += String(chunk)));
    await until('a healthy service', async () => (await curl('health'))['status'] === 'ok').catch((cause: unknown) => {
      throw new Error(output, { cause });
    });
  }

  async function stop(signal: NodeJS.Signals): Promise<unknown[]> {
    const ended = once(service!, 'close');
    service!.kill(signal);
    service = undefined;
    return ended;
  }

  beforeAll(async () => {
    folder = new EmptyFolder();
    Object.assign(folder.env, { CONCORDAT_URL: '', XDG_CONFIG_HOME: folder.file('.config') });
    writeFileSync(folder.file('package.json'), JSON.stringify({ type }));
    writeFileSync(folder.file('tsconfig.json'), JSON.stringify({ compilerOptions: COMPILER_OPTIONS }));
    mkdirSync(folder.file('src'));
    writeFileSync(folder.file('src/main.ts'), guide('A complete service', 'ts'));
    const framework = ['common', 'core', 'platform-express'].map((name) => `@nestjs/${name}@${nest}`);
    const ours = [packed('concordat'), packed('concordat-client')];
    await folder.install(
      '--ignore-scripts',
      ...ours,
      ...framework,
      `@nestjs/terminus@${terminus}`,
      ...transport,
      ...COMMON,
      ...TOOLS,
    );
    await folder.run('tsc');
    upArguments = await withFreePorts(['--no-guards']);
    up = await folder.up(...upArguments);
    port = await freePort();
    await start();
  });
  afterAll(async () => {
    if (service !== undefined) await stop('SIGKILL');
    await up.stop();
  });

  it('decides a value, and follows the decision', async () => {
    expect(((await curl('decisions'))['committedBy'] as string[]).length).toBeGreaterThanOrEqual(3);
    await until('the decision', () => followed().length > 0);
    expect(followed()).toEqual([{ replicas: 7 }]);
  });

  it('holds a lock, and releases it', async () => {
    const { fence } = await curl('deployments');
    expect((await curl('deployments'))['fence']).toBeGreaterThan(fence as number);
  });

  it('pays with a validated DTO after the approval', async () => {
    const waiting = await curl('payments');
    expect(waiting).toMatchObject({ statusCode: 409 });
    const id = /ticket (\d+)/.exec(String(waiting['message']))?.[1] ?? '';
    await folder.run('concordat', 'ticket', 'vote', id, 'approve');
    expect(await curl('payments')).toEqual({ result: 'paid invoice 17' });
  });

  it('follows each decision once and in order across clean shutdowns under load', async () => {
    const sent = followed();
    const over = new AbortController();
    const load = (async () => {
      for (let value = 0; !over.signal.aborted; value++) {
        const body = JSON.stringify({ value });
        const headers = { 'content-type': 'application/json' };
        const response = await fetch(`${up.urlOf('node-0')}/api/v1/propose?wait=true`, {
          method: 'POST',
          headers,
          body,
        });
        expect(await response.json()).toMatchObject({ status: 'decided' });
        sent.push(value);
      }
    })();
    try {
      for (let round = 0; round < 3; round++) {
        const seen = followed().length;
        await until('more decisions', () => followed().length > seen + 5);
        // Nest ends the process with the signal that it has received, after all hooks have succeeded.
        expect(await stop('SIGTERM')).toEqual([null, 'SIGTERM']);
        await start();
      }
    } finally {
      over.abort();
      await load;
    }
    await until('the last decision', () => followed().at(-1) === sent.at(-1));
    expect(followed()).toEqual(sent);
    expect(output).not.toMatch(/ERROR/);
  });

  it('reports that the swarm is down, and recovers with it', async () => {
    await up.end();
    expect(await curl('health')).toMatchObject({ status: 'error', error: { concordat: { status: 'down' } } });
    up = await folder.up(...upArguments);
    await until('a healthy service', async () => (await curl('health'))['status'] === 'ok');
  });

  it('is healthy for a restricted client until that client is revoked', async () => {
    await folder.run('concordat', 'client', 'grant', 'probe', '--role', 'restricted');
    const program = `import { connect } from '@concordat/client';
      import { ConcordatHealthIndicator } from '@concordat/client/nestjs';
      const swarm = await connect({ context: './probe' });
      console.log((await new ConcordatHealthIndicator(swarm).isHealthy()).concordat.status);
      await swarm.close();`;
    const status = () => folder.run('node', '--input-type=module', '--eval', program);
    expect(await status()).toBe('up');
    await folder.run('concordat', 'party', 'revoke', 'probe');
    await until('the revocation', async () => (await status()) === 'down');
  });

  it("gets results and errors with this version's ClientProxy", async () => {
    const program = `import { ClientProxyFactory, Transport } from '@nestjs/microservices';
      import { firstValueFrom } from 'rxjs';
      const proxy = ClientProxyFactory.create({ transport: Transport.NATS, options: { servers: process.argv[1] } });
      const send = (verb, data) => firstValueFrom(proxy.send('bft.local.api.' + verb, data));
      const { status } = await send('propose', { value: 1, wait: true });
      const { code } = await send('state.put', { key: 'k', value: 'v', if_revision: 7 }).catch((error) => error);
      console.log(status, code);
      await proxy.close();`;
    const broker = `127.0.0.1:${upArguments[upArguments.indexOf('--nats-port') + 1]}`;
    expect(await folder.run('node', '--input-type=module', '--eval', program, broker)).toBe('decided CONFLICT');
  });

  it('does not load NestJS from the other entry points', async () => {
    const program = `for (const name of ['', '/verify', '/testing']) require('@concordat/client' + name);
      console.log(Object.keys(require.cache).filter((file) => file.includes('@nestjs')).length);`;
    expect(await folder.run('node', '--input-type=commonjs', '--eval', program)).toBe('0');
  });
});
