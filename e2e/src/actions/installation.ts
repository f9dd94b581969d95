import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../testing/swarm';
import { Program } from './drivers/program';

export type Runtime = 'node' | 'python';

/** Returns the variables with which a process reads the offset of its clock from the file `folder/NODE_ID`. */
export const withClockIn = (folder: string): NodeJS.ProcessEnv => ({
  NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --require "${join(ROOT, 'e2e/src/testing/set-clock.cjs')}"`,
  CLOCKS_FOLDER: folder,
});

/** The command and the clients of one version, with the programs that use them. */
export class Installation {
  readonly cli: string;
  private readonly env: NodeJS.ProcessEnv;
  private readonly idle = new Map<string, Program[]>();

  /** `root` is a built checkout. The programs are copied to `folder`. */
  constructor(
    private readonly root: string,
    private readonly folder: string,
    private readonly python: string,
    aheadMs = 0,
  ) {
    this.cli = join(root, 'dist/apps/cli/main.cjs');
    // Nothing else is inherited: with a developer's API keys, the frameworks would upload traces.
    this.env = {
      PATH: process.env['PATH'],
      HOME: folder,
      NODE_PATH: join(ROOT, 'node_modules'),
      NODE_COMPILE_CACHE: join(folder, 'compiled'),
      ...(aheadMs > 0 && { ...withClockIn(folder), NODE_ID: 'clock' }),
    };
    const client = join(folder, 'node_modules/@concordat/client');
    mkdirSync(client, { recursive: true });
    writeFileSync(join(folder, 'clock'), String(aheadMs));
    cpSync(join(root, 'dist/client'), client, { recursive: true });
    writeFileSync(join(client, 'package.json'), JSON.stringify({ exports: { '.': './index.mjs', './*': './*.mjs' } }));
    cpSync(join(root, 'clients/python/concordat_client'), join(folder, 'concordat_client'), { recursive: true });
    for (const programs of ['e2e/installed/frameworks', 'e2e/src/actions/programs'])
      cpSync(join(ROOT, programs), folder, { recursive: true });
  }

  /** Returns a copy whose programs have a clock that is ahead. The caller must stop it. */
  withClockAhead(aheadMs: number): Installation {
    return new Installation(this.root, mkdtempSync(`${this.folder}-later-`), this.python, aheadMs);
  }

  concordat(args: readonly string[], env: NodeJS.ProcessEnv): Program {
    return new Program([process.execPath, this.cli, ...args], this.folder, { ...this.env, ...env });
  }

  /** Returns the command's option for a timeout, which had another name before 0.5.0. */
  timeoutOption(timeoutMs: number): readonly string[] {
    const { version } = JSON.parse(readFileSync(join(this.root, 'package.json'), 'utf8')) as { version: string };
    return /^0\.[34]\./.test(version) ? ['--timeout-ms', String(timeoutMs)] : ['--timeout', `${timeoutMs}ms`];
  }

  /** Runs a line in a shell in which `concordat` is this version. */
  shell(line: string, cwd: string): Program {
    const env = { ...this.env, NODE: process.execPath, CLI: this.cli };
    return new Program(['sh', '-c', `concordat() { "$NODE" "$CLI" "$@"; }; ${line}`], cwd, env);
  }

  /** Returns a caller program. Loading a framework takes seconds, so a released program serves the next scenario. */
  borrow(runtime: Runtime, args: readonly string[]): { program: Program; release: () => void } {
    const words = [...(runtime === 'node' ? [process.execPath, 'caller.mjs'] : [this.python, 'caller.py']), ...args];
    const idle = this.idle.get(words.join()) ?? [];
    this.idle.set(words.join(), idle);
    const program = idle.pop() ?? new Program(words, this.folder, this.env);
    program.log = '';
    return { program, release: () => idle.push(program) };
  }

  async stop(): Promise<void> {
    for (const program of [...this.idle.values()].flat()) await program.kill();
  }
}
