import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, cpSync, mkdirSync, mkdtempSync, openSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { ensuredWindows } from '../../src/testing/ensured';
import { GENEROUS_TIMEOUTS } from '../../src/testing/timeouts';
import { ROOT } from '../empty-folder';

const PRINT_MS = 180_000;

/** Returns the path under which Windows programs see a file of this machine. */
export const windowsPath = (path: string): string => `Z:${path.replaceAll('/', '\\')}`;

/** A running Windows program. `output` contains both its standard output and its standard error. */
export interface WindowsProgram {
  readonly ended: Promise<{ readonly exitCode: number | null; readonly output: string }>;
  /** Waits until the output matches, and returns the first group. Rejects with the output if it never does. */
  readonly printed: (pattern: RegExp) => Promise<string>;
}

/** A new Windows 10 system with Python, and with Node.js and npm as their installer arranges them. HOME is not set. */
export class Wine {
  private readonly programs = ensuredWindows();
  private readonly prefix = mkdtempSync(join(tmpdir(), 'wine-'));
  private readonly env: NodeJS.ProcessEnv;
  private started = 0;

  /** Programs run in the directory `project`, whose packages' commands are on the PATH. */
  constructor(private readonly project: string) {
    const { wine, node, npm, python } = this.programs;
    const folders = [python, join(python, 'Library/bin'), join(project, 'node_modules/.bin')].map(windowsPath);
    this.env = {
      ...process.env,
      ...GENEROUS_TIMEOUTS,
      NODE_OPTIONS: `--require ${JSON.stringify(windowsPath(join(ROOT, 'tools/jest/close-default-ports.cjs')))}`,
      PYTHONPATH: windowsPath(join(ROOT, 'clients/python')),
      PYTHONIOENCODING: 'utf-8',
      // Debian's Wine 10 aborts if this variable is set.
      TMPDIR: undefined,
      WINEDEBUG: '-all',
      WINEDLLOVERRIDES: 'mscoree,mshtml=',
      WINEPATH: [String.raw`C:\Program Files\nodejs`, ...folders].join(';'),
      WINEPREFIX: this.prefix,
      npm_config_offline: 'true',
      npm_config_update_notifier: 'false',
    };
    execFileSync(wine, ['winecfg', '-v', 'win10'], { env: this.env, stdio: 'ignore' });
    const nodejs = join(this.prefix, 'drive_c/Program Files/nodejs');
    mkdirSync(nodejs);
    cpSync(node, join(nodejs, 'node.exe'));
    cpSync(npm, join(nodejs, 'node_modules/npm'), { recursive: true });
    for (const name of ['npm', 'npm.cmd', 'npx', 'npx.cmd']) cpSync(join(npm, 'bin', name), join(nodejs, name));
  }

  start(...argv: readonly string[]): WindowsProgram {
    // Under Wine, Node.js cannot use a pipe of Linux as a standard stream.
    const file = join(this.prefix, `output-${this.started++}`);
    const log = openSync(file, 'a');
    const child = spawn(this.programs.wine, argv, { cwd: this.project, env: this.env, stdio: ['ignore', log, log] });
    closeSync(log);
    const output = (): string => readFileSync(file, 'utf8');
    return {
      ended: once(child, 'exit').then(() => ({ exitCode: child.exitCode, output: output() })),
      async printed(pattern) {
        await until(
          `${argv.join(' ')} prints ${pattern}`,
          () => pattern.test(output()) || child.exitCode !== null,
          PRINT_MS,
        ).catch(() => undefined);
        const found = pattern.exec(output())?.[1];
        if (found === undefined) throw new Error(`${argv.join(' ')} did not print ${pattern}: ${output()}`);
        return found;
      },
    };
  }

  /** Runs a program and returns its output. Rejects with the output if the program fails. */
  async run(...argv: readonly string[]): Promise<string> {
    const { exitCode, output } = await this.start(...argv).ended;
    if (exitCode !== 0) throw new Error(`${argv.join(' ')} has the exit code ${String(exitCode)}: ${output}`);
    return output;
  }

  /** Has npm create the batch files of the project's commands. */
  async linkCommands(): Promise<void> {
    await this.run('cmd', '/c', 'npm', 'rebuild', '--ignore-scripts');
  }

  /** Ends all processes of this system. */
  stop(): void {
    for (const option of ['--kill', '--wait']) spawnSync(this.programs.wineserver, [option], { env: this.env });
  }
}
