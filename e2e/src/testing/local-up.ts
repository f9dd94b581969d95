import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Readable } from 'node:stream';
import { until } from '@concordat/until';
import { CLI } from './command-line';
import { withFreePorts } from './free-port';
import { cutPower, lives } from './process-tree';
import { natsServerBinary } from './swarm';

/** `up` starts about ten processes, in one suite on an emulated processor. */
const START_MS = 300_000;

/** A member, as listed in the `ready` event of `up`. */
export interface UpNode {
  readonly node_id: string;
  readonly url: string;
  readonly takes_part: boolean;
}

/** The event that `up` prints once the swarm can decide. */
export interface UpReady extends Record<string, unknown> {
  readonly event: 'ready';
  readonly nodes: readonly UpNode[];
  readonly guards: readonly { readonly name: string; readonly url: string }[];
  readonly missing: readonly { readonly node_id: string; readonly reason: string; readonly help: string | null }[];
  readonly repaired: readonly string[];
}

/** How `concordat` is started. */
interface Launch {
  readonly command: string;
  readonly args: readonly string[];
  readonly cwd?: string;
  readonly env: NodeJS.ProcessEnv;
}

const BUILT: Launch = { command: process.execPath, args: [CLI], env: process.env };

/** One run of `concordat up`, which may not be ready yet. */
export class UpProcess {
  /** The JSON events that `up` has written to standard error so far. */
  readonly events: readonly Record<string, unknown>[];
  private readonly output: readonly Record<string, unknown>[];

  private constructor(private readonly child: ChildProcessByStdio<null, Readable, Readable>) {
    this.output = linesOf(child.stdout);
    this.events = linesOf(child.stderr);
  }

  static async start(folder: string, args: readonly string[] = [], how = BUILT): Promise<UpProcess> {
    const all = ['up', '--data', folder, '--json', ...(await withFreePorts(args))];
    const env = { ...how.env, NATS_SERVER_BIN: natsServerBinary() };
    const child = spawn(how.command, [...how.args, ...all], { stdio: ['ignore', 'pipe', 'pipe'], env, cwd: how.cwd });
    return new UpProcess(child);
  }

  get pid(): number {
    if (this.child.pid === undefined) throw new Error('`up` has not started');
    return this.child.pid;
  }

  /** Waits for the `ready` event. Rejects with the error output if `up` does not start. */
  async ready(): Promise<UpReady> {
    const first = await until(
      'the swarm is up, or is not',
      () => this.output[0] ?? (this.child.stderr.readableEnded ? { event: 'ended' } : undefined),
      START_MS,
    );
    if (first['event'] === 'ready') return first as UpReady;
    throw new Error(`it did not start: ${JSON.stringify(this.events)}`);
  }

  /** Kills `up` and all of its child processes with SIGKILL. */
  async cutPower(): Promise<void> {
    const ended = cutPower(this.pid);
    await until('all are gone', () => (ended.some(lives) ? undefined : true));
  }

  /** Stops `up` gracefully and waits for it to exit. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const ended = once(this.child, 'exit');
    if (this.child.kill(signal)) await ended;
  }
}

/** A swarm started with `concordat up`, as a user would start it. */
export class LocalUp {
  private constructor(
    private readonly run: UpProcess,
    readonly folder: string,
    readonly events: UpProcess['events'],
    /** The `ready` event that `up` printed. */
    readonly ready: Record<string, unknown>,
  ) {}

  static start(...args: readonly string[]): Promise<LocalUp> {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-up-'));
    return LocalUp.launch(BUILT, folder, args);
  }

  /** Starts a swarm with the given installation of `concordat`, with its data in `folder`. */
  static async launch(how: Launch, folder: string, args: readonly string[]): Promise<LocalUp> {
    const run = await UpProcess.start(folder, args, how);
    return new LocalUp(run, folder, run.events, await run.ready());
  }

  /** The process id of `up` itself. */
  get pid(): number {
    return this.run.pid;
  }

  /** Returns the URL of a member or a guard. */
  urlOf(name: string): string {
    const { nodes, guards } = this.ready as UpReady;
    const found = nodes.find((node) => node.node_id === name) ?? guards.find((guard) => guard.name === name);
    if (found === undefined) throw new Error(`there is no ${name}`);
    return found.url;
  }

  /** Stops the swarm and deletes its data. */
  async stop(): Promise<void> {
    await this.end();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Stops the swarm, calls `whileStopped`, and starts the swarm again with its data and no options. */
  async restart(whileStopped: () => void): Promise<LocalUp> {
    await this.end();
    whileStopped();
    return LocalUp.launch(BUILT, this.folder, []);
  }

  /** Stops the swarm, and keeps its data. */
  end(): Promise<void> {
    return this.run.stop();
  }
}

/** Returns an array that grows as the stream produces output. Each line is parsed as JSON and appended. */
function linesOf(stream: NodeJS.ReadableStream): Record<string, unknown>[] {
  const lines: Record<string, unknown>[] = [];
  let rest = '';
  stream.setEncoding('utf8').on('data', (text: string) => {
    const parts = (rest + text).split('\n');
    rest = parts.pop() ?? '';
    for (const part of parts) if (part !== '') lines.push(JSON.parse(part) as Record<string, unknown>);
  });
  return lines;
}
