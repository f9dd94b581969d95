import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { equalBytes, operatorThresholdOf } from '@concordat/protocol';
import { messageOf, OPERATOR_KEY } from '@concordat/tooling';
import { type Broker } from './broker/broker';
import { guardCredentials, tableGuardIn } from './folder/guard-credentials';
import { guardFolderIn, type SwarmState } from './folder/state-folder';
import { MemberProcess, type MemberEnd, type SpawnMember } from './processes/member-process';
import { type Reaper } from './processes/reaper';

/** The guards of a local swarm. Each guard's port is the first port plus its index in this list. */
export const GUARDS = ['orchestrator', 'security-monitor', 'validator', 'memory-logger'] as const;
/** The default port of the first guard. */
export const DEFAULT_GUARDS_PORT = 8_100;
/** One of GUARDS. */
export type GuardName = (typeof GUARDS)[number];

/** The options of `LocalGuards`. */
export interface LocalGuardsOptions {
  readonly state: Pick<SwarmState, 'genesis' | 'genesisFile'>;
  readonly broker: Pick<Broker, 'url'>;
  readonly reaper: Reaper;
  /** The HTTP port of each guard, in the order of GUARDS. */
  readonly httpPorts: readonly number[];
  /** Custom guard names. By default a guard is named after its role. */
  readonly names?: Partial<Readonly<Record<GuardName, string>>>;
  /** True if the caller adds the guards to the member table, so that they need no signed appointments. */
  readonly inMemberTable?: boolean;
  /** The environment for the guards. The settings that this class sets take precedence. */
  readonly env: NodeJS.ProcessEnv;
  /** Returns the function that spawns a guard. May throw. */
  readonly spawn: (name: GuardName) => SpawnMember;
  readonly restarts: boolean;
  readonly onEnd: (end: MemberEnd) => void;
  /** Called when a guard has been restarted. */
  readonly onRestart: (name: GuardName, pid: number) => void;
  /** Called when a guard cannot be started. */
  readonly onFailed: (name: GuardName, reason: string) => void;
}

/** A started guard and its address. */
export interface RunningGuard {
  readonly name: GuardName;
  readonly url: string;
  readonly logFile: string;
  readonly process: Pick<MemberProcess, 'pid' | 'stop' | 'kill'>;
}

/**
 * Runs the guards of a local swarm, each in a separate process. Startup does not wait for them, because the swarm also
 * works without guards.
 */
export class LocalGuards {
  /** The guards that were started. */
  readonly running: readonly RunningGuard[];

  /** Starts all guards. */
  constructor(private readonly options: LocalGuardsOptions) {
    this.running = GUARDS.flatMap((name, index) => this.tryToStart(name, options.httpPorts[index] ?? 0));
  }

  /** Stops all guards and waits until they have exited. */
  async stop(): Promise<void> {
    await Promise.all(this.running.map(({ process }) => process.stop()));
  }

  /** Kills all guards immediately. */
  kill(): void {
    for (const { process } of this.running) process.kill();
  }

  private tryToStart(name: GuardName, httpPort: number): RunningGuard[] {
    try {
      return [this.start(name, httpPort, this.options.spawn(name))];
    } catch (thrown) {
      this.options.onFailed(name, messageOf(thrown));
      return [];
    }
  }

  private start(name: GuardName, httpPort: number, spawn: SpawnMember): RunningGuard {
    const { state, broker, reaper, env, restarts, onEnd, onRestart } = this.options;
    const folder = guardFolderIn(dirname(state.genesisFile), name);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const logFile = join(folder, `${name}.log`);
    const own = {
      ...this.identity(name, folder),
      DATA_DIR: join(folder, 'data'),
      GENESIS_FILE: state.genesisFile,
      NATS_URL: broker.url,
      HTTP_PORT: String(httpPort),
      SHUTDOWN_DELAY_MS: '0',
    };
    let started = false;
    const process = new MemberProcess(
      { nodeId: name, logFile, env: { HTTP_HOST: '127.0.0.1', LOG_LEVEL: 'info', ...env, ...own } },
      {
        spawn,
        restarts: () => restarts,
        onStart: (pid) => {
          reaper.watch(pid);
          if (started) onRestart(name, pid);
          started = true;
        },
        onGone: reaper.forget,
        onEnd,
      },
    );
    process.start();
    return { name, url: `http://127.0.0.1:${httpPort}`, logFile, process };
  }

  /**
   * Returns the settings for a guard's identity. The validator needs no signing key, because the evidence that it
   * publishes contains the members' own signatures.
   */
  private identity(name: GuardName, folder: string): NodeJS.ProcessEnv {
    if (name === 'validator') return { NODE_ID: name };
    const { state, names = {}, inMemberTable = false } = this.options;
    const { genesis, genesisFile } = state;
    const nodeId = names[name] ?? name;
    const { publicKey } = tableGuardIn(folder, name, genesis.table.signatureScheme);
    const listed = genesis.table.guards?.find((guard) => equalBytes(guard.publicKey, publicKey));
    const hasThreshold = operatorThresholdOf(genesis.table) > 1;
    if (inMemberTable || hasThreshold || listed?.nodeId === nodeId)
      return { NODE_ID: nodeId, KEY_FILE: join(folder, 'key.json'), APPOINTMENT_FILE: '' };
    const operatorKeyFile = join(dirname(genesisFile), OPERATOR_KEY);
    const { keyFile, appointmentFile } = guardCredentials({
      // The member table fixes the name of a key that it lists, so another name needs another key.
      folder: listed === undefined ? folder : join(folder, 'renamed'),
      role: name,
      nodeId,
      genesis,
      operatorKeyFile,
      nowMs: Date.now(),
    });
    return { KEY_FILE: keyFile, APPOINTMENT_FILE: appointmentFile };
  }
}
