import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { CliError, cliMain, EXIT, memberMain } from '@concordat/tooling';
import { startBroker, type Broker } from './broker/broker';
import { openSwarmState, type SwarmState } from './folder/state-folder';
import { memberEnvironment, type SwarmForm } from './folder/swarm-form';
import { describeEnd, type LocalMember, LocalSwarm } from './local-swarm';
import { spawnFrom } from './processes/member-process';
import { freePorts } from './processes/ports';
import { startReaper, type Reaper } from './processes/reaper';

/** The options of a temporary swarm. */
export interface TemporarySwarmOptions {
  readonly nodes: number;
  readonly form: SwarmForm;
  /** The parent directory of the swarm's temporary directory. */
  readonly dir: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/**
 * A swarm that exists for the duration of one command. It runs real member processes and a nats-server in a temporary
 * directory, which is deleted when the swarm stops.
 */
export class TemporarySwarm<Options extends TemporarySwarmOptions = TemporarySwarmOptions> {
  /** The temporary data directory. */
  readonly folder: string;
  protected broker: Broker | undefined;
  protected state: SwarmState | undefined;
  protected readonly reaper: Reaper;
  private swarm: LocalSwarm | undefined;
  private readonly failed = new AbortController();

  constructor(
    private readonly name: string,
    protected readonly options: Options,
  ) {
    this.folder = mkdtempSync(join(options.dir, `concordat-${name}-`));
    this.reaper = startReaper(cliMain);
  }

  get members(): readonly LocalMember[] {
    return this.swarm?.members ?? [];
  }

  /** Starts the broker and the members. Rejects with a CliError, or with the signal's reason. */
  async start(signal: AbortSignal): Promise<SwarmState> {
    const { nodes, form, env } = this.options;
    const state = openSwarmState({ folder: this.folder, swarm: this.name, nodes, form });
    this.state = state;
    const onEnd = (): void => this.fail('nats-server exited unexpectedly.');
    const broker = await startBroker({ env, signal, anyPort: true, reaper: this.reaper, onEnd });
    this.broker = broker;
    this.swarm = new LocalSwarm({
      state,
      broker: { url: await this.wayTo(broker) },
      reaper: this.reaper,
      httpPorts: await freePorts(nodes, '127.0.0.1'),
      // Logging a line per request would distort benchmarks.
      env: { LOG_LEVEL: 'warn', ...memberEnvironment(form, env) },
      spawn: spawnFrom(memberMain()),
      restarts: false,
      onMemberRestart: () => undefined,
      onMemberEnd: (end) => this.fail(`${end.nodeId} exited unexpectedly (${describeEnd(end)}).`),
    });
    await this.swarm.start({ signal });
    return state;
  }

  /** Resolves with the result of `work`, or rejects if one of the swarm's processes exits first. */
  async whileAlive<T>(work: Promise<T>): Promise<T> {
    const { signal } = this.failed;
    let onFailure: (() => void) | undefined;
    const failure = new Promise<never>((_, reject) => {
      onFailure = () => reject(signal.reason as CliError);
      if (signal.aborted) onFailure();
      else signal.addEventListener('abort', onFailure);
    });
    try {
      return await Promise.race([work, failure]);
    } finally {
      if (onFailure !== undefined) signal.removeEventListener('abort', onFailure);
    }
  }

  /** Returns the members' HTTP addresses. */
  urls(): string[] {
    return this.members.map(({ url }) => url);
  }

  /** Stops all processes and deletes the temporary directory. */
  async stop(): Promise<void> {
    await this.swarm?.stop();
    await this.broker?.stop();
    this.reaper.close();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Returns the address through which members connect to the broker. A subclass can insert a proxy. */
  protected wayTo({ url }: Broker): Promise<string> {
    return Promise.resolve(url);
  }

  protected fail(message: string): void {
    this.failed.abort(new CliError(EXIT.no, 'SWARM_FAILED', message));
  }
}
