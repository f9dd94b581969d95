import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { CLI } from './command-line';
import { until } from './until';

const SAY_MS = 20_000;
/** Gives a program a terminal, whose keys are standard input. */
const WITH_TERMINAL = ['-c', 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))'];

/** How a command line ended, and all that it said. */
export interface Ended {
  readonly exitCode: number | null;
  readonly out: string;
  readonly err: string;
}

/** One `concordat ...` that runs while a test goes on. */
export class Shell {
  readonly child: ChildProcessWithoutNullStreams;
  /** When it and all that shared its output have ended. */
  readonly ended: Promise<Ended>;
  private readonly said = { out: '', err: '' };

  constructor(args: readonly string[], more: Readonly<Record<string, string>>, hasTerminal = false) {
    // Detached, so that it is the same whether or not the tests have a terminal.
    const how = { env: { ...process.env, ...more }, detached: true };
    this.child = hasTerminal
      ? spawn('python3', [...WITH_TERMINAL, process.execPath, CLI, ...args], how)
      : spawn(process.execPath, [CLI, ...args], how);
    this.child.stdout.setEncoding('utf8').on('data', (text: string) => (this.said.out += text));
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => (this.said.err += text));
    this.ended = new Promise((resolve) => this.child.once('close', (exitCode) => resolve({ exitCode, ...this.said })));
  }

  /** Waits until it has said that, and returns the numbers in the pattern's groups. */
  async says(pattern: RegExp): Promise<number[]> {
    const all = (): string => `${this.said.out}\n${this.said.err}`;
    const found = await until(String(pattern), SAY_MS, () => Promise.resolve(pattern.exec(all()) ?? undefined)).catch(
      (cause: unknown) => Promise.reject(new Error(`it did not say ${String(pattern)}, but: ${all()}`, { cause })),
    );
    return found.slice(1).map(Number);
  }

  /** Ends its input, and waits for its end. */
  finish(input = ''): Promise<Ended> {
    // It may have ended without reading.
    this.child.stdin.on('error', () => undefined).end(input);
    return this.ended;
  }
}

/** Whether a process is there, and more than an exit code that nobody has fetched. */
export const runs = (pid: number): boolean =>
  /^\s*[^Z\s]/.test(spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout);
