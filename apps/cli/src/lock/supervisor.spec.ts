import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { RESUME_CHECK_MS } from '@concordat/client/internal';
import { temporaryFolder } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { newProcessMarks, startCommand } from './child';
import { machineMs, send } from './process-tree';
import { fromPs, hasVariable, processTable } from './process-table';
import { deadlines } from './run-held';
import { type SupervisorUpdate, runSupervisor } from './supervisor';

const HOUR_MS = 3_600_000;
const folder = temporaryFolder();
afterAll(folder.remove);
const runs = (pid: number): boolean => processTable()?.some((each) => each.pid === pid) === true;

interface Started {
  readonly child: ChildProcess;
  readonly mark: string;
  readonly pid: number;
  /** The process id that the script prints on its first line. */
  readonly named: number;
}

const all: Started[] = [];
afterEach(() => {
  for (const pid of all.splice(0).flatMap((each) => [each.pid, each.named])) send(pid, 'SIGKILL');
});

async function start(script: string): Promise<Started> {
  const mark = `MARK_${randomBytes(8).toString('hex')}`;
  const child = spawn('sh', ['-c', script], { env: { ...process.env, [mark]: '1' } });
  const [line] = (await once(child.stdout, 'data')) as [Buffer];
  const started = { child, mark, pid: child.pid ?? NaN, named: Number(line) };
  all.push(started);
  return started;
}

function supervisor(...orders: readonly SupervisorUpdate[]) {
  const input = new PassThrough();
  const hasActed = runSupervisor(input, () => undefined);
  for (const order of orders) input.write(`${JSON.stringify(order)}\n`);
  return { input, hasActed };
}

const inAnHour = (): SupervisorUpdate => ({
  termAtMs: machineMs() + HOUR_MS,
  killAtMs: machineMs() + HOUR_MS,
  graceMs: HOUR_MS,
});

describe('the watchdog process of an external command run under a distributed lock', () => {
  it('terminates the command and its children when the lock-holding process exits', async () => {
    const [{ mark, pid, named }, other] = [
      await start('env -i sleep 600 & echo $!; wait'),
      await start('echo $$; exec sleep 600'),
    ];
    const { input, hasActed } = supervisor({ mark }, { pid }, inAnHour());
    input.end();
    expect(await hasActed).toBe(true);
    expect([pid, named, other.pid].map(runs)).toEqual([false, false, true]);
  });

  it('sends SIGTERM to the command when the deadline last set by the lock-holding process passes', async () => {
    const { mark, pid, child } = await start('echo $$; exec sleep 600');
    const [exit, termAtMs] = [once(child, 'exit'), machineMs() + 100];
    expect(await supervisor({ mark, pid }, inAnHour(), { termAtMs }).hasActed).toBe(true);
    expect(machineMs()).toBeGreaterThan(termAtMs - 5);
    expect(await exit).toEqual([null, 'SIGTERM']);
  });

  it('sends SIGKILL to a command that ignores SIGTERM', async () => {
    const { mark, pid, child, named } = await start('trap "" TERM; sleep 600 & echo $!; wait');
    const [exit, killAtMs] = [once(child, 'exit'), machineMs() + 150];
    await supervisor({ mark, pid, termAtMs: 0, killAtMs, graceMs: HOUR_MS }).hasActed;
    expect(machineMs()).toBeGreaterThanOrEqual(killAtMs);
    expect([pid, named].map(runs)).toEqual([false, false]);
    expect(await exit).toEqual([null, 'SIGKILL']);
  });

  it('kills the command without a grace period if its deadlines passed while the machine was suspended', async () => {
    const { mark, pid, child } = await start('trap "" TERM; echo $$; exec sleep 600');
    const exit = once(child, 'exit');
    const computedAt = { machineMs: machineMs(), wallMs: Date.now() };
    const { input, hasActed } = supervisor({ mark, pid, computedAt, ...inAnHour() });
    await until('the supervisor has read its deadlines', () => input.readableLength === 0);
    const clock = jest.spyOn(Date, 'now').mockReturnValue(computedAt.wallMs + 2 * HOUR_MS);
    // Timers fire in order, so the supervisor checks the clock before this message, even on a slow machine.
    const done = setTimeout(() => input.write(`${JSON.stringify({ isDone: true })}\n`), 2 * RESUME_CHECK_MS);
    expect(await hasActed.finally(() => clock.mockRestore())).toBe(true);
    clearTimeout(done);
    expect(await exit).toEqual([null, 'SIGKILL']);
  });

  it('finds the command and its orphans by an environment marker, without a pid (on Linux)', async () => {
    const { mark, pid, named } = await start('(sleep 600 & echo $!); exec sleep 600');
    const { input, hasActed } = supervisor({ mark });
    input.end();
    await hasActed;
    // Only Linux exposes the environment of other processes.
    expect([pid, named].map(runs)).toEqual(process.platform === 'linux' ? [false, false] : [true, true]);
  });

  it('finds an orphan with a cleared environment by an inherited file descriptor (on Linux)', async () => {
    const kinship = newProcessMarks();
    const file = join(folder.path, 'orphan');
    const script = 'env -i sleep 600 >/dev/null 2>&1 & echo $! > "$0"';
    const command = await startCommand(['sh', '-c', script, file], process.env, kinship);
    await command.exit.finally(command.stopForwarding);
    const orphan = Number(readFileSync(file, 'utf8'));
    await until('env has run', () => !hasVariable(orphan, kinship.mark));
    const { input, hasActed } = supervisor(kinship);
    input.end();
    await hasActed;
    const hasSurvived = runs(orphan);
    send(orphan, 'SIGKILL');
    expect(hasSurvived).toBe(process.platform !== 'linux');
  });

  it('does not kill background processes of a command that finished normally', async () => {
    const { mark, pid, named } = await start('sleep 600 & echo $!');
    expect(await supervisor({ mark, pid }, inAnHour(), { isDone: true }).hasActed).toBe(false);
    expect(runs(named)).toBe(true);
  });

  it('does nothing if the lock was never acquired', async () => {
    const { input, hasActed } = supervisor();
    input.end();
    expect(await hasActed).toBe(false);
  });
});

describe('the deadlines for terminating an external command that runs under a distributed lock', () => {
  const signal = new AbortController().signal;
  it.each([
    { ttlMs: 10_000, leftMs: 9_000, termAtMs: 6_500, killAtMs: 8_500 },
    { ttlMs: 1_000, leftMs: 1_000, termAtMs: 750, killAtMs: 950 },
    { ttlMs: HOUR_MS, leftMs: 60_000, termAtMs: 54_500, killAtMs: 59_500 },
  ])("fall before the expiry of the lock's lease (lease duration: $ttlMs ms)", ({ ttlMs, leftMs, ...expected }) => {
    expect(deadlines({ ttlMs, leftMs: () => leftMs, signal }, 0)).toMatchObject(expected);
  });

  it("are due immediately once the lock's lease is revoked", () => {
    expect(deadlines({ ttlMs: 10_000, leftMs: () => 9_000, signal: AbortSignal.abort() }, 0).killAtMs).toBeLessThan(0);
  });
});

it('listing processes with the `ps` fallback gives the same entry for the current process as the default method', () => {
  const own = processTable()?.find(({ pid }) => pid === process.pid);
  expect(own).toMatchObject({ parent: process.ppid });
  expect(fromPs()).toContainEqual(own);
});
