import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { until } from '@concordat/until';
import { send } from '../src/testing/process-tree';
import type { Ended } from '../src/testing/shell';
import { USER_ENVIRONMENT } from '../src/testing/user-environment';

const OF_TEST_HOST = /^(DOCKER_(HOST|CONFIG)|KUBECONFIG|(NODE|NATS|PROMETHEUS)_IMAGE)$/;

/** A shell script that runs in the background. */
export class Job {
  out = '';
  readonly ended: Promise<Ended>;
  private err = '';
  private hasEnded = false;

  constructor(
    private readonly script: string,
    private readonly child: ChildProcessWithoutNullStreams,
  ) {
    child.stdout.setEncoding('utf8').on('data', (text: string) => (this.out += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (this.err += text));
    child.stdin.on('error', () => undefined);
    this.ended = new Promise((resolve) =>
      child.once('close', (exitCode) => {
        this.hasEnded = true;
        resolve({ exitCode, out: this.out, err: this.err });
      }),
    );
  }

  /** Waits until the output matches, and returns the first group. Rejects if the script ends before that. */
  async prints(pattern: RegExp): Promise<string> {
    await until(`${this.script} prints ${String(pattern)}`, () => this.hasEnded || pattern.test(this.out), 180_000);
    const found = pattern.exec(this.out);
    if (found === null) throw new Error(`${this.script} did not print ${String(pattern)}:\n${this.out}${this.err}`);
    return found[1] ?? '';
  }

  /** Closes the script's input, and returns its output. Rejects if the script fails. */
  async finish(): Promise<string> {
    this.child.stdin.end();
    const { exitCode, out, err } = await this.ended;
    if (exitCode === 0) return out.trim();
    throw new Error(`${this.script}\nexit code ${String(exitCode)}\n${out.slice(-4_000)}${err.slice(-4_000)}`);
  }

  /** Like `finish`, for a program whose last line is its result. */
  async result(): Promise<Record<string, unknown>> {
    return JSON.parse((await this.finish()).split('\n').at(-1) ?? '') as Record<string, unknown>;
  }

  async stop(): Promise<void> {
    if (!this.hasEnded && this.child.pid !== undefined) send(-this.child.pid, 'SIGTERM');
    await this.ended;
  }
}

/** A user's shell in an empty directory, with its own home directory. */
export class Terminal {
  readonly path = mkdtempSync(join(tmpdir(), 'user-'));
  readonly env: NodeJS.ProcessEnv = {
    ...process.env,
    ...Object.fromEntries(Object.entries(USER_ENVIRONMENT).filter(([name]) => OF_TEST_HOST.test(name))),
    HOME: this.path,
    PATH: `${this.file('bin')}:${process.env['PATH'] ?? ''}`,
    // The default ports need not be closed, because the test host has its own network.
    NODE_OPTIONS: '',
  };
  private readonly jobs: Job[] = [];

  constructor() {
    if (USER_ENVIRONMENT['TEST_HOST'] !== 'true')
      throw new Error('this suite kills members and uses the default ports: run it with e2e/acceptance/run.mjs');
  }

  file(name: string): string {
    return join(this.path, name);
  }

  write(name: string, content: string | object): void {
    writeFileSync(this.file(name), typeof content === 'string' ? content : JSON.stringify(content));
  }

  link(name: string, target: string): void {
    mkdirSync(dirname(this.file(name)), { recursive: true });
    rmSync(this.file(name), { force: true });
    symlinkSync(target, this.file(name));
  }

  /** Puts the `concordat` command of a checkout on the PATH. */
  installCommand(root: string): void {
    this.link('bin/concordat', join(root, 'apps/cli/bin/concordat.cjs'));
  }

  start(script: string): Job {
    // Bash would continue after a failure before `&&`.
    const strict = script.replace(/ &&\s/g, '\n');
    const job = new Job(
      script,
      spawn('bash', ['-eo', 'pipefail', '-c', strict], { cwd: this.path, env: this.env, detached: true }),
    );
    this.jobs.push(job);
    return job;
  }

  run(...lines: readonly string[]): Promise<string> {
    return this.start(lines.join('\n')).finish();
  }

  async close(): Promise<void> {
    await Promise.all(this.jobs.map((job) => job.stop()));
  }
}
