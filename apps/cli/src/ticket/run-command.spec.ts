import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EffectError, type TicketState } from '@concordat/client';
import { temporaryFolder, ticketOf } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { newProcessMarks } from '../lock/child';
import { send } from '../lock/process-tree';
import { processTable } from '../lock/process-table';
import { Effect, exitCodeIn } from './run-command';

const folder = temporaryFolder();
const at = (name: string): string => join(folder.path, name);
afterAll(folder.remove);

const started = ticketOf({ state: 'started', fence: 9 });
const run = (words: readonly string[], signal = new AbortController().signal): Promise<void> =>
  new Effect({ PATH: process.env['PATH'] }, signal).run(words, started);

describe('a command run under an approval ticket', () => {
  it('gets the ticket id and the fencing token in environment variables', async () => {
    await run(['sh', '-c', 'echo $CONCORDAT_TICKET $FENCE > "$0"', at('told')]);
    expect(readFileSync(at('told'), 'utf8')).toBe('7 9\n');
  });

  it('leaves no child running after SIGTERM, even one that inherited no environment or descriptors', async () => {
    // Start a child process that inherits no environment variables or file descriptors, as can happen with sudo or
    // Python's subprocess.
    const script = `require('fs').closeSync(${newProcessMarks().markDescriptor ?? NaN});
      const { pid } = require('child_process').spawn('/bin/sleep', ['600'], { env: {}, stdio: 'ignore' });
      require('fs').writeFileSync(process.argv[1], String(pid));`;
    const ended = run([process.execPath, '-e', script, at('unmarked')]).catch(String);
    const written = (): number => (existsSync(at('unmarked')) ? Number(readFileSync(at('unmarked'), 'utf8')) : 0);
    const child = await until('the child runs', () => written() || undefined);
    process.listeners('SIGTERM').at(-1)?.('SIGTERM');
    expect(await ended).toContain('exit code 143');
    const hasSurvived = processTable()?.some(({ pid }) => pid === child);
    send(child, 'SIGKILL');
    expect(hasSurvived).toBe(false);
  });

  it.each([
    ['fails', ['sh', '-c', 'exit 3'], 'failed', 3],
    ['runs and exits with code 127', ['sh', '-c', 'exit 127'], 'failed', 127],
    ['was not found', [at('secret')], 'no_effect', 127],
    ['cannot be run', [folder.path], 'no_effect', 126],
  ] as const)(
    "has its exit code included in the ticket's outcome when the command %s",
    async (_, words, outcome, exitCode) => {
      const thrown = (await run(words).catch((error: unknown) => error)) as Error;
      expect(thrown).toMatchObject({ outcome });
      expect(thrown.message).not.toContain(folder.path);
      expect(exitCodeIn(ticketOf({ state: outcome, reason: thrown.message }))).toBe(exitCode);
    },
  );

  it.each([
    ['is killed', 'kill -9 $$', 137],
    ['is killed by a signal without a name', 'kill -40 $$', 168],
    ['reports that its child was killed', 'sh -c "kill -9 \\$\\$" & wait $! 2>&-', 137],
    ['reports a timeout', 'exit 124', 124],
  ])('has no known outcome when the command %s', async (_, script, exitCode) => {
    const effect = new Effect({ PATH: process.env['PATH'] }, new AbortController().signal);
    const thrown = await effect.run(['sh', '-c', script], started).catch((error: unknown) => error);
    expect([thrown instanceof Error, thrown instanceof EffectError, effect.end]).toEqual([true, false, exitCode]);
  });

  it.each([
    [1, 'Error: the command was stopped with exit code 1'],
    [0, undefined],
  ])('has a known outcome after a forwarded SIGTERM only if it succeeds (exit code %i)', async (code, error) => {
    const ready = at(`trapping-${code}`);
    const ended = run(['sh', '-c', `trap 'exit ${code}' TERM; sleep 600 & touch "$0"; wait`, ready]).catch(String);
    await until('the trap is set', () => existsSync(ready));
    process.listeners('SIGTERM').at(-1)?.('SIGTERM');
    expect(await ended).toBe(error);
  });

  it('does not start after an abort signal', async () => {
    await expect(run(['touch', at('late')], AbortSignal.abort())).rejects.toMatchObject({ outcome: 'no_effect' });
    expect(existsSync(at('late'))).toBe(false);
  });

  it('leaves no child process running after being killed by a signal', async () => {
    const script = 'sleep 20 & echo $! > "$0"; kill $$';
    await expect(run(['sh', '-c', script, at('child')])).rejects.toThrow('exit code 143');
    expect(processTable()?.map(({ pid }) => pid)).not.toContain(Number(readFileSync(at('child'), 'utf8')));
  });
});

it.each<[TicketState, string, number | undefined]>([
  ['done', 'exit code 3', 0],
  ['failed', 'settled by hand', 1],
  ['failed', 'exit code 256', 1],
  ['no_effect', 'exit code 0', undefined],
  ['revoked', 'exit code 127', undefined],
])(
  'the CLI derives a command\'s exit code, if any, from the outcome recorded in its ticket (state %s, reason "%s", exit code: %s)',
  (state, reason, exitCode) => expect(exitCodeIn(ticketOf({ state, reason }))).toBe(exitCode),
);
