import { dirname, join } from 'node:path';
import { CliError, EXIT, type DocumentedCode } from '@concordat/tooling';
import { addressesOf, type Broker } from './broker/broker';
import { CLIENT_CHANGES } from './folder/client-files';
import { operatorSetting, memberPathsIn, type MemberPaths, type SwarmState } from './folder/state-folder';
import { healthy, untilMembersPass, type StartedMember } from './members/health-wait';
import { lastLines, logSize, repairsIn } from './processes/log-tail';
import { MemberProcess, type MemberEnd, type MemberSpec, type SpawnMember } from './processes/member-process';
import { type Reaper } from './processes/reaper';
import { TIMEOUT_ADVICE } from './start/timeout-advice';
import { StartWait, type StartWaitOptions } from './start/start-wait';

/**
 * Makes glibc return freed buffers to the system quickly. Members use many short-lived buffers, which would otherwise
 * stay resident.
 */
const MEMORY = { MALLOC_MMAP_THRESHOLD_: '65536', MALLOC_TRIM_THRESHOLD_: '131072' };
/** Defaults for local members. */
const LOCAL = {
  HTTP_HOST: '127.0.0.1',
  // All callers are on this machine.
  CLIENT_REQUESTS_PER_SECOND: '0',
  LOG_LEVEL: 'info',
  RETAIN_NEW_PERCENT: '5',
  // The broker has already responded when a member starts, so a failed connection is most likely just a slow one.
  NATS_WAIT_MS: '60000',
};

/** The options of `LocalSwarm`. */
export interface LocalSwarmOptions {
  readonly state: SwarmState;
  readonly broker: Pick<Broker, 'url'>;
  readonly reaper: Reaper;
  /** The HTTP port of each member, in the order of the genesis. */
  readonly httpPorts: readonly number[];
  /** The environment for the members. The settings that this class sets take precedence. */
  readonly env: NodeJS.ProcessEnv;
  readonly spawn: SpawnMember;
  /** Whether to restart a member that exits. */
  readonly restarts: boolean;
  /** Called when a member exits unexpectedly after the swarm has started. */
  readonly onMemberEnd: (end: MemberEnd) => void;
  /** Called when a member has been restarted. */
  readonly onMemberRestart: (nodeId: string, pid: number) => void;
}

const LOG_LINES_SHOWN = 12;

/** One member of a local swarm. */
export interface LocalMember extends StartedMember {
  readonly process: MemberProcess;
}

/** The unexpected exits of a member's process since the member was last ready. */
export interface Deaths {
  readonly count: number;
  /** The reason for the latest exit. */
  readonly reason: string;
}

/** Runs the members of a swarm on this machine, each in a separate process. */
export class LocalSwarm {
  private readonly running: LocalMember[];
  /** The file paths of each member, including members that were added later. */
  readonly places: MemberPaths[];
  private readonly deaths = new Map<string, Deaths>();
  private started = false;
  /** The byte offset in each log file at which this run's output begins. */
  private readonly logStarts: Map<string, number>;
  private readonly startFailed = new AbortController();

  constructor(private readonly options: LocalSwarmOptions) {
    this.logStarts = new Map(options.state.members.map(({ logFile }) => [logFile, logSize(logFile)]));
    this.places = [...options.state.members];
    this.running = this.places.map((paths, index) => this.memberAt(paths, options.httpPorts[index] ?? 0));
  }

  get members(): readonly LocalMember[] {
    return this.running;
  }

  /** Starts a process for a new member. It becomes a member only after the swarm decides its join request. */
  add(paths: MemberPaths, port: number): LocalMember {
    this.logStarts.set(paths.logFile, logSize(paths.logFile));
    const member = this.memberAt(paths, port);
    this.places.push(paths);
    this.running.push(member);
    member.process.start();
    return member;
  }

  /** Stops a process that `add` started, and removes it from the list. */
  async drop(member: LocalMember): Promise<void> {
    await member.process.stop();
    this.running.splice(this.running.indexOf(member), 1);
    this.places.splice(
      this.places.findIndex(({ nodeId }) => nodeId === member.nodeId),
      1,
    );
  }

  private memberAt(paths: MemberPaths, port: number): LocalMember {
    return { nodeId: paths.nodeId, url: `http://127.0.0.1:${port}`, process: this.createProcess(paths, port) };
  }

  /**
   * Starts all members without waiting for them. A member that exits is restarted, and the others continue meanwhile.
   */
  begin(): void {
    this.started = true;
    for (const { process } of this.members) process.start();
  }

  /** Returns a member's exits since the last `onReady` call for it, or undefined if there were none. */
  deathsOf(nodeId: string): Deaths | undefined {
    return this.deaths.get(nodeId);
  }

  /** Clears a member's recorded exits, because the member is ready again. */
  onReady(nodeId: string): void {
    this.deaths.delete(nodeId);
  }

  /**
   * Starts all members and waits until all pass `check`, or the start times out. Rejects with a CliError
   * that includes the last log lines of the failed member, or with the signal's reason.
   */
  async start(options: StartWaitOptions & { readonly signal: AbortSignal }, check = healthy): Promise<void> {
    const wait = new StartWait({ ...options, signal: AbortSignal.any([options.signal, this.startFailed.signal]) });
    for (const { process } of this.members) process.start();
    const laggards = await untilMembersPass(this.members, check, wait).finally(() => (this.started = true));
    const [first] = laggards;
    if (first === undefined) return;
    const others = laggards.length > 1 ? ` (${laggards.length - 1} other members are not healthy either)` : '';
    const what = `${wait.timeoutText}, and ${first.nodeId} is not healthy${others}: ${first.reason}. ${TIMEOUT_ADVICE}`;
    throw this.startError('NOT_HEALTHY', first.nodeId, what);
  }

  /** Restarts a member so that it connects to the broker through `natsUrl`, or directly if that is undefined. */
  async detour(nodeId: string, natsUrl: string | undefined): Promise<void> {
    const member = this.members.find((other) => other.nodeId === nodeId);
    await member?.process.restart(natsUrl === undefined ? {} : { NATS_URL: this.withCredentials(natsUrl) });
  }

  /** Adds the broker's user name and password to a proxy URL, because the broker also requires them on a detour. */
  private withCredentials(natsUrl: string): string {
    const [broker] = addressesOf(this.options.broker.url);
    return Object.assign(new URL(natsUrl), { username: broker?.username, password: broker?.password }).href;
  }

  /** Stops all members and waits until they have exited. */
  async stop(): Promise<void> {
    await Promise.all(this.members.map(({ process }) => process.stop()));
  }

  /** Kills all members immediately. */
  kill(): void {
    for (const { process } of this.members) process.kill();
  }

  private createProcess(paths: MemberPaths, port: number): MemberProcess {
    const { state, broker, reaper, env, spawn } = this.options;
    const settings = (): NodeJS.ProcessEnv => ({
      NODE_ID: paths.nodeId,
      DATA_DIR: paths.dataDir,
      GENESIS_FILE: state.genesisFile,
      KEY_FILE: paths.keyFile,
      NEXT_KEY_FILE: paths.nextKeyFile,
      CLIENT_CHANGES_DIR: join(dirname(paths.keyFile), CLIENT_CHANGES),
      JOIN: String(memberPathsIn(dirname(state.genesisFile), state.genesis, paths.nodeId).joined),
      ...operatorSetting(state),
      NATS_URL: broker.url,
      HTTP_PORT: String(port),
      SHUTDOWN_DELAY_MS: '0',
    });
    const spec: MemberSpec = {
      nodeId: paths.nodeId,
      logFile: paths.logFile,
      // Computed at each start, because a replaced member has a new key.
      get env() {
        return { ...MEMORY, ...LOCAL, ...env, ...settings() };
      },
    };
    let hasRun = false;
    return new MemberProcess(spec, {
      spawn,
      restarts: () => this.started && this.options.restarts,
      onStart: (pid) => {
        reaper.watch(pid);
        if (hasRun) this.options.onMemberRestart(paths.nodeId, pid);
        hasRun = true;
      },
      onGone: reaper.forget,
      onEnd: (end) => this.onEnd(end),
    });
  }

  private onEnd(end: MemberEnd): void {
    const reason = end.message ?? `it exited: ${describeEnd(end)}`;
    this.deaths.set(end.nodeId, { count: (this.deaths.get(end.nodeId)?.count ?? 0) + 1, reason });
    if (this.started) {
      this.options.onMemberEnd(end);
      return;
    }
    const what = `${end.nodeId} exited while the swarm was starting (${describeEnd(end)})`;
    this.startFailed.abort(this.startError('MEMBER_ENDED', end.nodeId, what));
  }

  /** One sentence for each repair that members have made to their data directories in this run. */
  get repairs(): string[] {
    return this.places.flatMap(({ nodeId, logFile }) =>
      repairsIn(logFile, this.logStarts.get(logFile) ?? 0).map(
        (repair) => `${nodeId} repaired damaged data: ${repair}`,
      ),
    );
  }

  /**
   * Returns the name of a member's log file and its last lines from this run, or an empty string if the member has
   * logged nothing.
   */
  lastLinesOf(nodeId: string): string {
    const logFile = this.places.find((member) => member.nodeId === nodeId)?.logFile ?? '';
    // Remove duplicate lines, because a member that keeps restarting logs the same error each time.
    const logged = new Set(lastLines(logFile, LOG_LINES_SHOWN, this.logStarts.get(logFile)));
    const lines = [...logged].map((line) => `  ${line}`);
    return lines.length === 0 ? '' : `the end of ${logFile}:\n${lines.join('\n')}`;
  }

  private startError(code: DocumentedCode, nodeId: string, what: string): CliError {
    const logged = this.lastLinesOf(nodeId);
    return new CliError(EXIT.no, code, logged === '' ? what : `${what}\n${logged}`);
  }
}

/** Formats the exit code or signal of a process. */
export const describeEnd = ({ code, signal }: Pick<MemberEnd, 'code' | 'signal'>): string =>
  signal === null ? `exit code ${String(code ?? 'unknown')}` : signal;
