import { until } from '@concordat/until';
import { concordat } from './command-line';

/** The exit code of a command whose change needs more approvals. */
export const PENDING = 6;

/** Runs the same command once with each operator key, and returns the exit codes. */
export async function exitCodesWith(keyFiles: readonly string[], ...command: readonly string[]): Promise<number[]> {
  const codes: number[] = [];
  for (const file of keyFiles) {
    const { exitCode, body } = await concordat(...command, '--operator-key', file);
    if (exitCode !== 0 && exitCode !== PENDING) throw new Error(`${command.join(' ')}: ${JSON.stringify(body)}`);
    codes.push(exitCode);
  }
  return codes;
}

/** Creates a key with `concordat setup key`, and returns the option that names its public key. */
export async function newKeyOption(file: string): Promise<string> {
  const { body } = await concordat('setup', 'key', file);
  return `--public-key=${String(body['public_key'])}`;
}

/** Waits until a guard is healthy, which requires a valid appointment. */
export const untilGuardIsHealthy = (url: string): Promise<true> =>
  until(`the guard at ${url} is healthy`, async () => {
    const response = await fetch(`${url}/health`);
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    return true as const;
  });
