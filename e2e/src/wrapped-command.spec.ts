import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { CLI } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { runs, Shell } from './testing/shell';

// Compares `concordat lock` and `concordat ticket run` with flock(1). In scenarios where a signal kills flock itself,
// the reference is the command without any wrapper.

const OBSERVER = join(__dirname, 'testing/wrapped-command.py');
const SCENARIO_MS_MAX = 240_000;
const folder = mkdtempSync(join(tmpdir(), 'concordat-wrapped-'));
const HOME = { HOME: folder, XDG_CONFIG_HOME: join(folder, 'config'), XDG_STATE_HOME: join(folder, 'state') };
const SWARM = ['--swarm', join(folder, 'swarm')];
const CONCORDAT = [process.execPath, CLI];
const WRAPPERS = {
  none: ['env'],
  flock: ['flock', '--shared', join(folder, 'lock-file')],
  lock: [...CONCORDAT, 'lock', 'shared', '--permits', '16', '--ttl', '60s', ...SWARM, '--'],
  'ticket run': [...CONCORDAT, 'ticket', 'run', '--kind', 'any', ...SWARM, '--'],
};
type Wrapper = keyof typeof WRAPPERS;
const SIGNALS = [
  ...['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGVTALRM', 'SIGPROF', 'SIGWINCH'],
  ...['SIGXCPU', 'SIGIO', 'SIGPWR', 'SIGABRT', 'SIGTRAP'],
];
let up: LocalUp;

jest.setTimeout(2 * SCENARIO_MS_MAX);

async function observe(wrapper: readonly string[], scenario: string, ...parameters: unknown[]): Promise<unknown> {
  const args = [OBSERVER, scenario, JSON.stringify(parameters), ...wrapper];
  const options = { env: { ...process.env, ...HOME }, timeout: SCENARIO_MS_MAX };
  return JSON.parse((await promisify(execFile)('python3', args, options)).stdout);
}

const sideBySide = (wrappers: readonly Wrapper[], scenario: string, ...parameters: unknown[]): Promise<unknown[]> =>
  Promise.all(wrappers.map((name) => observe(WRAPPERS[name], scenario, ...parameters)));

const concordat = (...args: readonly string[]): Shell => new Shell(args, HOME);

beforeAll(async () => {
  const how = { command: process.execPath, args: [CLI], env: { ...process.env, ...HOME } };
  up = await LocalUp.launch(how, join(folder, 'swarm'), ['--no-guards', '--nodes', '1']);
  const policy = await concordat('ticket', 'policy', 'set', 'any', '--rule', '0', ...SWARM).finish();
  if (policy.exitCode !== 0) throw new Error(policy.err);
});
afterAll(async () => {
  await up.stop();
  rmSync(folder, { recursive: true, force: true });
});

describe('signal handling of `concordat lock` and `concordat ticket run`, which wrap a shell command', () => {
  it("a signal sent only to the CLI process reaches the wrapped command, but not that command's child process", async () => {
    const expected = SIGNALS.map((signal) => `command ${signal}`).sort();
    const seen = await sideBySide(['none', 'lock', 'ticket run'], 'deliveries', 'wrapper', SIGNALS);
    expect(seen).toEqual([expected, expected, expected]);
  });

  it('a signal sent to the whole process group reaches the wrapped command and its child process exactly once each', async () => {
    const signals = ['SIGPIPE', 'SIGCONT', 'SIGTSTP', 'SIGTTIN', 'SIGTTOU', ...SIGNALS];
    const expected = signals.flatMap((signal) => [`command ${signal}`, `worker ${signal}`]).sort();
    const seen = await sideBySide(['flock', 'lock', 'ticket run'], 'deliveries', 'group', signals);
    expect(seen).toEqual([expected, expected, expected]);
  });

  it.each<[string, string, Wrapper, number]>([
    ['SIGINT', 'group', 'ticket run', -2],
    ['SIGQUIT', 'group', 'lock', -3],
    ['SIGTERM', 'wrapper', 'lock', -15],
    ['SIGUSR1', 'wrapper', 'ticket run', -10],
    ['SIGINT', 'command', 'lock', 130],
    ['SIGRTMIN', 'command', 'lock', 162],
  ])(
    "the CLI's exit status after a signal matches that of flock(1) (signal: %s, sent to: %s, subcommand: `%s`)",
    async (signal, target, wrapper, status) => {
      expect(await sideBySide(['flock', wrapper], 'ending', target, signal)).toEqual([status, status]);
    },
  );

  it.each<[string, string, Wrapper, string]>([
    ['nohup', 'exec 2>&1; nohup "$@"', 'lock', '0000000000000001'],
    ['a trap', `trap '' HUP INT QUIT USR2; "$@"; exit`, 'ticket run', '0000000000000807'],
  ])(
    'signals that the calling shell ignores are also ignored by the wrapped command (ignored using %s)',
    async (_, caller, wrapper, mask) => {
      const [reference, seen] = await sideBySide(['flock', wrapper], 'ignored', caller);
      expect(reference).toEqual([`SigIgn:\t${mask}`, 'survived']);
      expect(seen).toEqual(reference);
    },
  );

  it('SIGUSR1 terminates a process that waits for a lock, and opens no debugger', async () => {
    const holder = concordat('lock', 'queue', ...SWARM, '--', 'sh', '-c', 'echo holds; cat');
    await holder.prints(/holds/);
    const waiter = concordat('lock', 'queue', ...SWARM, '--', 'echo', 'ran');
    await waiter.prints(/waiting for/);
    waiter.child.kill('SIGUSR1');
    const { out, err } = await waiter.ended;
    await holder.finish();
    expect([waiter.child.signalCode, out, err.includes('Debugger')]).toEqual(['SIGUSR1', '', false]);
  });
});

it('Ctrl-C during `concordat lock` also stops the calling shell script, and leaves the terminal settings as the command under the lock set them', async () => {
  const expected = { echoes: false, script: -2 };
  expect(await sideBySide(['flock', 'lock'], 'terminal')).toEqual([expected, expected]);
});

it('a command inherits the same process state under `lock` and `ticket run` as under flock', async () => {
  const [reference, ...seen] = await sideBySide(['flock', 'lock', 'ticket run'], 'inheritance');
  expect(reference).toEqual(
    expect.arrayContaining(['substituted', '+', '[é][][*]', 'same group', 'file', 'high', 'left for the caller']),
  );
  expect(reference).toContain('3 7 8 9 40 ');
  expect(seen).toEqual([reference, reference]);
});

it('on SIGTERM, `concordat lock` also kills a background process orphaned by the command it runs, even one with no environment variables', async () => {
  const script = '(exec 64<&-; env -i sleep 600 >/dev/null 2>&1 & echo orphan $!); cat';
  const holder = concordat('lock', 'orphan', ...SWARM, '--', 'bash', '-c', script);
  const [orphan = NaN] = await holder.prints(/orphan (\d+)/);
  holder.child.kill('SIGTERM');
  await holder.ended;
  expect(runs(orphan)).toBe(false);
});

it.each([
  ['an argument of `lock`', [...WRAPPERS.lock, 'echo'], 'argument', /^concordat: argument 11 is not valid UTF-8.*\n$/],
  ['a variable of `ticket run`', [...WRAPPERS['ticket run'], 'echo'], 'variable', /^concordat: .* PLACE is not.*\n$/],
  ['a value', [...CONCORDAT, 'state', 'put', ...SWARM, 'key'], 'argument', /^concordat: argument 6 is not.*\n$/],
])('the CLI rejects %s that is not valid UTF-8', async (_, words, place, message) => {
  expect(await observe(words, 'invalid_bytes', place)).toEqual([2, expect.stringMatching(message)]);
});
