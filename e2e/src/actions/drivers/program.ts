import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/** A child process that reads and writes lines of JSON. */
export class Program {
  /** The standard error so far. */
  log = '';
  readonly exitCode: Promise<unknown>;
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly lines: AsyncIterator<string, undefined>;

  constructor([command = '', ...args]: readonly string[], cwd: string, env: NodeJS.ProcessEnv) {
    this.child = spawn(command, args, { cwd, env });
    this.exitCode = once(this.child, 'close').then(([code]: unknown[]) => code);
    this.child.stderr.on('data', (chunk) => (this.log += String(chunk)));
    this.child.stdin.on('error', (error) => (this.log += error.message));
    this.lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
  }

  send(message: object): void {
    this.child.stdin.write(`${JSON.stringify(message)}\n`);
  }

  /** Resolves with undefined at the end of the output. */
  async line(): Promise<string | undefined> {
    return (await this.lines.next()).value;
  }

  async receive(): Promise<unknown> {
    const line = await this.line();
    if (line === undefined) throw new Error(`the program exited with ${String(await this.exitCode)}: ${this.log}`);
    return JSON.parse(line);
  }

  async kill(): Promise<void> {
    if (this.child.kill('SIGKILL')) await once(this.child, 'exit');
  }
}
