import { readFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { EXIT, type ExitCode, type Lifetime, messageOf, type Reporter } from '@concordat/tooling';
import { GUARDS } from '../local-guards';
import { type MemberChild, type MemberEnd, MemberProcess } from './member-process';
import { type Reaper } from './reaper';
import { RestartPolicy } from './restart-policy';

/** The services that `concordat run` can start. */
export const SERVICES = ['broker', 'member', ...GUARDS] as const;
export type ServiceName = (typeof SERVICES)[number];

/** How to run one service. */
export interface ServiceSpec {
  readonly name: ServiceName;
  readonly directory: string;
  /** The service is restarted when one of these files changes. */
  readonly watched: readonly string[];
  /** Present if the service can load a part of its files on SIGHUP, without a restart. */
  readonly reload?: {
    /** Returns the part of a watched file's content whose change still needs a restart. */
    readonly fixedPart: (text: string, file: string) => string;
    /** Resolves with true once the process handles the signal. Before that, the signal would end it. */
    readonly isReady: () => Promise<boolean>;
  };
  /** Returns the variables to add to the environment. Called at each start. */
  readonly settings: () => NodeJS.ProcessEnv;
}

/** The dependencies of a ServiceGroup. */
export interface ServiceHost {
  readonly spawn: (service: ServiceSpec) => MemberChild;
  readonly reaper: Pick<Reaper, 'watch' | 'forget'>;
  readonly output: Pick<Reporter, 'event'>;
}

interface RunningService {
  readonly spec: ServiceSpec;
  readonly child: MemberProcess;
  /** The contents of the watched files when the service last loaded them. */
  files: readonly string[];
}

const WATCH_INTERVAL_MS = 500;
/** A member or guard enforces its own deadline. This one exceeds the longest shutdown delay and drain together. */
const STOP_TIMEOUT_MS = 21 * 60_000;
/** A guard that fails is restarted without limit, because it must never stop the member. */
const GUARD_RESTARTS = { delayMinMs: 1_000, delayMaxMs: 16_000, settledAfterMs: 30_000, quickDeathsMax: Infinity };

function contentOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (thrown) {
    return messageOf(thrown);
  }
}

/**
 * Runs services in the foreground. If there are several, it restarts those that fail. A single service is left to the
 * caller's supervisor, such as systemd, which receives the service's exit code.
 */
export class ServiceGroup {
  private exitCode: ExitCode | undefined;

  constructor(
    private readonly services: readonly ServiceSpec[],
    private readonly host: ServiceHost,
  ) {}

  /** Resolves when all services have stopped, after a stop signal or a failure that restarts do not repair. */
  async run({ signal, onForceStop }: Pick<Lifetime, 'signal' | 'onForceStop'>): Promise<ExitCode> {
    const running = this.services.map((spec) => ({
      spec,
      files: spec.watched.map(contentOf),
      child: this.start(spec),
    }));
    onForceStop(() => running.forEach(({ child }) => child.kill()));
    while (!signal.aborted && this.exitCode === undefined) {
      for (const service of running) await this.applyChanges(service);
      await pause(WATCH_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    }
    // The member needs the broker while it drains.
    await Promise.all(running.filter(({ spec }) => spec.name !== 'broker').map(({ child }) => child.stop()));
    await running.find(({ spec }) => spec.name === 'broker')?.child.stop();
    return this.exitCode ?? EXIT.done;
  }

  private async applyChanges(service: RunningService): Promise<void> {
    const { name, watched, reload } = service.spec;
    const files = watched.map(contentOf);
    const changed = watched.find((_, index) => files[index] !== service.files[index]);
    if (changed === undefined) return;
    const fixedPart = (file: string, text = ''): string => reload?.fixedPart(text, file) ?? text;
    const needsRestart = watched.find(
      (file, index) => fixedPart(file, files[index]) !== fixedPart(file, service.files[index]),
    );
    if (needsRestart === undefined && !(await reload?.isReady().catch(() => false))) return;
    service.files = files;
    const event = needsRestart === undefined ? 'reloading' : 'restarting';
    const file = needsRestart ?? changed;
    this.host.output.event({ event, service: name, file }, `${event} ${name}: ${file} has changed`);
    if (needsRestart === undefined) service.child.reload();
    else await service.child.restart({});
  }

  private start(spec: ServiceSpec): MemberProcess {
    const { spawn, reaper, output } = this.host;
    const { name } = spec;
    const child = new MemberProcess(
      { nodeId: name, logFile: devNull, env: {} },
      {
        spawn: () => spawn(spec),
        restarts: () => this.services.length > 1,
        policy: new RestartPolicy(name === 'broker' || name === 'member' ? undefined : GUARD_RESTARTS),
        stopTimeoutMs: name === 'broker' ? undefined : STOP_TIMEOUT_MS,
        onStart: (pid) => {
          reaper.watch(pid);
          output.event({ event: 'started', service: name, pid }, `started ${name} (pid ${pid})`);
        },
        onGone: reaper.forget,
        onEnd: (end) => this.onEnd(end),
      },
    );
    child.start();
    return child;
  }

  private onEnd({ nodeId: service, code, signal, restartInMs, message }: MemberEnd): void {
    const reason = message ?? signal ?? (code === null ? 'it could not be started' : `exit code ${code}`);
    const next = restartInMs === undefined ? '' : `; restarting it in ${restartInMs / 1_000} s`;
    this.host.output.event(
      { event: 'exited', service, reason, restart_in_ms: restartInMs },
      `${service} has stopped (${reason})${next}`,
    );
    if (restartInMs === undefined) this.exitCode ??= code ?? EXIT.no;
  }
}
