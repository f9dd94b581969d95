import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { connect, SwarmClient } from '@concordat/client';
import { type EngineName, type Genesis, subjectsOf, sumOf } from '@concordat/protocol';
import { readGenesisFile } from '@concordat/tooling';
import { until } from '@concordat/until';
import { connect as connectNats, type NatsConnection } from 'nats';
import { LocalUp } from '../../../../e2e/src/testing/local-up';
import { cpuMsOf, processesOf } from '../up-processes';
import type { Build } from './builds';

const PROBE_MS = 10_000;

interface Member {
  readonly node_id: string;
  readonly pid: number;
  readonly url: string;
}

/** How a client reaches the members. */
export type Transport = 'http' | 'nats';

/** How a swarm differs from the default, which has no guards. */
interface SwarmVariant {
  readonly guards?: boolean;
  readonly env?: NodeJS.ProcessEnv;
}

const VIEW_TIMEOUTS = /^consensus_views_left_total\{reason="timeout"\} (\d+)$/m;

/** Loads a new copy of a build's client, so that two swarms of one build do not warm up each other's code. */
function loadClient({ root }: Build): typeof connect {
  const load = createRequire(__filename);
  const folder = realpathSync(join(root, 'dist/client'));
  for (const path of Object.keys(load.cache)) if (path.startsWith(folder)) Reflect.deleteProperty(load.cache, path);
  return (load(join(folder, 'index.cjs')) as { connect: typeof connect }).connect;
}

/**
 * The swarm of one build. The build's own `concordat up` runs it, so it has that build's protocol and V8 flags. Its
 * members are suspended outside `run`, because their heartbeats would take CPU time from the swarm that is measured.
 */
export class BuildSwarm {
  readonly genesis: Genesis;
  /** How often a member has left a view after a timeout, within the `work` of `run`. */
  viewTimeouts = 0;
  private readonly natsUrl: string;
  private readonly members: readonly Member[];
  private readonly connect: typeof connect;
  private probe: NatsConnection | undefined;
  private readonly closers: (() => Promise<unknown>)[] = [];

  private constructor(
    readonly build: Build,
    private readonly home: string,
    private readonly up: LocalUp,
    /** The members and guards. */
    private readonly pids: readonly number[],
  ) {
    this.genesis = readGenesisFile(join(up.folder, 'genesis.json'));
    this.natsUrl = (this.readJson('addresses.json') as { readonly nats_url: string }).nats_url;
    this.members = up.ready['nodes'] as readonly Member[];
    this.connect = loadClient(build);
    this.signal('SIGSTOP');
  }

  static async start(
    build: Build,
    engine: EngineName,
    { guards = false, env: more }: SwarmVariant = {},
  ): Promise<BuildSwarm> {
    const home = mkdtempSync(join(tmpdir(), 'concordat-bench-'));
    const env = { HOME: home, PATH: process.env['PATH'], LOG_LEVEL: 'warn', ...more };
    const how = { command: process.execPath, args: [join(build.root, 'dist/apps/cli/main.cjs')], cwd: home, env };
    try {
      const args = [...(guards ? [] : ['--no-guards']), '--no-restart', build.engineFlag, engine];
      const up = await LocalUp.launch(how, join(home, 'swarm'), args);
      const nodes = guards
        ? (await processesOf(up)).filter(({ name }) => !/^(cli|nats-server)/.test(name))
        : (up.ready['nodes'] as readonly Member[]);
      return new BuildSwarm(
        build,
        home,
        up,
        nodes.map(({ pid }) => pid),
      );
    } catch (error) {
      rmSync(home, { recursive: true, force: true });
      throw error;
    }
  }

  /** Resumes the members, runs `work` when all of them serve again, and suspends them. */
  async run<T>(work: () => Promise<T>): Promise<T> {
    this.signal('SIGCONT');
    try {
      await this.untilAllDecide();
      const before = await this.countViewTimeouts();
      const result = await work();
      this.viewTimeouts += (await this.countViewTimeouts()) - before;
      return result;
    } finally {
      this.signal('SIGSTOP');
    }
  }

  get memberPids(): number[] {
    return this.members.map(({ pid }) => pid);
  }

  /** Returns the HTTP address of one member after another. */
  urlOf(index: number): string {
    return (this.members[index % this.members.length] as Member).url;
  }

  /** Connects the build's own client, by default over NATS. It signs its requests, and verifies the responses. */
  async client(role?: 'operator', servers = this.natsUrl): Promise<SwarmClient> {
    const client = await this.connect({
      servers,
      genesis: this.readJson('genesis.json'),
      ...(role && { keyFile: join(this.up.folder, 'operator.json') }),
    });
    this.onStop(() => client.close());
    return client;
  }

  async connection(): Promise<NatsConnection> {
    const connection = await connectNats({ servers: this.natsUrl, noAsyncTraces: true });
    this.onStop(() => connection.close());
    return connection;
  }

  /** Returns the CPU time that all members have used so far. */
  cpuUs(): number {
    return 1_000 * sumOf(this.members.map(({ pid }) => cpuMsOf(pid)));
  }

  /** Registers a function that runs before the swarm stops. The last one runs first. */
  onStop(close: () => Promise<unknown>): void {
    this.closers.unshift(close);
  }

  async stop(): Promise<void> {
    try {
      this.signal('SIGCONT');
      for (const close of this.closers) await close();
    } finally {
      await this.up.stop();
      rmSync(this.home, { recursive: true, force: true });
    }
  }

  /** A resumed member leaves the shared subjects until it receives heartbeats again. */
  private async untilAllDecide(): Promise<void> {
    const connection = (this.probe ??= await this.connection());
    const subject = subjectsOf(this.genesis.swarm).api('propose');
    const decide = async (): Promise<string | undefined> => {
      const reply = await connection.request(subject, '{"value":"resumed","wait":true}', { timeout: PROBE_MS });
      const { status, proposal_id: id } = reply.json<{ readonly status?: string; readonly proposal_id?: string }>();
      return status === 'decided' ? id?.split(':')[0] : undefined;
    };
    const missing = new Set<string | undefined>(this.members.map(({ node_id: id }) => id));
    await until(`all members of ${this.build.name} decide`, async () => {
      for (const id of await Promise.all([...this.members, ...this.members].map(decide))) missing.delete(id);
      return missing.size === 0;
    });
  }

  private signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    for (const pid of this.pids) process.kill(pid, name);
  }

  private async countViewTimeouts(): Promise<number> {
    const read = async ({ url }: Member): Promise<number> =>
      Number(VIEW_TIMEOUTS.exec(await (await fetch(`${url}/metrics`)).text())?.[1]);
    return sumOf(await Promise.all(this.members.map(read)));
  }

  private readJson(name: string): unknown {
    return JSON.parse(readFileSync(join(this.up.folder, name), 'utf8'));
  }
}
