import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { CLI } from './command-line';
import { withFreePorts } from './free-port';
import { cutPower, lives } from './process-tree';
import { natsServerBinary } from './swarm';

/** `up` starts about ten processes. */
const START_MS = 120_000;

/** A member, as listed in the `ready` event of `up`. */
export interface UpNode {
  readonly node_id: string;
  readonly url: string;
  readonly takes_part: boolean;
}

/** The event that `up` prints once the swarm can decide. */
export interface UpReady {
  readonly event: 'ready';
  readonly nodes: readonly UpNode[];
  readonly guards: readonly { readonly name: string; readonly url: string }[];
  readonly missing: readonly { readonly node_id: string; readonly reason: string; readonly help: string | null }[];
  readonly repaired: readonly string[];
}

/** One run of `concordat up` on a data directory that persists, so that tests can stop and restart the swarm. */
export class KeptUp {
  private constructor(
    private readonly child: ChildProcess,
    private readonly outFile: string,
    private readonly errorFile: string,
  ) {}

  /** Starts `up` without waiting for it. Its output goes to files, which remain after it exits. */
  static async start(folder: string, ...args: readonly string[]): Promise<KeptUp> {
    const all = ['up', '--data', folder, '--json', ...(await withFreePorts(args))];
    const [outFile, errorFile] = [join(folder, '../up.out'), join(folder, '../up.err')];
    const [out, errors] = [openSync(outFile, 'w'), openSync(errorFile, 'w')];
    const env = { ...process.env, NATS_SERVER_BIN: natsServerBinary() };
    const child = spawn(process.execPath, [CLI, ...all], { stdio: ['ignore', out, errors], env });
    closeSync(out);
    closeSync(errors);
    return new KeptUp(child, outFile, errorFile);
  }

  /** Waits for the `ready` event. Rejects with the error output if `up` does not start. */
  async ready(): Promise<UpReady> {
    const response = await until(
      `the swarm decides (${this.errors})`,
      () => {
        const text = readFileSync(this.outFile, 'utf8');
        return text.endsWith('\n') || this.hasEnded ? text : undefined;
      },
      START_MS,
    );
    if (response === '') throw new Error(`it does not start: ${this.errors}`);
    return JSON.parse(response) as UpReady;
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** Everything that `up` has written to standard error. */
  get errors(): string {
    return readFileSync(this.errorFile, 'utf8');
  }

  /** Kills `up` and all of its child processes with SIGKILL. */
  async cutPower(): Promise<void> {
    const ended = cutPower(this.pid);
    await until('all are gone', () => (ended.some(lives) ? undefined : true));
  }

  /** Stops `up` gracefully and waits for it to exit. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (this.hasEnded) return;
    const ended = once(this.child, 'exit');
    this.child.kill(signal);
    await ended;
  }

  private get hasEnded(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null;
  }
}
