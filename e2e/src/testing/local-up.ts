import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { CLI } from './command-line';
import { withFreePorts } from './free-port';
import { natsServerBinary } from './swarm';

/** `up` starts about ten processes, in one suite on an emulated processor. */
const START_MS = 300_000;

interface Service {
  readonly node_id?: string;
  readonly name?: string;
  readonly url: string;
}

/** How `concordat` is started. */
interface Launch {
  readonly command: string;
  readonly args: readonly string[];
  readonly cwd?: string;
  readonly env: NodeJS.ProcessEnv;
}

const BUILT: Launch = { command: process.execPath, args: [CLI], env: process.env };

/** A swarm started with `concordat up`, as a user would start it. */
export class LocalUp {
  private constructor(
    private readonly child: ChildProcess,
    readonly folder: string,
    /** The JSON events that `up` has written to standard error so far. */
    readonly events: readonly Record<string, unknown>[],
    /** The `ready` event that `up` printed. */
    readonly ready: Record<string, unknown>,
  ) {}

  static start(...args: readonly string[]): Promise<LocalUp> {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-up-'));
    return LocalUp.launch(BUILT, folder, args);
  }

  /** Starts a swarm with the given installation of `concordat`, with its data in `folder`. */
  static async launch(how: Launch, folder: string, args: readonly string[]): Promise<LocalUp> {
    const all = ['up', '--data', folder, '--json', ...(await withFreePorts(args))];
    const env = { ...how.env, NATS_SERVER_BIN: natsServerBinary() };
    const child = spawn(how.command, [...how.args, ...all], { stdio: ['ignore', 'pipe', 'pipe'], env, cwd: how.cwd });
    const [output, events] = [linesOf(child.stdout), linesOf(child.stderr)];
    const ready = await until(
      'the swarm is up, or is not',
      () => output[0] ?? (child.exitCode === null ? undefined : { event: 'ended' }),
      START_MS,
    );
    if (ready['event'] === 'ready') return new LocalUp(child, folder, events, ready);
    throw new Error(`it did not start: ${JSON.stringify(events)}`);
  }

  /** Returns the URL of a member or a guard. */
  urlOf(name: string): string {
    const { nodes, guards } = this.ready as Record<'nodes' | 'guards', readonly Service[]>;
    const found = [...nodes, ...guards].find(({ node_id: id, name: own }) => (id ?? own) === name);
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
  async end(): Promise<void> {
    const ended = once(this.child, 'exit');
    if (this.child.kill('SIGTERM')) await ended;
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
