import { spawn } from 'node:child_process';
import { closeSync } from 'node:fs';
import { messageOf } from '@concordat/tooling';
import { exitMessage, limitLogSize, logSize, openLog } from './log-tail';
import { RestartPolicy } from './restart-policy';

/** The settings for starting one member's process. */
export interface MemberSpec {
  readonly nodeId: string;
  readonly logFile: string;
  readonly env: NodeJS.ProcessEnv;
}

/** The part of ChildProcess that MemberProcess uses. */
export interface MemberChild {
  readonly pid?: number | undefined;
  kill(signal: NodeJS.Signals): boolean;
  once(event: 'exit', listener: (code: number | null, signal: NodeJS.Signals | null) => void): unknown;
  once(event: 'error', listener: (error: Error) => void): unknown;
}

/** Starts a member's process. */
export type SpawnMember = (spec: MemberSpec) => MemberChild;

/** An unexpected exit of a member's process. */
export interface MemberEnd {
  readonly nodeId: string;
  readonly pid: number | undefined;
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The delay before the restart. Undefined if the member will not be restarted. */
  readonly restartInMs: number | undefined;
  /** The error that the process printed when it exited, or the reason why it could not be spawned. */
  readonly message?: string | undefined;
}

const STOP_TIMEOUT_MS = 10_000;
/**
 * V8 flags for members that share a machine. A small young generation saves memory, because most garbage is buffers.
 * Below 8 MB, the requests in flight outlive it, and copying them costs a busy member a tenth of its time. Parallel
 * garbage collection is off, because its threads would take cores from the other members. Without a minimum size for
 * the old generation, V8 collects the whole heap after every few MB of received batches. Without a fixed growth
 * factor, it collects the heap of a large state three times as often. With pretenuring, a phase in which most objects
 * survive, such as loading the state, can make V8 allocate later garbage in the old generation.
 */
export const MEMBER_FLAGS: readonly string[] = [
  '--max-semi-space-size=8',
  '--initial-old-space-size=80',
  '--heap-growing-percent=100',
  '--no-allocation-site-pretenuring',
  '--single-threaded-gc',
];

/**
 * Returns a function that spawns members from a bundle. Each member gets a separate process group, so that only the
 * parent receives Ctrl-C.
 */
export const spawnFrom =
  (nodeMain: string): SpawnMember =>
  ({ logFile, env }) => {
    const log = openLog(logFile);
    try {
      const how = { env, detached: true, windowsHide: true };
      const child = spawn(process.execPath, [...MEMBER_FLAGS, nodeMain], { stdio: ['ignore', log, log], ...how });
      return child.once('close', limitLogSize(logFile));
    } finally {
      closeSync(log);
    }
  };

/** Keeps one member running until it is stopped. */
export class MemberProcess {
  private child: MemberChild | undefined;
  private ended: Promise<void> = Promise.resolve();
  private timer: NodeJS.Timeout | undefined;
  private stopping = false;
  /** True while this class is stopping the process on purpose. */
  private ending = false;
  /** Environment variables that override those in `spec`. */
  private settings: NodeJS.ProcessEnv = {};
  private readonly policy: RestartPolicy;

  constructor(
    readonly spec: MemberSpec,
    private readonly options: {
      readonly spawn: SpawnMember;
      /** Called after each unexpected exit to decide whether to restart the member. */
      readonly restarts: () => boolean;
      readonly policy?: RestartPolicy;
      /** The time between SIGTERM and SIGKILL. Defaults to ten seconds. */
      readonly stopTimeoutMs?: number | undefined;
      readonly onStart: (pid: number) => void;
      /** Called after every exit of the process, expected or not. */
      readonly onGone: (pid: number) => void;
      readonly onEnd: (end: MemberEnd) => void;
    },
  ) {
    this.policy = options.policy ?? new RestartPolicy();
  }

  /** The process id, or undefined while no process is running. */
  get pid(): number | undefined {
    return this.child?.pid;
  }

  /** True if the process is running or a restart is scheduled. */
  get isToRun(): boolean {
    return this.child !== undefined || this.timer !== undefined;
  }

  /** Starts the process. */
  start(): void {
    const { spec, settings } = this;
    const startMs = performance.now();
    this.timer = undefined;
    const logStart = logSize(spec.logFile);
    let child: MemberChild;
    try {
      child = this.options.spawn({ ...spec, env: { ...spec.env, ...settings } });
    } catch (thrown) {
      // Spawning can fail, for example on an unwritable directory. The other members must keep running.
      this.onDeath({ pid: undefined, code: null, signal: null, message: messageOf(thrown) }, 0);
      return;
    }
    this.child = child;
    if (child.pid !== undefined) this.options.onStart(child.pid);
    this.ended = new Promise((resolve) => {
      const onEnd = (code: number | null, signal: NodeJS.Signals | null): void => {
        if (this.child !== child) return;
        this.child = undefined;
        if (child.pid !== undefined) this.options.onGone(child.pid);
        resolve();
        if (!this.ending) {
          const exitText = exitMessage(spec.logFile, logStart);
          this.onDeath({ pid: child.pid, code, signal, message: exitText }, performance.now() - startMs);
        }
      };
      child.once('exit', onEnd);
      // A process that fails to start emits `error` but no `exit`.
      child.once('error', () => onEnd(null, null));
    });
  }

  /** Stops the process and waits until it has exited. Sends SIGTERM, and SIGKILL after `stopTimeoutMs`. */
  async stop(): Promise<void> {
    this.stopping = true;
    await this.end();
  }

  /**
   * Stops the process and starts it again with `settings` added to its environment. Calls `between` while the process
   * is stopped.
   */
  async restart(settings: NodeJS.ProcessEnv, between?: () => void): Promise<void> {
    this.settings = settings;
    await this.end();
    between?.();
    if (this.stopping) return;
    this.ending = false;
    this.start();
  }

  /** Kills the process to simulate a crash. It stays down until `restart` is called. */
  async crash(): Promise<void> {
    this.ending = true;
    this.cancelStart();
    this.kill();
    await this.ended;
  }

  private async end(): Promise<void> {
    this.ending = true;
    this.cancelStart();
    this.child?.kill('SIGTERM');
    const killer = setTimeout(() => this.kill(), this.options.stopTimeoutMs ?? STOP_TIMEOUT_MS);
    await this.ended;
    clearTimeout(killer);
  }

  private cancelStart(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
  }

  /** Tells the process to read its configuration again. */
  reload(): void {
    this.child?.kill('SIGHUP');
  }

  /** Kills the process immediately. */
  kill(): void {
    this.child?.kill('SIGKILL');
  }

  private onDeath(how: Pick<MemberEnd, 'pid' | 'code' | 'signal' | 'message'>, livedMs: number): void {
    const restartInMs = this.options.restarts() ? this.policy.onDeath(livedMs) : undefined;
    if (restartInMs !== undefined) this.timer = setTimeout(() => this.start(), restartInMs);
    this.options.onEnd({ nodeId: this.spec.nodeId, ...how, restartInMs });
  }
}
