import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Ended, runs, Shell } from './testing/shell';
import { Swarm } from './testing/swarm';

/** Long enough for a slow machine to use and renew a lease. Some tests wait this long for a lease to expire. */
const TTL = '10s';

let swarm: Swarm;
const shells: Shell[] = [];
const at = (name: string): string => join(swarm.folder, name);

/** Starts a `concordat` command that connects to the given member. */
function start(member: number, args: readonly string[], hasTerminal = false): Shell {
  // Commands that only query one member do not accept `--genesis`.
  const isView = ['why', 'locks', 'leases', 'usage'].some((word) => args.slice(0, 2).includes(word));
  const words = args[0] === 'state' ? 2 : 1;
  const all = [...args.slice(0, words), ...(isView ? [] : ['--genesis', at('genesis.json')]), ...args.slice(words)];
  const env = { CONCORDAT_URL: swarm.member(member).url, XDG_CONFIG_HOME: at('config') };
  const shell = new Shell(all, env, hasTerminal);
  shells.push(shell);
  return shell;
}

const state = (...args: readonly string[]): Promise<Ended> => start(0, ['state', ...args]).finish();
const lock = (member: number, args: readonly string[], script: string, hasTerminal = false): Shell =>
  start(member, ['lock', ...args, '--', 'sh', '-c', script], hasTerminal);
const json = async (...args: readonly string[]): Promise<Record<string, unknown>> =>
  JSON.parse((await state(...args, '--json')).out) as Record<string, unknown>;
const containing = (text: string): string => expect.stringContaining(text) as string;

beforeAll(async () => {
  swarm = await Swarm.start();
});
afterAll(async () => {
  for (const { child } of shells) child.kill('SIGKILL');
  await swarm.stop();
});

describe('`concordat lock`, which runs a shell command under a distributed lock', () => {
  /** A shell script in which both the shell and its child process survive SIGTERM. */
  const STUBBORN = 'trap "" TERM; sleep 600 & trap "echo asked" TERM; echo "holds $FENCE $$ $!"; wait; wait';
  const HOLDS = /holds (\d+) (\d+) (\d+)/;

  it('runs two commands for the same lock one after the other, through different members', async () => {
    const turn = (name: string): string =>
      `echo ${name} $FENCE >> ${at('turns')}; echo in; cat; echo ${name} out >> ${at('turns')}`;
    // No signing key file exists yet, so both commands try to create it concurrently.
    const [first, id] = [lock(0, ['build', '--value', 'the first'], turn('a')), state('id')];
    await first.prints(/in/);
    const [second, impatient] = [lock(1, ['build'], turn('b')), lock(2, ['build', '--wait', '300ms'], turn('c'))];
    const quiet = lock(3, ['build', '--quiet', '--wait', '1s'], turn('d'));
    await second.prints(/waiting for build, held by the first/);
    expect(await quiet.finish()).toMatchObject({ exitCode: 75, out: '', err: '' });
    expect(await impatient.finish()).toMatchObject({ exitCode: 75, out: '', err: containing('not free within 0.3 s') });
    await swarm.decideEverywhere('catch up');
    expect(await json('why', 'build')).toMatchObject({
      lock: { holders: [{ owner: (await id).out.trim(), value: 'the first' }], waiting: 1 },
    });
    expect(await Promise.all([second.finish(), first.finish()])).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }]);
    const [, a, b] = /^a (\d+)\na out\nb (\d+)\nb out\n$/.exec(readFileSync(at('turns'), 'utf8')) ?? [];
    expect(Number(b)).toBeGreaterThan(Number(a));
  });

  it("passes arguments to the command unchanged, and returns the command's exit code", async () => {
    const words = ['--json', '--', '"quoted"', ' a\r', '', '~/$x', '--help', '--wait'];
    const args = ['lock', 'each', '--permits', '4', '--'];
    const asked = lock(3, args.slice(1, -1), 'trap "exit 9" TERM; echo in; sleep 600 & wait');
    const others = Promise.all([
      start(0, [...args, 'sh', '-c', 'printf "[%s]" "$CONCORDAT_LOCK" "$@"; exit 7', 'sh', ...words]).finish(),
      start(1, [...args, 'sh', '-c', 'kill -9 $$']).finish(),
      start(2, [...args, at('no-such-program')]).finish(),
    ]);
    await asked.prints(/in/);
    asked.child.kill('SIGTERM');
    expect([await asked.ended, ...(await others)]).toMatchObject([
      { exitCode: 9 },
      { exitCode: 7, out: ['each', ...words].map((word) => `[${word}]`).join('') },
      { exitCode: 137 },
      { exitCode: 127, err: containing('was not found') },
    ]);
    await swarm.decideEverywhere('catch up');
    expect(await json('leases')).toEqual({ leases: [] });
  });

  it.each(['SIGKILL', 'SIGSTOP'] as const)(
    'has its command terminated before the next waiter gets the lock, if the lock-holding CLI process receives %s',
    async (signal) => {
      const holder = lock(0, [signal, '--ttl', TTL], STUBBORN);
      const [fence = NaN, ...pids] = await holder.prints(HOLDS);
      const next = lock(1, [signal], `echo "next $FENCE $(ps -o stat= -p ${pids.join()} | grep -vc Z)"`);
      await next.prints(/waiting for/);
      expect(pids.map(runs)).toEqual([true, true]);
      holder.child.kill(signal);
      const [higher, running] = await next.prints(/next (\d+) (\d+)/);
      expect(higher).toBeGreaterThan(fence);
      expect(running).toBe(0);
      holder.child.kill('SIGCONT');
      expect(await holder.ended).toMatchObject({
        exitCode: signal === 'SIGSTOP' ? 76 : null,
        out: containing('asked'),
      });
    },
  );

  it("leaves the lock's queue on SIGINT while waiting, and terminates the command if the lease is revoked while holding the lock", async () => {
    const holder = lock(0, ['revoked', '--ttl', TTL], `echo lease $CONCORDAT_LEASE; ${STUBBORN}`);
    const [lease] = await holder.prints(/lease (\d+)\nholds/);
    const waiter = lock(1, ['revoked'], 'echo ran');
    await waiter.prints(/waiting for/);
    waiter.child.kill('SIGINT');
    expect([(await waiter.ended).out, waiter.child.signalCode]).toEqual(['', 'SIGINT']);
    await swarm.decideEverywhere('catch up');
    expect(await json('locks', 'revoked')).toMatchObject({ locks: [{ waiting: 0 }] });
    expect(await state('revoke', String(lease))).toMatchObject({ exitCode: 0 });
    expect(await holder.ended).toMatchObject({ exitCode: 76, err: containing('the command was stopped') });
  });

  it('lets the command read from the terminal, and delivers one SIGINT per Ctrl-C', async () => {
    const script = 'trap "echo interrupted" INT; echo in; read a </dev/tty; echo "read $a"; until read b; do :; done';
    const shell = lock(0, ['terminal'], script, true);
    await shell.prints(/in\r/);
    shell.child.stdin.write('yes\n');
    await shell.prints(/read yes/);
    shell.child.stdin.write('\u0003');
    await shell.prints(/interrupted/);
    shell.child.stdin.write('end\n');
    const { exitCode, out } = await shell.ended;
    expect([exitCode, out.match(/interrupted/g)?.length]).toEqual([0, 1]);
  });
});

describe('the key-value command `concordat state`', () => {
  it('creates, conditionally updates, deletes and watches keys', async () => {
    const value = '\uFEFF "é"\r\n\u001b[2J\n';
    const watcher = start(2, ['state', 'watch', 'a/', '--count', '5']);
    await watcher.prints(/watching after/);
    const created = await start(1, ['state', 'create', 'a/1', '--json']).finish(value);
    const revision = String((JSON.parse(created.out) as { revision: number }).revision);
    expect(
      await Promise.all([
        state('get', 'a/1', '--nats', swarm.nats.url),
        state('get', 'a/2'),
        state('create', 'a/1', 'x'),
      ]),
    ).toMatchObject([{ exitCode: 0, out: value }, { exitCode: 5, out: '' }, { exitCode: 1 }]);
    expect(await state('update', 'a/1', 'two', '--revision', revision)).toMatchObject({ exitCode: 0 });
    const txn = { if: [{ key: 'a/1', value: 'one' }], else: [{ op: 'get', key: 'a/1' }] };
    expect(
      await Promise.all([state('delete', 'a/1', '--revision', revision), state('txn', JSON.stringify(txn))]),
    ).toMatchObject([{ exitCode: 1 }, { exitCode: 1, out: containing('a/1\ttwo') }]);
    await state('delete', '--prefix', 'a/');
    await state('put', 'a/brief', 'x', '--ttl', TTL);
    expect((await watcher.ended).out.replace(/^\d+\t/gm, '').split('\n')).toEqual([
      'put\ta/1\t\uFEFF "é"\\r\\n\\u001b[2J\\n',
      ...['put\ta/1\ttwo', 'delete\ta/1', 'put\ta/brief\tx', 'delete\ta/brief', ''],
    ]);
  });

  it('watches one key with --exact', async () => {
    for (const key of ['job/10', 'job/1']) await state('put', key, 'new');
    const { out } = await state('watch', 'job/1', '--exact', '--after', '0', '--count', '1');
    expect(out).toMatch(/^\d+\tput\tjob\/1\tnew\n$/);
  });

  it('uses a single lease for repeated writes of a key with --ttl, and removes that lease when the key is deleted', async () => {
    const ofDay = async (): Promise<unknown[]> => {
      const { leases } = (await json('leases')) as { readonly leases: readonly { readonly ttl_ms: number }[] };
      return leases.filter(({ ttl_ms: ttlMs }) => ttlMs === 86_400_000);
    };
    for (const verb of ['put', 'put', 'create']) await state(verb, 'alive', 'x', '--ttl', '24h');
    const [leases, locks] = await Promise.all([ofDay(), state('locks')]);
    expect([leases.length, locks.out.includes('/ttl/')]).toEqual([1, false]);
    await state('delete', 'alive');
    expect(await ofDay()).toEqual([]);
  });

  it('fails when asked to read or watch from a revision that the store has not reached yet', async () => {
    const failed = { exitCode: 1, err: containing('has not reached revision 99999999') };
    expect(
      await Promise.all([state('watch', '--after', '99999999'), state('get', 'a', '--at-least', '99999999')]),
    ).toMatchObject([failed, failed]);
    const { executed } = (await (
      await fetch(`${swarm.member(2).url}/api/v1/decisions?after=${2 ** 53 - 1}`)
    ).json()) as { executed: number };
    const refused = await fetch(`${swarm.member(2).url}/api/v1/decisions?after=${executed + 100}`);
    expect(await refused.json()).toMatchObject({ error: { code: 'FUTURE_CURSOR' } });
  });

  it("saves a proof of a key's value that verifies offline", async () => {
    await state('put', 'proven', 'so');
    expect(await state('get', 'proven', '--proof', at('proof.json'))).toMatchObject({ exitCode: 0, out: 'so' });
    const proof = JSON.parse(readFileSync(at('proof.json'), 'utf8')) as { state: object };
    writeFileSync(at('forged.json'), JSON.stringify({ ...proof, state: { ...proof.state, revision: 1 } }));
    const verify = (file: string): Promise<Ended> =>
      new Shell(['verify', at(file), '--genesis', at('genesis.json')], { CONCORDAT_URL: 'nobody' }).finish();
    expect(await Promise.all([verify('proof.json'), verify('forged.json')])).toMatchObject([
      { exitCode: 0, out: expect.stringMatching(/The proof is valid.*value +so/s) as string },
      { exitCode: 1, out: containing('is invalid') },
    ]);
  });

  it('imports 2,100 keys, and exports a consistent revision while another client writes', async () => {
    const keys = Array.from({ length: 2_100 }, (_, index) => `many/${String(index).padStart(4, '0')}`);
    const file = keys.map((key) => `${JSON.stringify({ key, value: 'old' })}\r\n`).join('');
    expect(await start(0, ['state', 'import', '-']).finish(file)).toMatchObject({ out: '2100 imported\n' });
    const exported = start(1, ['state', 'export', 'many/']);
    for (let turn = 0; exported.child.exitCode === null; turn++) {
      const then = [keys[0], keys.at(-1)].map((key) => ({ op: 'put', key, value: String(turn) }));
      await swarm.member(2).post('/api/v1/state/txn', { then });
    }
    const { out } = await exported.ended;
    const entries = out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { key: string; value: string });
    expect(entries.map(({ key }) => key)).toEqual(keys);
    expect(entries[0]?.value).toBe(entries.at(-1)?.value);
    expect(await json('delete', '--prefix', 'many/')).toMatchObject({ deleted: 2_100 });
    await start(0, ['state', 'import', '-']).finish(out);
    expect((await state('list', 'many/')).out).toBe(entries.map(({ key, value }) => `${key}\t${value}\n`).join(''));
  });

  it('lets an operator limit the value size and restrict who may write under a key prefix', async () => {
    const [id, limits] = await Promise.all([state('id'), json('limits', '--value-bytes', '8')]);
    expect(limits).toMatchObject({ limits: { value_bytes: 8 } });
    await Promise.all([
      state('namespace', 'mine/', `--writer=${id.out.trim()}`),
      state('namespace', 'theirs/', '--closed'),
    ]);
    expect(
      await Promise.all([
        state('put', 'mine/a', '1'),
        state('put', 'theirs/a', '1'),
        state('put', 'a', '123456789'),
        state('usage'),
      ]),
    ).toMatchObject([
      { exitCode: 0 },
      { exitCode: 1, err: containing("which is in the namespace 'theirs/'") },
      { exitCode: 1, err: containing("the limit 'value_bytes', which is 8") },
      { exitCode: 0, out: containing(id.out.trim()) },
    ]);
  });
});

it('`concordat lock --quiet` still prints an error when the swarm has no quorum', async () => {
  await Promise.all([2, 3].map((member) => swarm.member(member).end('SIGKILL')));
  const quiet = lock(0, ['a', '--quiet', '--wait', '0', '--timeout', '500ms'], 'echo ran');
  expect(await quiet.finish()).toMatchObject({ exitCode: 3, out: '', err: containing('concordat: ') });
});
