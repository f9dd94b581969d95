import { execFile } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { SwarmAccess } from './shared-swarm';
import { ROOT } from './swarm';

const SCENE_MS = 240_000;

/** A working directory in which the scenarios of protected-functions.py find a test's swarm as their local swarm. */
export class ProtectedFunctions {
  readonly folder: string;
  readonly local: string;

  constructor(private readonly swarm: SwarmAccess) {
    this.folder = join(swarm.folder, 'project');
    this.local = join(this.folder, '.concordat/local');
    mkdirSync(this.local, { recursive: true });
    for (const name of ['genesis.json', 'operator.json'])
      copyFileSync(join(swarm.folder, name), join(this.local, name));
    writeFileSync(
      join(this.local, 'addresses.json'),
      JSON.stringify({ nodes: swarm.members.map(({ url }) => ({ url })) }),
    );
  }

  /** Runs a scenario, and resolves with its result. */
  async result(...scene: string[]): Promise<unknown> {
    const { stdout, stderr } = await this.start(scene);
    expect(stderr).not.toMatch(/Warning|Traceback/);
    return JSON.parse(stdout);
  }

  /** Sends a signal to a scenario when it has printed `text`, and resolves with its standard error after it has died. */
  async stopped(signal: NodeJS.Signals, text: string, ...scene: string[]): Promise<string> {
    const running = this.start(scene);
    let printed = '';
    running.child.stderr?.on('data', (data: string) => {
      printed += data;
      if (printed.includes(text) && !running.child.killed) running.child.kill(signal);
    });
    await expect(running).rejects.toMatchObject({ signal });
    expect(printed).not.toMatch(/Warning|Exception in|Exception ignored|never retrieved/);
    return printed;
  }

  /** Runs a module of python-actions, and resolves with the number of its tests. Rejects if one of them fails. */
  async passedTests(module: string, python = 'python3'): Promise<number> {
    const folder = join(__dirname, 'python-actions');
    const { stderr } = await this.run(python, ['-m', 'unittest', 'discover', folder, `${module}.py`]);
    return Number(/Ran (\d+) tests/.exec(stderr)?.[1]);
  }

  private start(scene: readonly string[]) {
    return this.run('python3', [join(__dirname, 'protected-functions.py'), ...scene]);
  }

  private run(python: string, args: readonly string[]) {
    const env = {
      ...process.env,
      PYTHONPATH: join(ROOT, 'clients/python'),
      PYTHONPYCACHEPREFIX: join(this.swarm.folder, 'bytecode'),
      PYTHONDONTWRITEBYTECODE: '',
      XDG_CONFIG_HOME: join(this.folder, 'config'),
      CONCORDAT_CONTEXT: '',
      CONCORDAT_URL: '',
    };
    return promisify(execFile)(python, args, { cwd: this.folder, env, timeout: SCENE_MS });
  }
}
