import { ExecutionFailure, pacedFor, silenceMaxMs, type ReplicaState } from '@concordat/consensus';
import { type Evidence } from '@concordat/evidence';
import { logHeadsModule, type LogHeadsView } from '@concordat/modules';
import {
  type CheckpointCertificate,
  type Committee,
  type Digest,
  type Envelope,
  type Epoch,
  type Epochs,
  type Genesis,
  type MemberIndex,
  type Millis,
  OBSERVER,
  envelopesIn,
} from '@concordat/protocol';
import {
  type ClientSweeper,
  DecidedTotals,
  type Gateway,
  oldestWait,
  type OldestWait,
  ProposalLookup,
  Proposals,
  type SwarmView,
} from '@concordat/gateway';
import { type EpochStart, type HaltReason, type HostObserver, ReplicaHost } from '@concordat/replica-host';
import { systemClock } from '../clocks/system-clock';
import { type DecisionRecord } from '@concordat/records';
import { encodeStateRequest } from '@concordat/shared-state';
import { LeaseTimesFile } from '@concordat/storage';
import { Waiters } from '../clocks/waiters';
import { Control } from '../control/control';
import { MemberBallots } from '../ballots/member-ballots';
import { askClock, ClockWatch } from '../clocks/clock-watch';
import { LogTimeOrigin } from '../clocks/log-time-origin';
import { type MemberDisk } from '../disk/member-disk';
import { MemberEvents } from '../events/member-events';
import { type SwarmIdentity } from '../identity/read-swarm';
import { MemberLoad } from '../load/member-load';
import { PeerBus } from '../peers/peer-bus';
import { type AskOrchestrator, askOrchestrator } from '../requests/ask-orchestrator';
import { type AskValidator, askValidator } from '../requests/ask-validator';
import { createOrder } from '../requests/order-request';
import { askAttester } from '../state/attesters';
import { askToConfirm, EpochConfirmations } from '../state/epoch-confirmations';
import { askToAcknowledge, KeepAlives } from '../state/keep-alives';
import { MemberState } from '../state/member-state';
import { askReader, UnorderedReads } from '../state/unordered-reads';
import { SavedTimes } from '../state/saved-times';
import { askForPart } from '../swarm-key/ask-for-part';
import { SwarmKeys } from '../swarm-key/swarm-keys';
import { FailedViews, TrafficCounts, EpochStopwatch } from '../telemetry/counts';
import { FastPathShare } from '../telemetry/fast-path-share';
import { observeHost } from '../telemetry/member-observer';
import { PhaseClock } from '../telemetry/phase-clock';
import { buildDisk, checkDiskOf } from './build-disk';
import { buildGateway } from './build-gateway';
import { buildSweeper } from './build-sweeper';
import { createRuntime, type MemberRuntime, memberIndexOf } from './epoch-runtime';
import { executionHalt, type ExecutionHalt, withoutInput } from './execution-halt';
import { canHandOn, Regroup } from './hand-on';
import { type SnapshotBase, withInitialState } from './initial-state';
import { type MemberOptions, type MemberPort, type ViewCounts } from './member-port';
import { BusNetwork, checkBroker, createRelay, packerOf } from './network-port';
import { processMemory } from './memory-budget';
import { ObserverList } from './observer-list';
import { QuotaWatch } from './quota-watch';
import { sampleMetrics } from './sample-metrics';
import { readableDecisions, recoverFolder, StoredDecisions, storedPages, storedVotes } from './storage-ports';
import { type Earlier, SwarmWatch } from './swarm-watch';
import { failStop, StoredReplayFilter } from './upkeep';

/**
 * The lower bound on how many sequences a member may lag before it counts as behind. The limit is normally the window
 * size, but a fast swarm can decide more sequences than a small window between two heartbeats.
 */
const LAG_MIN = 128;
const WAITERS_MAX = 20_000;
const TOTALS_SEQUENCES_MAX = 4_096;

/** Wires together all parts of one member across all epochs, and implements the MemberPort that the API uses. */
export class ConsensusMember implements MemberPort {
  readonly nodeId: SwarmIdentity['nodeId'];
  readonly swarmId: SwarmIdentity['swarmId'];
  readonly genesis: Genesis;
  readonly epochs: Epochs;
  readonly decisions: MemberPort['decisions'];
  readonly disk: MemberDisk;
  readonly memory = processMemory();
  readonly quotas: QuotaWatch;
  readonly gateway: Gateway;
  readonly proposals: Proposals;
  readonly lookup: ProposalLookup;
  readonly expectedMs: number;
  readonly swarmKeys: SwarmKeys;
  readonly askValidator: AskValidator;
  readonly askOrchestrator: AskOrchestrator;
  readonly observers: ObserverList;
  readonly ballots: MemberBallots;
  readonly shared: MemberState;
  readonly load: MemberLoad;
  /** Use this for every request to another member. */
  readonly peerBus: PeerBus;
  readonly reads: UnorderedReads;
  readonly keepAlives: KeepAlives;
  readonly confirmations: EpochConfirmations;
  readonly control: Control;
  readonly live: MemberPort['live'];
  readonly relay: MemberPort['relay'];
  readonly traces: MemberPort['traces'] & MemberOptions['traces'];
  readonly subscriptions: MemberPort['subscriptions'];
  readonly problems: MemberPort['problems'];
  /** True if this member's last message announced the quiet interval. */
  isQuiet = false;
  /** The monotonic time of the latest heartbeat in which another member reported envelopes waiting to be ordered. */
  workReportedMs = -Infinity;
  willStop = false;
  isLeaving = false;
  halt: ExecutionHalt | undefined;
  /** Called once `halt` is set. */
  onHalt: (() => void) | undefined;
  private readonly storedDecisions: StoredDecisions;
  private stopping: Promise<void> | undefined;
  private readonly events: MemberEvents;
  private readonly clocks: ClockWatch;
  private readonly network: BusNetwork;
  private readonly totals: DecidedTotals;
  private readonly replays: StoredReplayFilter;
  /**
   * The callers that wait for an epoch to begin. Their number needs no separate limit, because each caller first had to
   * wait for the decision on a membership change.
   */
  private readonly epochWaiters = new Waiters<Epoch>();
  private readonly traffic = new TrafficCounts();
  private readonly phases: PhaseClock;
  private readonly fastPath = new FastPathShare();
  private readonly host: ReplicaHost<Uint8Array, MemberRuntime>;
  /** `watch` and `failedViews` are recreated for each epoch. */
  private watch: SwarmWatch;
  private failedViews: FailedViews;
  private readonly epochStopwatch: EpochStopwatch;
  private readonly clientSweeper: ClientSweeper;
  private readonly regroup = new Regroup(this, () => systemClock.monotonicMs());

  private constructor(
    private readonly options: MemberOptions,
    start: EpochStart,
    last: DecisionRecord | undefined,
    readonly timeOrigin: LogTimeOrigin,
    savedTimes: SavedTimes,
    private initial: SnapshotBase | undefined,
  ) {
    const { identity, settings, folder, bus, metrics, logger } = options;
    const { nodeId, swarmId, genesis } = identity;
    const { epochs, committee } = start;
    this.nodeId = nodeId;
    this.swarmId = swarmId;
    this.genesis = genesis;
    this.epochs = epochs;
    this.decisions = readableDecisions(folder, genesis.table, options.onHalted);
    this.proposals = new Proposals({ seenMax: 2 * settings.replica.poolEnvelopesMax, waitersMax: WAITERS_MAX });
    const { traffic } = this;
    const pack = packerOf(settings.local, { limits: () => epochs.limits, traffic });
    this.network = new BusNetwork(bus, genesis.swarm, nodeId, () => traffic.unsendable++, pack);
    this.epochStopwatch = new EpochStopwatch(metrics.epochChangeSeconds, () => systemClock.monotonicMs());
    this.load = new MemberLoad(metrics.callsRefused);
    this.peerBus = new PeerBus(bus, { identity, committee: () => this.committee });
    this.traces = options.traces;
    this.subscriptions = options.subscriptions;
    this.problems = options.problems;
    this.phases = new PhaseClock(metrics, () => systemClock.monotonicMs());
    const now = (): Millis => this.now();
    this.clocks = new ClockWatch({
      nodeId,
      committee: () => this.committee,
      self: () => this.self,
      logTime: () => this.state().logTime,
      hasWork: () => this.state().poolEnvelopes > 0,
      ask: askClock(this.peerBus, genesis.swarm),
      clock: systemClock,
    });
    const monotonicMs = (): number => this.monotonicMs();
    const order = createOrder({ gateway: () => this.gateway, proposals: this.proposals, monotonicMs, logger });
    const parts = { identity, metrics, logger, order, monotonicMs };
    this.swarmKeys = new SwarmKeys({ ...parts, ask: askForPart(this.peerBus, genesis.swarm) });
    this.ballots = new MemberBallots({
      ...parts,
      epochs,
      now,
      approvesProposals: settings.local.APPROVE_PROPOSALS,
    });
    this.shared = new MemberState({
      runObserver: {
        onRun: (request, sha256) => {
          this.load.codeLoading.onRun();
          return this.load.code.onRun(request, sha256);
        },
        onFailure: (failure) => logger.error({ err: failure.cause }, failure.message),
        onResult: (result) => metrics.apps.count(result),
      },
      onLeaseExpired: () => metrics.state.leasesExpired.inc(),
      ...parts,
      committee: () => this.committee,
      replica: () => this.host.runtime.replica,
      ask: askAttester(this.peerBus, genesis.swarm),
      clock: () => systemClock.now(),
      savedTimes,
    });
    this.reads = new UnorderedReads({
      swarmId,
      committee: () => this.committee,
      self: () => this.self,
      replica: () => this.host.runtime.replica,
      isRunning: () => this.host.state === 'running',
      view: () => this.shared.view,
      sign: (bytes) => this.shared.attesters.sign(bytes),
      ask: askReader(this.peerBus, genesis.swarm),
      counts: metrics.state.unorderedReads,
      load: this.load,
      fillSequence: async () => this.state().poolEnvelopes === 0 && order('state', encodeStateRequest({ op: 'tick' })),
    });
    this.keepAlives = new KeepAlives({
      swarmId,
      committee: () => this.committee,
      self: () => this.self,
      barrier: this.reads.signer,
      accept: (keepAlive) => this.shared.acceptKeepAlive(keepAlive, now()),
      sign: (bytes) => this.shared.attesters.sign(bytes),
      ask: askToAcknowledge(this.peerBus, genesis.swarm),
      counts: metrics.state.keepAlives,
    });
    this.confirmations = new EpochConfirmations(this, askToConfirm(this.peerBus, genesis.swarm));
    this.clientSweeper = buildSweeper(this, order, (time) => this.host.runtime.replica.expiredClients(time));
    this.askValidator = askValidator(bus, genesis.swarm);
    this.askOrchestrator = askOrchestrator(bus, genesis.swarm);
    const { DATA_DIR: dataDir } = settings.local;
    this.observers = new ObserverList({ dataDir, committee: () => this.committee, monotonicMs, logger });
    this.control = new Control({ identity, settings, logger, member: this, host: () => this.host });
    this.events = new MemberEvents({ identity, committee: () => this.committee, clock: systemClock, bus });
    this.live = this.events.live;
    this.replays = new StoredReplayFilter(folder.messageNumbers, options.onHalted);
    this.storedDecisions = new StoredDecisions(folder.decisions);
    this.host = new ReplicaHost({
      start,
      runtimeOf: (next) => this.runtimeOf(next, next === start),
      log: storedVotes(folder.voteLog, settings.local.GROUP_COMMIT === 'auto'),
      decisions: this.storedDecisions,
      pages: storedPages(folder.pages),
      network: this.network,
      clock: systemClock,
      deadlineClock: now,
      timeoutPolicy: this.control.timeoutJitter.stretch,
      observer: this.observer(),
      config: { groupCommit: settings.local.GROUP_COMMIT === 'sync' ? 'sync' : 'async' },
    });
    this.disk = buildDisk(this, options, order, () => this.host.retained());
    this.quotas = new QuotaWatch(this, logger);
    this.relay = createRelay(this.network, this.host);
    this.totals = new DecidedTotals(this.state().executed, this.state().totalDecided, TOTALS_SEQUENCES_MAX);
    this.watch = this.watchSwarm();
    this.failedViews = new FailedViews(committee.table.baseSequence);
    if (last !== undefined) this.failedViews.onDecided(last.certificate.sequence, last.certificate.view);
    this.lookup = new ProposalLookup(this.proposals, this.decisions, (id) => this.host.runtime.replica.progressOf(id));
    const { lookup, proposals } = this;
    this.gateway = buildGateway({
      identity,
      settings,
      host: this.host,
      proposals,
      lookup,
      now,
      endOfTurn: (callback) => systemClock.nextTurn(callback),
      admits: (requests, signer) => this.control.admits(requests, signer),
      checkDisk: checkDiskOf(this),
      drawNonces: failStop((count: number) => folder.gatewayCounter.next(count), options.onHalted),
    });
    const { sumMs, count } = folder.decisions.statistics.durations;
    this.expectedMs = count === 0 ? settings.replica.phaseTimeoutMs : sumMs / count;
    metrics.bus.follow(bus);
    sampleMetrics(metrics, this, { traffic: this.traffic, phases: this.phases, pool: settings.replica });
  }

  /**
   * Replays the data directory and creates the member, without sending anything yet. Rejects with a BrokerLimitError,
   * or with the error of a failed replay.
   */
  static async open(options: MemberOptions): Promise<ConsensusMember> {
    const { identity, folder, bus } = options;
    const { genesis, keys } = identity;
    for (const detail of options.settings.warnings) options.logger.warn({ detail }, 'the genesis caps a setting');
    const recovered = await recoverFolder(folder, {
      genesis: genesis.table,
      memberIndexOf: (each) => memberIndexOf(each, keys),
    });
    const { start, initial } = withInitialState(recovered, genesis, options.settings.local);
    checkBroker(bus, start.epochs.limits);
    const [last] = await folder.decisions.recent(1);
    const savedTimes = await SavedTimes.open(new LeaseTimesFile(folder.folder, identity.swarmId), options.logger);
    return new ConsensusMember(options, start, last, await LogTimeOrigin.find(folder.decisions), savedTimes, initial);
  }

  /** This member's index in the current member table, or OBSERVER if it is not listed. */
  get self(): MemberIndex {
    return this.host.runtime.self;
  }

  /** The committee of the current epoch. */
  get committee(): Committee {
    return this.host.runtime.committee;
  }

  /** Subscribes to the other members' messages and starts participating. */
  start(): void {
    this.shared.view.preloadApps();
    // Queue each message under the sender that its NATS subject names, not the sender that the message claims.
    // Otherwise an outsider could impersonate a member and fill that member's share of the inbox.
    this.network.listen((bytes, via) => this.host.receive(bytes, this.committee.indexOf(via) ?? OBSERVER));
    this.events.listen();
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
    this.events.flush();
    this.observers.save();
    this.proposals.close();
    this.epochWaiters.close();
    await this.disk.stop();
    await this.shared.saveTimes();
  }

  now(): Millis {
    return this.clocks.deadlineTime();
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
    return this.host.runtime.replica.stableState() ?? this.initial;
  }

  waitingEnvelope(id: Digest): Envelope | undefined {
    return this.host.runtime.replica.waitingEnvelope(id);
  }

  /** The number of messages and envelopes that wait to be processed. */
  get waiting(): number {
    return this.host.waiting;
  }

  swarm(): SwarmView {
    return this.watch.view;
  }

  reachesQuorum(): boolean {
    return this.watch.reachesQuorum;
  }

  fastPathShare(): number | undefined {
    return this.fastPath.value;
  }

  oldestWait(): OldestWait {
    const { phaseTimeoutMs } = this.options.settings.replica;
    const roundTripMs = this.clocks.roundTrips.toQuorumMs(this.committee);
    const wait = oldestWait(this.state(), this.monotonicMs(), {
      phaseTimeoutMs,
      roundTripMs,
      isBusy: this.load.utilization.isBusy,
    });
    // A halted member never learns what became of the requests in its pool.
    return this.halt === undefined ? wait : { ...wait, ageMs: 0 };
  }

  views(): ViewCounts {
    const { total, sinceDecision } = this.failedViews;
    if (this.committee.table.engine === 'pbft') return { changes: this.state().view, failedSinceDecision: 0 };
    return { changes: total, failedSinceDecision: sinceDecision };
  }

  epochBegun(epoch: Epoch, untilMs: number): Promise<boolean> {
    return this.committee.epoch >= epoch ? Promise.resolve(true) : this.epochWaiters.wait(epoch, untilMs);
  }

  /**
   * Runs the periodic work: times out waiting callers, advances key generation and ballots, and runs the other periodic
   * checks.
   */
  sweep(): void {
    if (this.halt !== undefined) return;
    this.swarmKeys.look();
    this.control.look();
    if (this.regroup.isDue()) this.host.giveUp(this.state().view);
    this.replays.keep(systemClock.monotonicMs());
    this.ballots.look();
    this.shared.look();
    this.clientSweeper.check();
    this.clocks.look();
    this.observers.saveIfDue();
    this.load.utilization.sample();
    void this.disk.check();
    this.proposals.sweep(this.monotonicMs(), this.now());
    this.epochWaiters.look(this.monotonicMs(), () => false);
  }

  decidedUpTo(sequence: number): number | undefined {
    return this.totals.upTo(sequence);
  }

  private runtimeOf(start: EpochStart, isFirst: boolean): MemberRuntime {
    const { identity, settings, logger } = this.options;
    if (!isFirst)
      identity.keys.lookWhileRunning((error) => logger.error({ err: error }, 'the next key cannot be used'));
    const isFromOperator = (envelope: Envelope): boolean => this.shared.view.isFromOperator(envelope);
    const runtime = createRuntime(start, {
      identity,
      settings,
      replayFilter: this.replays.filter,
      roundTripMs: () => this.clocks.roundTrips.toQuorumMs(start.committee),
      shortestRoundTripMs: (member) => this.clocks.roundTrips.shortestMs(start.committee.member(member)?.nodeId),
      idleMs: () => this.load.spareMs,
      isBusy: () => this.load.utilization.isBusy,
      expectsPause: () => this.load.codeLoading.isExpected,
      onReceived: (message) => {
        for (const envelope of envelopesIn(message)) this.proposals.track(envelope);
        if (message.kind === 'status' && message.waiting.length > 0) this.workReportedMs = this.monotonicMs();
        this.load.codeLoading.onEnvelopes(envelopesIn(message), systemClock.now(), isFromOperator);
        this.events.onReceived(message);
      },
      onSent: (message) => {
        this.isQuiet = message.kind === 'status' && message.quietIntervalMs !== undefined;
        this.load.codeLoading.onEnvelopes(envelopesIn(message), systemClock.now(), isFromOperator);
        this.events.onSent(message);
      },
    });
    this.swarmKeys.begin(runtime);
    this.ballots.begin(runtime);
    return runtime;
  }

  private onEpochBegan(dropped: readonly Envelope[]): void {
    const { epoch, baseSequence, members, f } = this.committee.table;
    this.watch = this.watchSwarm(this.watch.observed);
    this.failedViews = new FailedViews(baseSequence);
    for (const envelope of dropped) this.gateway.onDropped(envelope);
    this.epochWaiters.look(this.monotonicMs(), (awaited) => awaited <= epoch);
    this.events.onEpoch(this.committee);
    this.observers.onEpochBegan();
    const fields = { epoch, from: baseSequence + 1, members: members.map(({ nodeId }) => nodeId), f };
    this.options.logger.info({ ...fields, took_ms: this.epochStopwatch.stop() }, 'a new epoch began');
  }

  /** Ends all work, but not the process: a restart would fail in the same way, and operators need a snapshot. */
  private onExecutionFailed(failure: ExecutionFailure): void {
    const { logger, onHalted } = this.options;
    const { sequence, proposalId, cause } = failure;
    this.halt = executionHalt(failure, this.storedDecisions.lastSequence);
    logger.error({ sequence, proposal_id: proposalId, err: withoutInput(cause) }, this.halt.message);
    this.watch.halt();
    this.beginDrain();
    this.onHalt?.();
    void this.stop().then(() =>
      this.storedDecisions.flush((error) => {
        if (error !== undefined) onHalted({ code: 'storage', message: error.message, cause: error });
      }),
    );
  }

  private observer(): HostObserver {
    const { bus, metrics, logger } = this.options;
    const onHalted = (reason: HaltReason): void =>
      reason.cause instanceof ExecutionFailure ? this.onExecutionFailed(reason.cause) : this.options.onHalted(reason);
    const { nodeId, traffic, phases, traces, events, clocks, timeOrigin, proposals } = this;
    return observeHost({
      ...{ nodeId, traffic, phases, traces, events, clocks, timeOrigin, proposals, bus, metrics, logger, onHalted },
      fastPath: this.fastPath,
      shared: this.shared,
      observers: this.observers,
      onProgress: () => this.reads.signer.onProgress(),
      swarm: this.genesis.swarm,
      engine: this.genesis.table.engine,
      committee: () => this.committee,
      failedViews: () => this.failedViews,
      totals: () => this.totals,
      gateway: () => this.gateway,
      monotonicMs: () => systemClock.monotonicMs(),
      onStable: (sequence) => {
        this.swarmKeys.onStable();
        if (this.initial !== undefined && this.snapshotBase() !== this.initial) this.initial = undefined;
        this.disk.onStable(sequence);
      },
      onBallots: () => this.ballots.wake(),
      onChangeDecided: () => this.epochStopwatch.start(),
      onEpochBegan: (dropped) => this.onEpochBegan(dropped),
    });
  }

  private watchSwarm(earlier?: Earlier): SwarmWatch {
    const { committee, self, replica } = this.host.runtime;
    const options = {
      committee,
      self,
      clocksApart: () => this.clocks.apart(),
      silenceMaxMs: silenceMaxMs(pacedFor(committee.table, this.options.settings.replica)),
      lagMax: Math.max(LAG_MIN, committee.table.windowSize),
    };
    const nowMs = (): Millis => Math.floor(systemClock.monotonicMs()) as Millis;
    return new SwarmWatch(() => replica.state(), nowMs, options, earlier);
  }
}
