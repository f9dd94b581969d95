import { type ExecutionFailure, type ReplicaState } from '@concordat/consensus';
import { type Evidence } from '@concordat/evidence';
import { type ClientSweeper, oldestWait, type OldestWait, type SwarmView } from '@concordat/gateway';
import { logHeadsModule, type LogHeadsView } from '@concordat/modules';
import {
  type CheckpointCertificate,
  type Committee,
  type Digest,
  type Envelope,
  type Epoch,
  type MemberIndex,
  type Millis,
} from '@concordat/protocol';
import { Inject, Injectable } from '@nestjs/common';
import { systemClock } from '../clocks/system-clock';
import { type MemberDisk } from '../disk/member-disk';
import { buildDisk } from '../member/build-disk';
import { buildSweeper } from '../member/build-sweeper';
import { executionHalt, type ExecutionHalt, withoutInput } from '../member/execution-halt';
import { canHandOn } from '../member/hand-on';
import { type SnapshotBase } from '../member/initial-state';
import { MEMBER_OPTIONS, type MemberOptions } from '../member/member-options';
import { type MemberPort, type ViewCounts } from '../member/member-port';
import { processMemory } from '../member/memory-budget';
import { createRelay } from '../member/network-port';
import { PeerReleases } from '../member/peer-releases';
import { QuotaWatch } from '../member/quota-watch';
import { sampleMetrics } from '../member/sample-metrics';
import { askHealth, NodeSurvey } from '../member/node-survey';
import { buildMigration } from '../migration/build-migration';
import { type Migration, type MigrationStatus } from '../migration/migration';
import { askOrchestrator } from '../requests/ask-orchestrator';
import { askValidator } from '../requests/ask-validator';
import { askToConfirm, EpochConfirmations } from '../state/epoch-confirmations';
import { BackReferences } from './back-references';
import { GatewayPart } from './gateway-part';
import { KeysPart } from './keys-part';
import { NetworkPart } from './network-part';
import { Recovery } from './recovery';
import { ReplicaPart } from './replica-part';
import { StatePart } from './state-part';
import { TelemetryPart } from './telemetry-part';

/** Starts, drains and stops the parts of one member, and presents them to the API as its MemberPort. */
@Injectable()
export class ConsensusMember implements MemberPort {
  readonly nodeId: MemberPort['nodeId'];
  readonly swarmId: MemberPort['swarmId'];
  readonly genesis: MemberPort['genesis'];
  readonly traces: MemberOptions['traces'];
  readonly subscriptions: MemberOptions['subscriptions'];
  readonly problems: MemberOptions['problems'];
  readonly peerBus: NetworkPart['peerBus'];
  readonly observers: NetworkPart['observers'];
  readonly load: GatewayPart['load'];
  readonly control: GatewayPart['control'];
  readonly proposals: GatewayPart['proposals'];
  readonly decisions: GatewayPart['decisions'];
  readonly lookup: GatewayPart['lookup'];
  readonly gateway: GatewayPart['gateway'];
  readonly expectedMs: GatewayPart['expectedMs'];
  readonly swarmKeys: KeysPart['swarmKeys'];
  readonly ballots: KeysPart['ballots'];
  readonly shared: StatePart['shared'];
  readonly reads: StatePart['reads'];
  readonly keepAlives: StatePart['keepAlives'];
  readonly epochs: MemberPort['epochs'];
  readonly timeOrigin: MemberPort['timeOrigin'];
  readonly live: MemberPort['live'];
  readonly relay: MemberPort['relay'];
  readonly askValidator: MemberPort['askValidator'];
  readonly askOrchestrator: MemberPort['askOrchestrator'];
  readonly memory = processMemory();
  readonly confirmations: EpochConfirmations;
  readonly survey: NodeSurvey;
  readonly disk: MemberDisk;
  readonly quotas: QuotaWatch;
  readonly releases: PeerReleases;
  willStop = false;
  isLeaving = false;
  halt: ExecutionHalt | undefined;
  /** Called once `halt` is set. */
  onHalt: (() => void) | undefined;
  private stopping: Promise<void> | undefined;
  private readonly host: ReplicaPart['host'];
  private readonly clientSweeper: ClientSweeper;
  private readonly migrator: Migration;

  constructor(
    @Inject(MEMBER_OPTIONS) private readonly options: MemberOptions,
    recovery: Recovery,
    back: BackReferences,
    private readonly telemetry: TelemetryPart,
    private readonly network: NetworkPart,
    requests: GatewayPart,
    keys: KeysPart,
    state: StatePart,
    private readonly replica: ReplicaPart,
  ) {
    const { identity, settings, bus, metrics, logger } = options;
    const { swarm } = identity.genesis;
    const { host, totals } = replica;
    this.nodeId = identity.nodeId;
    this.swarmId = identity.swarmId;
    this.genesis = identity.genesis;
    this.traces = options.traces;
    this.subscriptions = options.subscriptions;
    this.problems = options.problems;
    this.peerBus = network.peerBus;
    this.observers = network.observers;
    this.load = requests.load;
    this.control = requests.control;
    this.proposals = requests.proposals;
    this.decisions = requests.decisions;
    this.lookup = requests.lookup;
    this.gateway = requests.gateway;
    this.expectedMs = requests.expectedMs;
    this.swarmKeys = keys.swarmKeys;
    this.ballots = keys.ballots;
    this.shared = state.shared;
    this.reads = state.reads;
    this.keepAlives = state.keepAlives;
    this.epochs = recovery.start.epochs;
    this.timeOrigin = recovery.timeOrigin;
    this.live = network.events.live;
    this.host = host;
    this.relay = createRelay(network.messages, host);
    this.askValidator = askValidator(bus, swarm);
    this.askOrchestrator = askOrchestrator(bus, swarm);

    // These components use the member as a whole.
    this.confirmations = new EpochConfirmations(this, askToConfirm(network.peerBus, swarm));
    this.survey = new NodeSurvey(this, askHealth(bus, swarm));
    this.clientSweeper = buildSweeper(this, requests.order, (time) => host.runtime.replica.expiredClients(time));
    this.disk = buildDisk(this, options, requests.order, () => host.retained());
    this.quotas = new QuotaWatch(this, logger);
    this.releases = new PeerReleases(this, network.peerBus);
    this.migrator = buildMigration(identity, network.peerBus, {
      committee: () => this.committee,
      state: () => this.state(),
      order: requests.order,
      monotonicMs: () => this.monotonicMs(),
      logger,
    });

    back.connect({ host, totals, disk: this.disk, onExecutionFailed: (failure) => this.onExecutionFailed(failure) });
    metrics.bus.follow(bus);
    sampleMetrics(metrics, this, { traffic: telemetry.traffic, phases: telemetry.phases, pool: settings.replica });
  }

  get self(): MemberIndex {
    return this.host.runtime.self;
  }

  get committee(): Committee {
    return this.host.runtime.committee;
  }

  get migration(): MigrationStatus | undefined {
    return this.migrator.status;
  }

  migrationSignatures(protocol: number): readonly Uint8Array[] {
    return this.migrator.signatures(protocol);
  }

  /** Subscribes to the other members' messages and starts participating. */
  start(): void {
    this.shared.view.preloadApps();
    this.network.listen();
    this.host.start();
  }

  /** Stops accepting proposals, in preparation for shutdown. */
  beginDrain(): void {
    this.isLeaving = true;
    this.live.wake();
    this.shared.look();
    this.handOn();
  }

  /**
   * Hands over the leadership before shutdown. If this member is the leader and the other members form a quorum, it
   * starts a view change, so that the others need not wait for a timeout. Returns false if no handover is needed or
   * possible.
   */
  handOn(): boolean {
    if (this.halt !== undefined || !canHandOn(this)) return false;
    this.host.giveUp(this.state().view);
    return true;
  }

  /**
   * Stops the member gracefully; see ReplicaHost.stop. Waiting callers are resolved without a result. Never rejects.
   */
  stop(): Promise<void> {
    return (this.stopping ??= this.stopParts());
  }

  private async stopParts(): Promise<void> {
    this.swarmKeys.stop();
    this.ballots.stop();
    this.shared.stop();
    await new Promise<void>((resolve) => this.host.stop(resolve));
    this.network.events.flush();
    this.observers.save();
    this.proposals.close();
    this.replica.epochWaiters.close();
    await this.disk.stop();
    await this.shared.saveTimes();
  }

  now(): Millis {
    return this.network.clocks.deadlineTime();
  }

  clock(): Millis {
    return systemClock.now();
  }

  monotonicMs(): number {
    return systemClock.monotonicMs();
  }

  drainBacklog(): Promise<void> {
    return this.options.bus.flush();
  }

  state(): ReplicaState {
    return this.host.runtime.replica.state();
  }

  publicKeys(): readonly Uint8Array[] {
    return this.options.identity.keys.publicKeys();
  }

  evidence(): readonly Evidence[] {
    return this.host.runtime.replica.evidence();
  }

  logHeads(): LogHeadsView {
    return this.host.runtime.replica.moduleView(logHeadsModule);
  }

  stableCheckpoint(): CheckpointCertificate | undefined {
    return this.host.runtime.replica.stableCheckpoint();
  }

  snapshotBase(): SnapshotBase | undefined {
    return this.replica.snapshotBase();
  }

  waitingEnvelope(id: Digest): Envelope | undefined {
    return this.host.runtime.replica.waitingEnvelope(id);
  }

  /** The number of messages and envelopes that wait to be processed. */
  get waiting(): number {
    return this.host.waiting;
  }

  get isQuiet(): boolean {
    return this.replica.isQuiet;
  }

  get workReportedMs(): number {
    return this.replica.workReportedMs;
  }

  swarm(): SwarmView {
    return this.replica.watch.view;
  }

  reachesQuorum(): boolean {
    return this.replica.watch.reachesQuorum;
  }

  health(): SwarmView['health'] {
    return this.replica.watch.health;
  }

  fastPathShare(): number | undefined {
    return this.telemetry.fastPath.value;
  }

  oldestWait(): OldestWait {
    const { phaseTimeoutMs } = this.options.settings.replica;
    const roundTripMs = this.network.clocks.roundTrips.toQuorumMs(this.committee);
    const wait = oldestWait(this.state(), this.monotonicMs(), {
      phaseTimeoutMs,
      roundTripMs,
      isBusy: this.load.utilization.isBusy,
    });
    // A halted member never learns what became of the requests in its pool.
    return this.halt === undefined ? wait : { ...wait, ageMs: 0 };
  }

  views(): ViewCounts {
    const { total, sinceDecision } = this.telemetry.failedViews;
    if (this.committee.table.engine === 'pbft') return { changes: this.state().view, failedSinceDecision: 0 };
    return { changes: total, failedSinceDecision: sinceDecision };
  }

  epochBegun(epoch: Epoch, untilMs: number): Promise<boolean> {
    return this.committee.epoch >= epoch ? Promise.resolve(true) : this.replica.epochWaiters.wait(epoch, untilMs);
  }

  /**
   * Runs the periodic work: times out waiting callers, advances key generation and ballots, and runs the other periodic
   * checks.
   */
  sweep(): void {
    if (this.halt !== undefined) return;
    void this.migrator.check();
    this.swarmKeys.look();
    this.control.look();
    this.replica.replays.keep(systemClock.monotonicMs());
    this.ballots.look();
    this.shared.look();
    this.clientSweeper.check();
    this.releases.check();
    this.network.clocks.look();
    this.observers.saveIfDue();
    this.load.utilization.sample();
    void this.disk.check();
    this.proposals.sweep(this.monotonicMs(), this.now());
    this.replica.epochWaiters.look(this.monotonicMs(), () => false);
  }

  decidedUpTo(sequence: number): number | undefined {
    return this.replica.totals.upTo(sequence);
  }

  /** Ends all work, but not the process: a restart would fail in the same way, and operators need a snapshot. */
  private onExecutionFailed(failure: ExecutionFailure): void {
    const { logger, onHalted } = this.options;
    const { sequence, proposalId, cause } = failure;
    this.halt = executionHalt(failure, this.replica.storedDecisions.lastSequence);
    logger.error({ sequence, proposal_id: proposalId, err: withoutInput(cause) }, this.halt.message);
    this.replica.watch.halt();
    this.beginDrain();
    this.onHalt?.();
    void this.stop().then(() =>
      this.replica.storedDecisions.flush((error) => {
        if (error !== undefined) onHalted({ code: 'storage', message: error.message, cause: error });
      }),
    );
  }
}
