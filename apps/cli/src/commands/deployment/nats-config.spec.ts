import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';

describe('concordat setup nats-config', () => {
  const temporary = temporaryFolder();
  afterAll(temporary.remove);
  const at = (...parts: string[]): string => join(temporary.path, ...parts);
  const options: string[] = [];

  beforeAll(async () => {
    await run(['setup', 'provision', '--out', at('all'), '--nodes', '1', '--nats-server', 'a', 'b']);
    const known = readFileSync(at('all', 'a', 'nats-server.conf'), 'utf8');
    const nkeyOf = (name: string): string => new RegExp(`# ${name}: .*\\n.*\\n *nkey: (U\\w+)`).exec(known)?.[1] ?? '';
    const guards = ['orchestrator', 'security-monitor', 'validator', 'memory-logger'];
    const system = /SYS \{\s+users: \[ \{ nkey: (U\w+)/.exec(known)?.[1] ?? '';
    options.push('--genesis', at('all', 'client', 'genesis.json'), '--system', system, '--nats-server', 'a', 'b');
    options.push('--member', `node-0=${nkeyOf('node-0')}`);
    for (const name of guards) options.push('--guard', `${name}=${nkeyOf(name)}`);
    for (const name of ['operator', 'client']) options.push(`--${name}`, `${name}=${nkeyOf(name)}`);
  });

  it.each(['a', 'b'])(
    'regenerates, from public keys alone, the NATS server configuration that `concordat setup provision` wrote (server name: %s)',
    async (server) => {
      const { exitCode, out } = await run(['setup', 'nats-config', ...options, '--server', server]);
      expect(exitCode).toBe(EXIT.done);
      expect(out).toBe(readFileSync(at('all', server, 'nats-server.conf'), 'utf8'));
    },
  );

  it.each([
    ['provision', () => ['setup', 'provision', '--out', at('all'), '--nodes', '1', '--nats-server', 'a', 'b']],
    ['nats-config', () => ['setup', 'nats-config', ...options, '--out', at('all', 'a', 'nats-server.conf')]],
  ])('keeps the limit of subscriptions, which a server cannot reload, when %s replaces a file', async (_, args) => {
    const file = at('all', 'a', 'nats-server.conf');
    const generated = readFileSync(file, 'utf8');
    const released = generated.replace('max_subscriptions: 8192', 'max_subscriptions: 512');
    expect(released).not.toBe(generated);
    writeFileSync(file, `${released}# replaced\n`);
    expect((await run(args())).exitCode).toBe(EXIT.done);
    expect(readFileSync(file, 'utf8')).toBe(released);
    writeFileSync(file, generated);
  });

  it("updates the generated users' permissions, and keeps an administrator's own user", async () => {
    const { out } = await run(['setup', 'nats-config', ...options, '--jetstream-domain', 'hub']);
    const own = '      # billing: client\n      { user: billing, permissions: { publish: "billing.>" } }\n';
    const current = out.replace('      # client: client', `${own}$&`);
    const outdated = current.replace(/^.*api\.state\.app.*\n/gm, '');
    expect(outdated).not.toBe(current);
    writeFileSync(at('outdated.conf'), outdated);
    expect(await run(['setup', 'nats-config', '--update', at('outdated.conf')])).toMatchObject({
      out: current,
      err: '',
    });
  });

  it('updates a file in place with its mode, and names a permission that it removes', async () => {
    const file = at('edited.conf');
    const current = readFileSync(at('all', 'a', 'nats-server.conf'), 'utf8');
    writeFileSync(file, current.replace('allow: [', '$&"billing.>"'), { mode: 0o644 });
    expect((await run(['setup', 'nats-config', '--update', file, '--out', file])).err).toContain('node-0 "billing.>"');
    expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual([current, 0o644]);
  });

  it.each([
    ['a:6222', ['a:6222']],
    ['edited:6333', []],
  ])('adds a missing advertised address to a server whose route is %s: %j', async (route, expected) => {
    const current = readFileSync(at('all', 'a', 'nats-server.conf'), 'utf8');
    writeFileSync(at('routes.conf'), current.replace(/ advertise: .*/, '').replace('//a:6222', `//${route}`));
    const { out } = await run(['setup', 'nats-config', '--update', at('routes.conf')]);
    expect([...out.matchAll(/ advertise: "(.*)"/g)].map(([, address]) => address)).toEqual(expected);
  });

  it.each([
    [{}, '0.0.0.0', '127.0.0.1'],
    [{ KUBERNETES_SERVICE_HOST: 'kubernetes.invalid' }, '127.0.0.1', '0.0.0.0'],
    [{}, '192.0.2.1', '192.0.2.1'],
  ])('with the environment %j, updates the monitoring address %s to %s', async (env, before, after) => {
    const current = readFileSync(at('all', 'a', 'nats-server.conf'), 'utf8');
    expect(current).toContain('http: "127.0.0.1:8222"');
    writeFileSync(at('monitoring.conf'), current.replace('127.0.0.1:8222', `${before}:8222`));
    expect((await run(['setup', 'nats-config', '--update', at('monitoring.conf')], env)).out).toContain(
      `http: "${after}:8222"`,
    );
  });

  it.each([
    ['provision', () => ['setup', 'provision', '--out', at('all'), '--nodes', '1', '--nats-server', 'a', 'b']],
    ['nats-config', () => ['setup', 'nats-config', ...options, '--out', at('all', 'a', 'nats-server.conf')]],
    ['nats-config --update', () => ['setup', 'nats-config', '--update', at('all', 'a', 'nats-server.conf')]],
  ])('asks for a restart when %s moves the monitoring port, which a server cannot reload', async (_, args) => {
    const file = at('all', 'a', 'nats-server.conf');
    const generated = readFileSync(file, 'utf8');
    writeFileSync(file, generated.replace('127.0.0.1:8222', '0.0.0.0:8222'));
    expect((await run(args())).err).toContain('restart the NATS servers');
    writeFileSync(file, generated);
    expect((await run(args())).err).not.toContain('restart');
  });

  it('warns if a configuration has no user to update', async () => {
    writeFileSync(at('own.conf'), 'port: 4222\n');
    const { exitCode, out, err } = await run(['setup', 'nats-config', '--update', at('own.conf')]);
    expect([exitCode, out]).toEqual([EXIT.done, 'port: 4222\n']);
    expect(err).toContain('no generated user');
  });

  it('accepts a NATS nkey generated by `concordat setup key`', async () => {
    const { out } = await run(['setup', 'key', at('late.nk'), '--nkey', '--json']);
    const { public_key: nkey } = JSON.parse(out) as { readonly public_key: string };
    const config = await run(['setup', 'nats-config', ...options, '--member', `late=${nkey}`]);
    expect(config.out).toContain(`# late: member\n      {\n        nkey: ${nkey}`);
    expect((await run(['setup', 'key', at('late.nk'), '--nkey'])).err).toContain('never overwritten');
  });

  it.each([
    ['an nkey is malformed', ['--member', 'node-0=SECRET'], 'It must be a user'],
    [
      'the role of a monitoring service is unknown',
      ['--guard', `bouncer=U${'A'.repeat(55)}`],
      '--guard bouncer: it must be one of',
    ],
    ['a name is given twice', ['--client', `node-0=U${'A'.repeat(55)}`], 'node-0 is given twice'],
    ['--server is not listed in --nats-server', ['--server', 'c'], '--server c is not listed in --nats-server'],
  ])('fails with a usage error when %s', async (_, more, message) => {
    const { exitCode, err } = await run(['setup', 'nats-config', ...options, ...more]);
    expect([exitCode, err]).toEqual([EXIT.usage, expect.stringContaining(message)]);
  });
});
