import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';

/** A Node.js program of the checkout, with the arguments and variables that select its seeds. */
export interface SeededCommand {
  readonly args: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
}

/** How a command has ended. */
export interface Outcome {
  readonly hasPassed: boolean;
  /** The standard output, if it was captured. */
  readonly output: string;
}

const quoted = (word: string): string => (/^[\w./=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** Returns the shell line that runs the command in the checkout's root. */
function lineOf({ args, variables = {} }: SeededCommand): string {
  const assignments = Object.entries(variables).map(([name, value]) => `${name}=${quoted(value)}`);
  return [...assignments, 'node', ...args.map(quoted)].join(' ');
}

/** Runs commands, and writes each to a file first, so that its seeds are known after a crash, a hang or a kill. */
export class SeedLog {
  private readonly commit: string;

  constructor(
    private readonly root: string,
    private readonly file: string,
  ) {
    const describe = ['describe', '--always', '--dirty', '--abbrev=40', '--exclude=*'];
    const { status, stdout } = spawnSync('git', describe, { cwd: root, encoding: 'utf8' });
    this.commit = status === 0 ? stdout.trim() : 'no-commit';
    mkdirSync(dirname(file), { recursive: true });
  }

  /** `stdout` is `pipe` to capture the standard output, and `inherit` to show it. */
  run(command: SeededCommand, stdout: 'pipe' | 'inherit'): Outcome {
    const line = lineOf(command);
    this.append('started', line);
    const { status, output } = spawnSync(process.execPath, command.args, {
      cwd: this.root,
      env: { ...process.env, ...command.variables },
      stdio: ['ignore', stdout, 'inherit'],
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
    this.append(status === 0 ? 'passed' : 'failed', line);
    return { hasPassed: status === 0, output: output[1] ?? '' };
  }

  private append(event: 'started' | 'passed' | 'failed', line: string): void {
    const fields = [new Date().toISOString(), this.commit, event, line];
    appendFileSync(this.file, `${fields.join('\t')}\n`, { flush: true });
  }
}
