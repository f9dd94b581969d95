import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { messageOf } from '../errors';
import { type Broker } from './broker';
import { guardPapers } from './guard-papers';
import { OPERATOR_KEY } from './member-keys';
import { MemberProcess, type MemberEnd, type SpawnMember } from './member-process';
import { type Reaper } from './reaper';
import { type SwarmState } from './state-folder';

/** Services that watch over a local swarm. Each has the port that is as far above the first as its place here. */
export const GUARDS = ['orchestrator', 'security-monitor', 'validator', 'memory-logger'] as const;
/** Port of the first of them when nothing else is said. */
export const DEFAULT_GUARDS_PORT = 8_100;
/** One of GUARDS. */
export type GuardName = (typeof GUARDS)[number];

/** What the guards beside a swarm are made of. */
export interface LocalGuardsOptions {
  readonly state: Pick<SwarmState, 'genesis' | 'genesisFile'>;
  readonly broker: Pick<Broker, 'url'>;
  readonly reaper: Reaper;
  /** One for each of GUARDS. */
  readonly httpPorts: readonly number[];
  /** Names of those that are not named after what they do. */
  readonly names?: Partial<Readonly<Record<GuardName, string>>>;
  /** Passed on, below what is set here. */
  readonly env: NodeJS.ProcessEnv;
  /** What starts a guard. May throw. */
  readonly spawn: (name: GuardName) => SpawnMember;
  readonly restarts: boolean;
  readonly onEnd: (end: MemberEnd) => void;
  /** Told of one that was started again. */
  readonly onRestart: (name: GuardName, pid: number) => void;
  /** Told of one that cannot be started, and why. */
  readonly onFailed: (name: GuardName, reason: string) => void;
}

/** A guard and where it listens. */
export interface RunningGuard {
  readonly name: GuardName;
  readonly url: string;
  readonly logFile: string;
  readonly process: Pick<MemberProcess, 'pid' | 'stop' | 'kill'>;
}

/** The guards of a local swarm, each a process of its own. Nobody waits for them: the swarm works as well without. */
export class LocalGuards {
  /** Those that were started. */
  readonly running: readonly RunningGuard[];

  /** Starts them. */
  constructor(private readonly options: LocalGuardsOptions) {
    this.running = GUARDS.flatMap((name, index) => this.tryToStart(name, options.httpPorts[index] ?? 0));
  }

  /** Ends all and waits until they are gone. */
  async stop(): Promise<void> {
    await Promise.all(this.running.map(({ process }) => process.stop()));
  }

  /** Ends all at once. */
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
    const folder = join(dirname(state.genesisFile), 'guards', name);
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

  /** A validator has no key: what it finds proves itself. */
  private identity(name: GuardName, folder: string): NodeJS.ProcessEnv {
    if (name === 'validator') return { NODE_ID: name };
    const { state, names = {} } = this.options;
    const { genesis, genesisFile } = state;
    const operatorKeyFile = join(dirname(genesisFile), OPERATOR_KEY);
    const { keyFile, appointmentFile } = guardPapers({
      folder,
      role: name,
      nodeId: names[name] ?? name,
      genesis,
      operatorKeyFile,
      nowMs: Date.now(),
    });
    return { KEY_FILE: keyFile, APPOINTMENT_FILE: appointmentFile };
  }
}
