import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { ROOT } from './swarm';

/** The path of the `concordat` bundle. */
export const CLI = join(ROOT, 'dist/apps/cli/main.cjs');

/** The exit code and JSON output of a command. */
export interface CommandResult {
  readonly exitCode: number;
  readonly body: Record<string, unknown>;
}

/** Runs `concordat ... --json` in a child process. */
export const concordat = (...args: readonly string[]): Promise<CommandResult> => concordatIn({}, ...args);

/** Runs `concordat ... --json` with additional environment variables. */
export function concordatIn(
  more: Readonly<Record<string, string>>,
  ...args: readonly string[]
): Promise<CommandResult> {
  return new Promise((done, fail) => {
    // The URL is invalid, so that a command without a server option cannot reach a server that happens to run on this
    // machine.
    const env = { ...process.env, CONCORDAT_URL: 'nobody', ...more };
    execFile(process.execPath, [CLI, ...args, '--json'], { env }, (error, out, err) => {
      const exitCode = error === null ? 0 : error.code;
      const output = exitCode === 0 || out !== '' ? out : (err.trim().split('\n').at(-1) ?? '');
      try {
        done({ exitCode: Number(exitCode), body: JSON.parse(output) as Record<string, unknown> });
      } catch (cause) {
        fail(new Error(`${args.join(' ')}: ${out}${err}`, { cause }));
      }
    });
  });
}

/** Runs a `concordat audit log` command until enough of its witnesses have executed the same log head. */
export const onceWitnessesAgree = (run: () => Promise<CommandResult>): Promise<CommandResult> =>
  until('the witnesses agree on a log head', async () => {
    const result = await run();
    return (result.body['error'] as { code: string } | undefined)?.code !== 'NO_AGREEMENT' && result;
  });
