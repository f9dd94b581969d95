import { dirname, resolve } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import { loadLevelBinding } from '@concordat/storage';
import {
  aborted,
  CliError,
  cliMain,
  EXIT,
  messageOf,
  usageError,
  type ExitCode,
  type Lifetime,
  type Progress,
} from '@concordat/tooling';
import { PREFERRED_PORT, useBroker, withoutSecrets, type Broker } from '../broker/broker';
import { ControlServer } from '../control/control';
import { attackFrom, LivePageHandler } from '../control/live-page-handler';
import { removeAddresses, writeAddresses } from '../folder/address-file';
import { openSwarmState, type SwarmState } from '../folder/state-folder';
import { memberEnvironment } from '../folder/swarm-form';
import { GUARDS, LocalGuards, type LocalGuardsOptions } from '../local-guards';
import { LocalSwarm, type LocalMember } from '../local-swarm';
import { addMember } from '../members/add-member';
import { decideFirst, type FirstDecision } from '../members/first-decision';
import { listGuards } from '../members/guard-listing';
import { memberPorts } from '../members/left-over';
import { isHalted, statusesOf, type LocalMemberStatus } from '../members/member-status';
import { MemberWatch } from '../members/member-watch';
import { missingOf, missingText, missingValue, noQuorum, type Missing } from '../members/missing';
import { untilQuorum } from '../members/quorum-wait';
import { replaceMember } from '../members/replace-member';
import { type MemberEnd, type SpawnMember } from '../processes/member-process';
import { portsOrOthers } from '../processes/ports';
import { type Reaper } from '../processes/reaper';
import { StartWait } from '../start/start-wait';
import { reportBrokerEnd, reportDetour, reportHalted, reportPageRequest, reportProcessEnd } from './events';
import { type SupervisorHost, type SupervisorOptions } from './options';
import { realSystem, type SupervisorSystem } from './system';

/** The result of starting a swarm and making its first decision. */
interface Started {
  readonly first: FirstDecision | undefined;
  /** The members that do not take part in decisions. */
  readonly missing: readonly Missing[];
  /** The member that returned the first decision. */
  readonly asked: LocalMember;
}

const HOST = '127.0.0.1';
/** The size limit of the broker's decision stream, from which late subscribers can read. */
const DECISION_STREAM_BYTES = String(256 * 1024 * 1024);

/** Throws a CliError if the storage library does not support this platform, because no member could open its data. */
function checkStorage(): void {
  try {
    loadLevelBinding();
  } catch (thrown) {
    throw new CliError(EXIT.no, 'UNSUPPORTED_PLATFORM', `${messageOf(thrown)}.`, { cause: thrown });
  }
}

/** Runs a local swarm: starts its broker, members and guards, reports what happens to them, and stops them. */
export class Supervisor {
  private reaper: Reaper | undefined;
  private broker: Broker | undefined;
  private swarm: LocalSwarm | undefined;
  private guards: LocalGuards | undefined;
  private control: ControlServer | undefined;
  private page: LivePageHandler | undefined;
  private watch: MemberWatch | undefined;
  private lifetime: Lifetime | undefined;

  constructor(
    private readonly options: SupervisorOptions,
    private readonly host: SupervisorHost,
    private readonly system: SupervisorSystem = realSystem,
  ) {}

  /**
   * Runs the swarm until a signal or a stop request arrives, and returns the exit code of `concordat up`. Rejects with
   * a CliError if the swarm cannot start.
   */
  async run(): Promise<ExitCode> {
    const { folder, swarm, nodes, natsPort } = this.options;
    checkStorage();
    const spawn = this.system.spawnMember();
    const state = openSwarmState({
      folder,
      swarm,
      ...(nodes === undefined ? {} : { nodes }),
      form: this.options,
      env: this.host.env,
    });
    this.control = await ControlServer.listen(folder);
    this.lifetime = this.system.lifetime();
    const signal = AbortSignal.any([this.lifetime.signal, this.control.stopping]);
    try {
      this.publish(state, false);
      this.host.onStarting();
      const httpPorts = await memberPorts(state, this.options.port, HOST);
      if (natsPort !== undefined && httpPorts.includes(natsPort))
        throw usageError(
          `--nats-port ${natsPort} is already the port of a member: choose a different --nats-port or --port.`,
        );
      return await this.keepUp(state, httpPorts, spawn, signal);
    } finally {
      await this.stop();
    }
  }

  private async keepUp(
    state: SwarmState,
    httpPorts: number[],
    spawn: SpawnMember,
    signal: AbortSignal,
  ): Promise<ExitCode> {
    const { output, env } = this.host;
    const progress = output.progress(`starting ${state.members.length} members`);
    let started: Started;
    try {
      this.reaper = this.system.startReaper();
      const { nats } = this.options;
      this.broker =
        nats === undefined
          ? await this.system.startBroker({
              env,
              reaper: this.reaper,
              onEnd: (end) => {
                if (this.control?.stopping.aborted !== true) reportBrokerEnd(output, end);
              },
              output,
              signal,
              port: this.options.natsPort,
              anyPort: httpPorts.includes(PREFERRED_PORT),
              storeDir: resolve(dirname(state.genesisFile), 'nats'),
            })
          : await useBroker(nats, this.host.brokerAccess());
      // Report an exit or restart only if the member was participating. A member that fails during startup, or that is
      // already missing, is reported once as missing, with the reason.
      const shouldReport = (node: string): boolean => this.watch?.takesPart(node) === true;
      const onMemberEnd = (end: MemberEnd): void => {
        if (shouldReport(end.nodeId)) reportProcessEnd(output, 'member_ended', end);
      };
      const onMemberRestart = (node: string, pid: number): void => {
        if (shouldReport(node))
          output.event({ event: 'member_restarted', node_id: node, pid }, `${node} was restarted (pid ${pid})`);
      };
      const { broker, reaper } = this;
      this.swarm = new LocalSwarm({
        state,
        broker,
        reaper,
        httpPorts,
        env: {
          DECISION_STREAM_BYTES,
          ...memberEnvironment(this.options, env),
          ...this.pageSettings(state, httpPorts),
        },
        spawn,
        restarts: this.options.restart,
        onMemberEnd,
        onMemberRestart,
      });
      this.publish(state, false);
      started = await this.start(this.swarm, state, progress, signal);
    } catch (thrown) {
      progress.stop();
      if (signal.aborted || (await this.keepHalted(signal))) return EXIT.no;
      throw thrown;
    }
    if (this.options.guards) {
      await Promise.race([this.listGuards(state, started.asked), aborted(signal)]);
      if (signal.aborted) return EXIT.no;
      this.guards = await this.startGuards(state, httpPorts, {
        broker: this.broker,
        reaper: this.reaper,
        inMemberTable: true,
      });
    }
    this.openControl(state, this.swarm, this.broker, this.reaper);
    this.publish(state, true);
    const { members } = this.swarm;
    const repaired = [...state.repaired, ...this.broker.repaired, ...this.swarm.repairs];
    const ready = {
      state,
      ...started,
      repaired,
      natsUrl: this.broker.url,
      members,
      guards: this.guards?.running ?? [],
    };
    this.host.onReady(ready);
    void this.watch?.run(signal);
    await aborted(signal);
    return EXIT.done;
  }

  /** If a member has halted, keeps the swarm running for `operator snapshot save` until `signal` aborts, and returns true. */
  private async keepHalted(signal: AbortSignal): Promise<boolean> {
    const statuses = this.swarm === undefined ? [] : await statusesOf(this.swarm);
    if (!statuses.some(isHalted)) return false;
    reportHalted(this.host.output, missingOf(statuses, this.options.folder), this.options.folder);
    await aborted(signal);
    return true;
  }

  private async start(swarm: LocalSwarm, state: SwarmState, progress: Progress, signal: AbortSignal): Promise<Started> {
    const total = state.members.length;
    const onReady = (count: number): void => progress.update(`${count} of ${total} members are ready`);
    const { folder } = this.options;
    const wait = new StartWait({ signal, output: this.host.output });
    const poll = async (): Promise<LocalMemberStatus[]> => {
      const polled = await statusesOf(swarm, wait);
      const halted = polled.filter(isHalted);
      const isHopeless =
        halted.length > (halted[0]?.health?.byzantine_threshold ?? 0) &&
        polled.every((status) => status.answers && status.state !== 'ready');
      if (isHopeless) throw noQuorum(missingOf(polled, folder), swarm, folder, wait);
      return polled;
    };
    swarm.begin();
    const statuses = await untilQuorum({ wait, poll, onReady });
    const missing = missingOf(statuses, folder);
    const ready = statuses.filter(({ state: its }) => its === 'ready').map(({ member }) => member);
    if (ready.length === 0) throw noQuorum(missing, swarm, folder, wait);
    progress.update('deciding a test proposal');
    const { first, asked } = await decideFirst(ready, {
      genesis: state.genesis,
      token: this.host.token(),
      folder,
      wait,
      poll,
    });
    this.watch = new MemberWatch({
      swarm,
      missing,
      folder,
      onMissing: (one) => this.host.output.event({ event: 'member_missing', ...missingValue(one) }, missingText(one)),
      onReady: (node) => this.host.output.event({ event: 'member_ready', node_id: node }, `${node} takes part`),
    });
    const who =
      missing.length === 0 ? `${total} members are healthy` : `${total - missing.length} of ${total} members take part`;
    if (first === undefined) progress.stop();
    else progress.succeed(`${who}, and the certificate of a test proposal is valid`);
    return { first, missing, asked };
  }

  /** Writes the address file, from which other commands find the swarm's services. */
  private publish({ genesis }: SwarmState, ready: boolean): void {
    if (this.control?.stopping.aborted === true) return;
    writeAddresses(this.options.folder, {
      swarm: genesis.swarm,
      swarm_id: swarmId(nativeHash, genesis),
      pid: process.pid,
      ready,
      nats_url: this.broker === undefined ? null : withoutSecrets(this.broker.url),
      nodes: this.swarm?.members.map(({ nodeId, url }) => ({ node_id: nodeId, url })) ?? [],
      guards: this.guards?.running.map(({ name, url }) => ({ name, url })) ?? [],
    });
  }

  /**
   * Returns the settings for the live page: the URLs of all members that serve it, and the control socket that its
   * buttons use.
   */
  private pageSettings({ genesis }: SwarmState, httpPorts: readonly number[]): NodeJS.ProcessEnv {
    return {
      PAGE_URLS: httpPorts.map((port) => `http://${HOST}:${port}`).join(),
      LOCAL_CONTROL: genesis.local === true ? this.control?.path : '',
    };
  }

  private openControl(state: SwarmState, swarm: LocalSwarm, { url }: Broker, reaper: Reaper): void {
    const page = new LivePageHandler({
      swarm,
      reaper,
      attacks: this.host.attacks,
      startAttack: attackFrom(cliMain, this.options.folder, this.host.env),
      onOrder: (order) => reportPageRequest(this.host.output, order),
    });
    this.page = page;
    this.control?.open({
      page,
      natsUrl: url,
      get nodeIds() {
        return swarm.members.map(({ nodeId }) => nodeId);
      },
      detour: (node, natsUrl) => {
        reportDetour(this.host.output, node, natsUrl);
        return swarm.detour(node, natsUrl);
      },
      replace: (node) => replaceMember(node, { swarm, state, token: this.host.token() }),
      add: async (node) => {
        const added = await addMember(node, { swarm, state, token: this.host.token() });
        this.publish(state, true);
        const { node_id: name, url } = added;
        this.host.output.event({ event: 'member_added', ...added }, `${name} joined, and listens on ${url}`);
        return added;
      },
    });
  }

  private listGuards(state: SwarmState, { url }: LocalMember): Promise<void> {
    return listGuards({ state, url, token: this.host.token() }, (name, reason) =>
      this.host.output.event(
        { event: 'guard_unlisted', name, reason },
        `the ${name} cannot be added to the member table: ${reason}`,
      ),
    );
  }

  /** Starts the guards. A guard that fails is reported, but does not stop the swarm. */
  private async startGuards(
    state: SwarmState,
    memberPorts: readonly number[],
    parts: Pick<LocalGuardsOptions, 'broker' | 'reaper' | 'inMemberTable'>,
  ): Promise<LocalGuards> {
    const { output, env } = this.host;
    return new LocalGuards({
      state,
      ...parts,
      httpPorts: await portsOrOthers(this.options.guardsPort, GUARDS.length, HOST),
      env: { ...env, ...this.pageSettings(state, memberPorts) },
      spawn: this.system.spawnGuard,
      restarts: this.options.restart,
      onEnd: (end) => reportProcessEnd(output, 'guard_ended', end),
      onRestart: (name, pid) =>
        output.event({ event: 'guard_restarted', name, pid }, `the ${name} was restarted (pid ${pid})`),
      onFailed: (name, reason) =>
        output.event({ event: 'guard_failed', name, reason }, `the swarm runs without its ${name}: ${reason}`),
    });
  }

  /**
   * Stops the swarm. The broker stops last, so that the members and guards can still communicate while they shut down.
   */
  private async stop(): Promise<void> {
    const { output } = this.host;
    this.lifetime?.onForceStop(() => {
      this.swarm?.kill();
      this.guards?.kill();
    });
    const progress = this.swarm === undefined ? undefined : output.progress('stopping');
    this.page?.stop();
    this.control?.beginStop();
    await Promise.all([this.swarm?.stop(), this.guards?.stop()]);
    await this.broker?.stop();
    this.reaper?.close();
    this.lifetime?.end();
    progress?.stop();
    try {
      removeAddresses(this.options.folder);
    } finally {
      await this.control?.close();
    }
  }
}
