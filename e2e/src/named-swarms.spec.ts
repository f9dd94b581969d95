import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { until } from '@concordat/until';
import { CLI } from './testing/command-line';
import { freePort, withFreePorts } from './testing/free-port';
import { natsServerBinary } from './testing/swarm';

describe('CLI discovery of local swarms', () => {
  const home = mkdtempSync(join(tmpdir(), 'concordat-named-'));
  const [project, other] = [join(home, 'mein Büro'), join(home, 'other')];
  // This path is too long for a Unix socket.
  const moved = join(home, `Jörg's ${'x'.repeat(100)}`);
  const env = {
    HOME: home,
    TMPDIR: home,
    PATH: [home, process.env['PATH']].join(delimiter),
    NATS_SERVER_BIN: natsServerBinary(),
    NODE_OPTIONS: process.env['NODE_OPTIONS'],
  };
  const children: ChildProcess[] = [];

  const shell = (line: string, cwd = project): Promise<{ code: unknown; said: string }> =>
    new Promise((done) =>
      execFile('sh', ['-c', line], { cwd, env }, (error, out, err) =>
        done({ code: error?.code ?? 0, said: out + err }),
      ),
    );
  const expectLine = async (line: string, code: number, says: string, cwd?: string): Promise<void> =>
    expect(await shell(line, cwd)).toEqual({ code, said: expect.stringContaining(says) as string });

  async function up(cwd: string, ...args: string[]): Promise<{ child: ChildProcess; said: string; nats: string }> {
    const natsPort = await freePort();
    const all = await withFreePorts(['--nats-port', String(natsPort), ...args]);
    const child = spawn(process.execPath, [CLI, 'up', '--nodes', '1', ...all], { cwd, env });
    children.push(child);
    let said = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (said += text));
    await until('up is ready, or ends', () => /Stop it from|^concordat: /m.exec(said) ?? undefined);
    expect(said).toContain('is up');
    return { child, said, nats: `nats://127.0.0.1:${natsPort}` };
  }

  let first: Awaited<ReturnType<typeof up>>;
  beforeAll(async () => {
    for (const folder of [project, other]) mkdirSync(folder);
    writeFileSync(join(home, 'concordat'), `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`, { mode: 0o755 });
    first = await up(project, '--swarm', 'blue');
  });
  afterAll(async () => {
    for (const child of children) child.kill();
    await until('all have ended', () => children.every((child) => (child.exitCode ?? child.signalCode) !== null));
    rmSync(home, { recursive: true, force: true });
  });

  it('finds the members, broker, genesis file and monitoring services without an address option', async () => {
    const addresses: unknown = JSON.parse(readFileSync(join(project, '.concordat/blue/addresses.json'), 'utf8'));
    expect(addresses).toMatchObject({ swarm: 'blue', ready: true, nats_url: first.nats });
    await expectLine(
      'concordat proposal submit before-the-move --wait --cert d.json && concordat verify d.json',
      0,
      'certificate is valid',
    );
    await expectLine('concordat lab req bft.blue.api.cluster.status', 0, 'swarm_id', home);
    await expectLine('concordat guard protect --monitor-duration 1', 0, 'Threat level');
    await until('the logger answers', async () => (await shell('concordat audit log tail')).code === 0);
  });

  it('does not confuse two swarms with the same name, even after one is killed', async () => {
    const twin = await up(other, '--swarm', 'blue', '--no-guards');
    await Promise.all([
      expectLine('concordat down', 2, '2 swarms run', home),
      expectLine(
        `concordat guard protect --swarm blue --nats ${twin.nats} --monitor-duration 1`,
        3,
        'no member of swarm blue can be reached',
      ),
    ]);
    twin.child.kill('SIGKILL');
    await expectLine('concordat status', 3, 'was killed', other);
    await expectLine('concordat down', 0, 'is not running', other);
    expect(first.child.exitCode).toBeNull();
  });

  it('lets `down` stop all processes of a swarm, and succeed when repeated', async () => {
    const pids = [...first.said.matchAll(/http:\/\/[\d.]+:\d+[ │|]+(\d+)/g)].map(([, pid]) => Number(pid));
    expect(pids).toHaveLength(5);
    await expectLine('concordat down', 0, 'is stopped');
    for (const pid of pids) expect(() => process.kill(pid, 0)).toThrow('ESRCH');
    expect(existsSync(join(project, '.concordat/blue/addresses.json'))).toBe(false);
    await expectLine('concordat down && concordat verify d.json', 0, 'certificate is valid');
    expect(first.child.exitCode).toBe(0);
  });

  it('finds a swarm restarted from a moved directory, and the commands suggested at startup work as printed', async () => {
    renameSync(join(project, '.concordat/blue'), moved);
    const { said } = await up(project, '--data', moved, '--no-guards');
    await expectLine('concordat proposal history --swarm blue --json', 0, 'before-the-move');
    await expectLine(/concordat decide .*/.exec(said)?.[0] ?? '', 0, 'decided');
    await expectLine(/concordat down .*/.exec(said)?.[0] ?? '', 0, 'is stopped', home);
  });
});
