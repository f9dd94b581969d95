import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type SecurityEvent, type SwarmSecurityStatus } from '@concordat/client';
import { nativeHash } from '@concordat/crypto';
import { type ProtectionLevel } from '@concordat/guards';
import {
  DEFAULT_GUARDS_PORT,
  GUARDS,
  LocalGuards,
  portsOrOthers,
  type RunningGuard,
  spawnFrom,
  StartWait,
  startReaper,
  type Reaper,
} from '@concordat/local-swarm';
import { Committee, type Genesis } from '@concordat/protocol';
import {
  cellText,
  CliError,
  cliMain,
  EXIT,
  guardMain,
  messageOf,
  processLifetime,
  readGenesisFile,
  usageError,
  type ExitCode,
} from '@concordat/tooling';
import { brokerUrlOf } from '../discovery/broker';
import { needsSeveralOperators } from '../guards/current-table';
import { checkOutput, writeJsonOutput, writeOutput } from '../output/output-file';
import { type Session, tokenOf } from '../session';
import { assess, type Sample } from './assessment';
import { waitForMember, noMemberReachable } from './reachability';
import { OperatorSigner } from './operator-signer';
import { OrchestratorApi } from './orchestrator-api';
import { isOutputStream } from '../output/output-target';

/** How long an orchestrator that has loaded may need to respond and to reach a member. */
const CONNECT_MAX_MS = 30_000;

/** The options of `concordat guard protect`. */
export interface ProtectOptions {
  readonly swarmId?: string;
  /** The orchestrator's name, if this command starts one. */
  readonly nodeId: string;
  readonly totalNodes?: number;
  readonly protectionLevel: ProtectionLevel;
  /** The monitoring time in seconds. If absent, monitoring runs until the command is interrupted. */
  readonly monitorDuration?: number;
  readonly outputReport: string;
  readonly data: string;
  readonly nats?: string;
  readonly guardsPort?: number;
}

/** The default of `--node-id`. */
export const DEFAULT_ORCHESTRATOR = 'orchestrator';

const HOST = '127.0.0.1';
const SAMPLE_EVERY_MS = 1_000;
/** The maximum number of samples kept for the whole monitoring period. */
const SAMPLES_MAX = 2_000;

const pageOf = (report: string): string | undefined =>
  isOutputStream(report) ? undefined : `${report.replace(/\.json$/, '')}.html`;

/** Monitors a running swarm and writes a security report. Starts the guards if they are not already running. */
export class Protection {
  private readonly genesisFile: string;
  private readonly genesis: Genesis;
  private readonly timeline: Sample[] = [];
  private printedThrough = '';
  private reaper: Reaper | undefined;

  constructor(
    private readonly options: ProtectOptions,
    private readonly session: Session,
  ) {
    const { swarmId, totalNodes, data } = options;
    this.genesisFile = join(data, 'genesis.json');
    this.genesis = readGenesisFile(this.genesisFile);
    const { swarm, table } = this.genesis;
    if (swarmId !== undefined && swarm !== swarmId)
      throw usageError(`${this.genesisFile} belongs to swarm ${swarm}, not ${swarmId}.`);
    if (totalNodes !== undefined && totalNodes !== table.members.length)
      throw usageError(
        `--nodes is ${totalNodes}, but the swarm was created with ${table.members.length} members: omit the option, or create a swarm with \`concordat up --swarm NAME --nodes ${totalNodes}\`.`,
      );
  }

  async run(): Promise<ExitCode> {
    const { nats, outputReport } = this.options;
    for (const file of [outputReport, pageOf(outputReport)]) if (file !== undefined) checkOutput(file);
    if (nats !== undefined) await waitForMember(this.genesis, nats);
    const running = await this.running();
    const guards = running === undefined ? await this.deploy() : undefined;
    const lifetime = processLifetime(process);
    try {
      const started = guards?.running.find(({ name }) => name === 'orchestrator');
      const orchestrator = await this.connectedOrchestrator(running ?? started?.url ?? '', started, lifetime.signal);
      await this.warnOfOtherName(orchestrator);
      await this.raise(orchestrator);
      const startMs = performance.now();
      await this.watch(orchestrator, startMs, lifetime.signal);
      return await this.write(orchestrator, performance.now() - startMs);
    } finally {
      await guards?.stop();
      this.reaper?.close();
      lifetime.end();
    }
  }

  /** Returns the URL of an orchestrator that already monitors this swarm, if there is one. */
  private async running(): Promise<string | undefined> {
    const { guardsPort, nats } = this.options;
    const { target } = this.session;
    const [own] = target.urlsOf('orchestrator');
    if (own !== undefined && guardsPort === undefined) return own;
    // `target.address` throws if the swarm is known to be down. Without this check, the probe below could find the
    // orchestrator of another swarm with the same name, because an orchestrator reports only its swarm's name.
    if (nats === undefined && guardsPort === undefined) target.address('broker');
    const url = `http://${HOST}:${guardsPort ?? DEFAULT_GUARDS_PORT}`;
    if (target.isAnothers('orchestrator', url)) return own;
    const status = await new OrchestratorApi(url, tokenOf(this.session))
      .call('get_security_status')
      .catch(() => undefined);
    return status?.swarm_id === this.genesis.swarm ? url : own;
  }

  private async deploy(): Promise<LocalGuards> {
    const { nats, guardsPort = DEFAULT_GUARDS_PORT, nodeId, protectionLevel } = this.options;
    const { env, output, target } = this.session;
    const broker = { url: nats ?? (await brokerUrlOf(target)) };
    if (nats === undefined) await waitForMember(this.genesis, broker.url);
    this.reaper = startReaper(cliMain);
    output.event({ event: 'guards_started' }, `starting the guards: ${GUARDS.join(', ')}`);
    return new LocalGuards({
      state: { genesis: this.genesis, genesisFile: this.genesisFile },
      broker,
      reaper: this.reaper,
      httpPorts: await portsOrOthers(guardsPort, GUARDS.length, HOST),
      env: { ...env, PROTECTION_LEVEL: protectionLevel },
      names: { orchestrator: nodeId },
      spawn: (name) => spawnFrom(guardMain(name)),
      restarts: true,
      onEnd: ({ nodeId: name }) =>
        output.event({ event: 'guard_ended', name }, `the ${name} exited and is being restarted`),
      onRestart: () => undefined,
      onFailed: (name, reason) => output.event({ event: 'guard_failed', name, reason }, `no ${name}: ${reason}`),
    });
  }

  /** Waits until the orchestrator responds and is connected to at least one member, and returns its client. */
  private async connectedOrchestrator(
    url: string,
    started: RunningGuard | undefined,
    signal: AbortSignal,
  ): Promise<OrchestratorApi> {
    const api = new OrchestratorApi(url, tokenOf(this.session));
    const wait = new StartWait({ signal, output: this.session.output });
    const firstPid = started?.process.pid;
    let reason = 'it did not start' as string | undefined;
    let loadedMs = 0;
    const poll = async () => {
      const status = await api.call('get_security_status', {}, { timeoutMs: wait.probeTimeoutMs }).catch(messageOf);
      reason = typeof status === 'string' ? status : undefined;
      const isConnected = typeof status !== 'string' && status.consensus.connected_nodes.length > 0;
      // Only the first process of our own orchestrator can still be loading.
      if (reason !== undefined && firstPid !== undefined && started?.process.pid === firstPid) loadedMs = wait.waitedMs;
      return {
        result: () => (isConnected || wait.waitedMs - loadedMs >= CONNECT_MAX_MS ? isConnected : undefined),
        waitingFor: `the orchestrator to ${reason === undefined ? 'reach a member' : 'respond'}`,
      };
    };
    // The only rejection is Ctrl-C, which is reported with the last reason.
    if ((await wait.until(poll).catch(() => undefined)) === true) return api;
    if (reason === undefined) throw noMemberReachable(this.genesis, `by the orchestrator at ${url}`);
    throw new CliError(EXIT.unreachable, 'NO_ORCHESTRATOR', `the orchestrator does not respond: ${reason}`);
  }

  private async warnOfOtherName(orchestrator: OrchestratorApi): Promise<void> {
    const { nodeId } = this.options;
    if (nodeId === DEFAULT_ORCHESTRATOR) return;
    const { node_id: name } = await orchestrator.call('get_security_status');
    if (name === nodeId) return;
    this.session.output.warning(
      `--node-id is ${nodeId}, but the swarm's orchestrator is named ${name}. The option names an orchestrator that this command starts: for that, start the swarm with --no-guards.`,
    );
  }

  /**
   * Sets the requested protection level, because an orchestrator that was already running may use a different level.
   */
  private async raise(orchestrator: OrchestratorApi): Promise<void> {
    const { protectionLevel: level } = this.options;
    if ((await orchestrator.call('get_security_status')).protection_level === level) return;
    if (await needsSeveralOperators({ genesis: this.genesisFile }, this.session)) {
      this.session.output.warning(
        `the protection level is unchanged: several operators must run \`concordat guard override level ${level}\`.`,
      );
      return;
    }
    await orchestrator.call(
      'override_protection',
      new OperatorSigner(this.genesisFile).override({ kind: 'level', level }),
    );
  }

  private async watch(orchestrator: OrchestratorApi, startMs: number, signal: AbortSignal): Promise<void> {
    const { monitorDuration = Infinity } = this.options;
    const endMs = startMs + monitorDuration * 1_000;
    while (!signal.aborted && performance.now() < endMs) {
      const status = await orchestrator.call('get_security_status');
      this.addSample(status);
      for (const event of this.newEvents(status)) this.printEvent(event);
      const leftMs = Math.min(SAMPLE_EVERY_MS, endMs - performance.now());
      if (leftMs > 0) await pause(leftMs, undefined, { signal }).catch(() => undefined);
    }
  }

  private addSample({ timestamp, consensus, metrics }: SwarmSecurityStatus): void {
    this.timeline.push({
      timestamp,
      sequence_number: consensus.sequence_number,
      connected_nodes: consensus.connected_nodes.length,
      active_threats: metrics.active_threats,
    });
    // In a long run, drop every second sample to bound the size.
    if (this.timeline.length > SAMPLES_MAX)
      this.timeline.splice(0, Infinity, ...this.timeline.filter((_, index) => index % 2 === 0));
  }

  /** Returns the events that have not been printed yet, oldest first. */
  private newEvents({ security }: SwarmSecurityStatus): SecurityEvent[] {
    const events = security.recent_security_events.toReversed();
    const fresh = events.filter(({ timestamp }) => timestamp > this.printedThrough);
    this.printedThrough = events.at(-1)?.timestamp ?? this.printedThrough;
    return fresh;
  }

  private printEvent(event: SecurityEvent): void {
    const { timestamp, type, name, members, detail } = event;
    const about = members.length === 0 ? '' : ` (${members.join(', ')})`;
    this.session.output.event(
      { event: 'security', ...event },
      `${timestamp} ${type}: ${name}${about}: ${cellText(detail)}`,
    );
  }

  private async write(orchestrator: OrchestratorApi, monitoredMs: number): Promise<ExitCode> {
    const { outputReport: file } = this.options;
    const [status, events] = [
      await orchestrator.call('get_security_status'),
      (await orchestrator.call('list_security_events')).events,
    ];
    const committee = new Committee(this.genesis.table, nativeHash);
    const assessment = assess({ status, events, committee, timeline: this.timeline, monitoredMs });
    const { output } = this.session;
    const page = pageOf(file);
    writeJsonOutput(file, assessment, { output, isPublic: true });
    // Import lazily: the chart library is as large as the rest of the CLI, and other commands do not need it.
    const { reportPage } = await import('./report');
    if (page !== undefined) writeOutput(page, reportPage(assessment), { output, isPublic: true });
    if (status.consensus.connected_nodes.length === 0)
      throw noMemberReachable(this.genesis, `any more (${file} contains the observations so far)`);
    const { highest_threat_level: highest } = assessment.threat_analysis;
    const summary = { report: file, page, threat_level: status.security.threat_level, highest_threat_level: highest };
    output.result(
      summary,
      () =>
        `Threat level ${status.security.threat_level}, highest observed ${highest}.${page === undefined ? '' : ` See ${file} and ${page}.`}`,
    );
    return EXIT.done;
  }
}
