import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { CLI } from '../testing/command-line';
import { LocalUp } from '../testing/local-up';
import { type Answer } from '../testing/swarm';
import { REQUEST_TIMEOUT_MS } from '../testing/timeouts';

/** Starts `concordat up` with its data where commands in the working directory find it. */
export const startUp = (swarm: string, settings: NodeJS.ProcessEnv, ...args: readonly string[]): Promise<LocalUp> =>
  LocalUp.launch(
    { command: process.execPath, args: [CLI], env: { ...process.env, ...settings } },
    join(process.cwd(), '.concordat', swarm),
    ['--swarm', swarm, ...args],
  );

/** The exit code of a command, and its standard output followed by its standard error. */
export interface Printed {
  readonly exitCode: unknown;
  readonly text: string;
}

/** Runs a command line that begins with `concordat`, and has no quoted arguments. */
export const type = (line: string, settings: NodeJS.ProcessEnv = {}): Promise<Printed> =>
  new Promise((done) => {
    const env = { ...process.env, ...settings };
    execFile(process.execPath, [CLI, ...line.split(' ').slice(1)], { env }, (error, out, err) =>
      done({ exitCode: error?.code ?? 0, text: out + err }),
    );
  });

/** Returns the first `concordat` command that a message recommends. */
export function recommendedIn(message: unknown): string {
  const [, line] = /`(concordat [^`]+)`/.exec(String(message)) ?? [];
  if (line === undefined) throw new Error(`no command is recommended in: ${String(message)}`);
  return line;
}

/** Sends a GET request, or a POST request if there is a body. */
export async function send(url: string, body?: object): Promise<Answer> {
  const post = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(url, { ...post, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
  return { status: response.status, body: (await response.json()) as Answer['body'] };
}

/** Waits until a member gets a value decided, and returns its cluster status. */
export async function statusAfterDecision(url: string): Promise<Answer['body']> {
  await until(`${url} decides`, async () => {
    const { body } = await send(`${url}/api/v1/propose?wait=true`, { value: 'ready' });
    return body['status'] === 'decided';
  });
  return (await send(`${url}/api/v1/cluster/status`)).body;
}

export const containing = (text: string): string => expect.stringContaining(text) as string;
export const A_NUMBER = expect.any(Number) as number;
