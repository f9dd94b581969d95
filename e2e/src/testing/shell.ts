import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { until } from '@concordat/until';
import { CLI } from './command-line';

/** Python arguments that run a program in a pseudo-terminal, with standard input as its keyboard. */
const WITH_TERMINAL = ['-c', 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))'];

/** The exit code and output of a command. */
export interface Ended {
  readonly exitCode: number | null;
  readonly out: string;
  readonly err: string;
}

/** A `concordat` command that runs in the background of a test. */
export class Shell {
  readonly child: ChildProcessWithoutNullStreams;
  /** Resolves when the command, and every process that shares its output, has exited. */
  readonly ended: Promise<Ended>;
  private readonly output = { out: '', err: '' };

  constructor(args: readonly string[], more: Readonly<Record<string, string>>, hasTerminal = false) {
    // Detach the process, so that it behaves the same whether or not the tests run in a terminal.
    const how = { env: { ...process.env, ...more }, detached: true };
    this.child = hasTerminal
      ? spawn('python3', [...WITH_TERMINAL, process.execPath, CLI, ...args], how)
      : spawn(process.execPath, [CLI, ...args], how);
    this.child.stdout.setEncoding('utf8').on('data', (text: string) => (this.output.out += text));
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => (this.output.err += text));
    this.ended = new Promise((resolve) =>
      this.child.once('close', (exitCode) => resolve({ exitCode, ...this.output })),
    );
  }

  /** Waits until the output matches the pattern, and returns the captured groups as numbers. */
  async prints(pattern: RegExp): Promise<number[]> {
    const all = (): string => `${this.output.out}\n${this.output.err}`;
    const found = await until(String(pattern), () => pattern.exec(all()) ?? undefined).catch((cause: unknown) =>
      Promise.reject(new Error(`it did not say ${String(pattern)}, but: ${all()}`, { cause })),
    );
    return found.slice(1).map(Number);
  }

  /** Writes `input`, closes standard input, and waits for the command to exit. */
  finish(input = ''): Promise<Ended> {
    // The command may have exited without reading its input.
    this.child.stdin.on('error', () => undefined).end(input);
    return this.ended;
  }
}

/** Returns whether a process exists and is not a zombie. */
export const runs = (pid: number): boolean =>
  /^\s*[^Z\s]/.test(spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout);
