import {
  handoverOf,
  type LogHeadsView,
  pacedFor,
  silenceMaxMs,
  type Recovered,
  type ReplicaState,
} from '@concordat/consensus';
import { type Evidence } from '@concordat/evidence';
import {
  type Authentic,
  type CheckpointCertificate,
  type Committee,
  type Digest,
  type Envelope,
  type Epoch,
  type EpochChange,
  type Epochs,
  type Genesis,
  isRejection,
  type MemberIndex,
  type Millis,
  OBSERVER,
  type Rejection,
  sequence as toSequence,
} from '@concordat/protocol';
import { DecidedTotals, type Gateway, ProposalLookup, Proposals, type SwarmView } from '@concordat/gateway';
import { elapsedMs, ReplicaHost, systemClock } from '@concordat/replica-host';
import { type DecisionRecord } from '@concordat/records';
import { Control } from '../control/control';
import { MemberBallots } from '../ballots/member-ballots';
import { askClock, ClockWatch } from '../clocks/clock-watch';
import { LogTimeOrigin } from '../clocks/log-time-origin';
import { MemberEvents } from '../events/member-events';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type AskValidator, askValidator } from '../requests/ask-validator';
import { createOrder } from '../requests/order-request';
import { askForPart } from '../swarm-key/ask-for-part';
import { SwarmKeys } from '../swarm-key/swarm-keys';
import { FailedViews, TrafficCounts } from '../telemetry/counts';
import { observeHost } from '../telemetry/member-observer';
import { PhaseClock } from '../telemetry/phase-clock';
import { buildGateway, noteEnvelopes } from './build-gateway';
import { readableDecisions, StoredDecisions } from './decisions-port';
import { EpochStopwatch, EpochWaiters } from './epoch-change';
import { handIn } from './hand-in';
import { canHandOn, Regroup } from './hand-on';
import { type MemberOptions, type MemberPort, type ViewCounts } from './member-port';
import { BusNetwork, checkBroker, createRelay, packerOf } from './network-port';
import { type RecoveredMember, recoverReplica } from './recover-replica';
import { sampleMetrics } from './sample-metrics';
import { type Earlier, SwarmWatch } from './swarm-watch';
import { buildTenure, placeOf, type Tenure, type TenureOptions } from './tenure';
import { failStop, KeptReplayGuard, Retention } from './upkeep';

/** A tenure and what makes it act. */
interface Reign {
  readonly tenure: Tenure;
  readonly host: ReplicaHost;
  readonly watch: SwarmWatch;
  readonly failedViews: FailedViews;
}

/** Sequences that a member may be behind at least: between two heartbeats a fast swarm decides more than a small window holds. */
const LAG_MIN = 128;
const WAITERS_MAX = 20_000;
const TOTALS_SEQUENCES_MAX = 4_096;

/** One member with everything around it, through all its epochs: what the API speaks for. */
export class ConsensusMember implements MemberPort {
  readonly nodeId: SwarmIdentity['nodeId'];
  readonly swarmId: SwarmIdentity['swarmId'];
  readonly genesis: Genesis;
  readonly epochs: Epochs;
  readonly decisions: MemberPort['decisions'];
  readonly gateway: Gateway;
  readonly proposals: Proposals;
  readonly lookup: ProposalLookup;
  readonly expectedMs: number;
  readonly swarmKeys: SwarmKeys;
  readonly askValidator: AskValidator;
  readonly ballots: MemberBallots;
  readonly control: Control;
  readonly live: MemberPort['live'];
  readonly relay: MemberPort['relay'];
  readonly traces: MemberPort['traces'] & MemberOptions['traces'];
  willStop = false;
  isLeaving = false;
  private readonly events: MemberEvents;
  private readonly clocks: ClockWatch;
  private readonly network: BusNetwork;
  private readonly totals: DecidedTotals;
  private readonly replays: KeptReplayGuard;
  private readonly epochWaiters = new EpochWaiters();
  private readonly traffic = new TrafficCounts();
  private readonly phases: PhaseClock;
  private readonly storedDecisions: StoredDecisions;
  private current: Reign;
  /** The next epoch is being begun. */
  private succession: Promise<void> | undefined;
  private readonly epochStopwatch: EpochStopwatch;
  private stopped = false;
  private readonly retention: Retention;
  private readonly regroup = new Regroup(this, () => systemClock.monotonicMs());

  private constructor(
    private readonly options: MemberOptions,
    { epochs, committee, recovered }: RecoveredMember,
    last: DecisionRecord | undefined,
    readonly timeOrigin: LogTimeOrigin,
  ) {
    const { identity, settings, folder, bus, metrics, logger } = options;
    const { nodeId, swarmId, genesis } = identity;
    this.nodeId = nodeId;
    this.swarmId = swarmId;
    this.genesis = genesis;
    this.epochs = epochs;
    this.decisions = readableDecisions(folder, options.onHalted);
    this.storedDecisions = new StoredDecisions(folder.decisions);
    this.proposals = new Proposals({ seenMax: 2 * settings.replica.poolEnvelopesMax, waitersMax: WAITERS_MAX });
    const { traffic } = this;
    const pack = packerOf(settings.local, { limits: () => epochs.limits, traffic });
    this.network = new BusNetwork(bus, genesis.swarm, nodeId, () => traffic.unsendable++, pack);
    this.epochStopwatch = new EpochStopwatch(metrics.epochChangeSeconds, () => systemClock.monotonicMs());
    this.traces = options.traces;
    this.phases = new PhaseClock(metrics, () => systemClock.monotonicMs());
    this.retention = new Retention(folder.decisions, settings.local.RETAIN_SEQUENCES, options.onHalted);
    const now = (): Millis => this.now();
    this.clocks = new ClockWatch({
      nodeId,
      committee: () => this.committee,
      self: () => this.self,
      logTime: () => this.state().logTime,
      ask: askClock(bus, genesis.swarm),
      clock: systemClock,
    });
    const monotonicMs = (): number => this.monotonicMs();
    const order = createOrder({ gateway: () => this.gateway, proposals: this.proposals, monotonicMs, logger });
    const parts = { identity, metrics, logger, order, monotonicMs };
    this.swarmKeys = new SwarmKeys({ ...parts, ask: askForPart(bus, genesis.swarm) });
    this.ballots = new MemberBallots({
      ...parts,
      epochs,
      now,
      approvesProposals: settings.local.APPROVE_PROPOSALS,
    });
    this.askValidator = askValidator(bus, genesis.swarm);
    this.control = new Control({ identity, settings, logger, member: this, host: () => this.current.host });
    this.events = new MemberEvents({ identity, committee: () => this.committee, clock: systemClock, bus });
    this.live = this.events.live;
    this.relay = createRelay(this.network, () => this.current);
    this.replays = new KeptReplayGuard(folder.messageNumbers, options.onHalted);
    const tenure = this.tenureOf({ committee, recovered });
    const { executed, totalDecided } = tenure.replica.state();
    this.totals = new DecidedTotals(executed, totalDecided, TOTALS_SEQUENCES_MAX);
    this.current = this.reign(tenure, recovered);
    if (last !== undefined) this.current.failedViews.onDecided(last.certificate.sequence, last.certificate.view);
    this.lookup = new ProposalLookup(this.proposals, this.decisions, (id) => this.tenure.replica.progressOf(id));
    const { lookup, proposals } = this;
    this.gateway = buildGateway({
      identity,
      settings,
      tenure: () => this.tenure,
      proposals,
      lookup,
      now,
      submit: (envelope) => this.submit(envelope),
      admits: (requests) => this.control.clients.take(requests),
      drawNonces: failStop((count: number) => folder.gatewayCounter.next(count), options.onHalted),
    });
    const { sumMs, count } = folder.decisions.statistics.durations;
    this.expectedMs = count === 0 ? settings.replica.phaseTimeoutMs : sumMs / count;
    metrics.bus.follow(bus);
    sampleMetrics(metrics, this, { traffic: this.traffic, phases: this.phases, pool: settings.replica });
  }

  /** Replays the data folder and joins the parts; sends nothing yet. Rejects with a BrokerLimitError, and with what replay refuses. */
  static async open(options: MemberOptions): Promise<ConsensusMember> {
    const { identity, folder, bus } = options;
    const past = await recoverReplica(folder, identity.genesis.table, (committee) => placeOf(committee, identity.keys));
    checkBroker(bus, past.epochs.limits);
    const [last] = await folder.decisions.recent(1);
    return new ConsensusMember(options, past, last, await LogTimeOrigin.find(folder.decisions));
  }

  /** Its place in the epoch that it is in; OBSERVER for none. */
  get self(): MemberIndex {
    return this.tenure.self;
  }

  /** Of the epoch that the member is in. */
  get committee(): Committee {
    return this.tenure.committee;
  }

  /** Listens to the others, and begins to take part. */
  start(): void {
    this.network.listen((bytes, via) => {
      const { host, tenure } = this.current;
      // A stranger must not fill the share of the member that it names.
      host.receive(bytes, tenure.committee.indexOf(via) ?? OBSERVER);
    });
    this.events.listen();
    this.current.host.start();
  }

  /** Takes no more proposals. */
  leave(): void {
    this.isLeaving = true;
    this.live.wake();
    this.handOn();
  }

  /** If it leads and the others can go on it gives itself up, so that they need not find out that it is gone. False when it has nothing to hand on. */
  handOn(): boolean {
    if (!canHandOn(this)) return false;
    this.current.host.giveUp(this.state().view);
    return true;
  }

  /** Ends in good order; see ReplicaHost.stop. Callers that wait are sent home. Never rejects. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.swarmKeys.stop();
    this.ballots.stop();
    await this.succession;
    await this.current.host.stop();
    this.proposals.close();
    this.epochWaiters.close();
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

  state(): ReplicaState {
    return this.tenure.replica.state();
  }

  evidence(): readonly Evidence[] {
    return this.tenure.replica.evidence();
  }

  logHeads(): LogHeadsView {
    return this.tenure.replica.logHeads();
  }

  stableCheckpoint(): CheckpointCertificate | undefined {
    return this.tenure.replica.stableCheckpoint();
  }

  waitingEnvelope(id: Digest): Envelope | undefined {
    return this.tenure.replica.waitingEnvelope(id);
  }

  /** Messages and envelopes that wait for their step. */
  get waiting(): number {
    return this.current.host.waiting;
  }

  swarm(): SwarmView {
    return this.current.watch.view;
  }

  views(): ViewCounts {
    const { total, sinceDecision } = this.current.failedViews;
    if (this.committee.table.engine === 'pbft') return { changes: this.state().view, failedSinceDecision: 0 };
    return { changes: total, failedSinceDecision: sinceDecision };
  }

  epochBegun(epoch: Epoch, untilMs: number): Promise<boolean> {
    return this.committee.epoch >= epoch ? Promise.resolve(true) : this.epochWaiters.wait(epoch, untilMs);
  }

  /** Sends callers home whose time is over, and goes on with keys and ballots. */
  sweep(): void {
    this.swarmKeys.look();
    this.control.look();
    if (this.regroup.isDue()) this.current.host.giveUp(this.state().view);
    this.replays.keep(systemClock.monotonicMs());
    this.tellOfLost();
    this.ballots.look();
    this.clocks.look();
    this.proposals.sweep(this.monotonicMs(), this.now());
    this.epochWaiters.sweep(this.monotonicMs());
  }

  /** A decision that turned out to be damaged is not here any more, nor are all before it: nobody is to wait for them. */
  private tellOfLost(): void {
    const { oldestSequence } = this.options.folder.decisions;
    if (oldestSequence > this.state().oldest) this.current.host.retained(toSequence(oldestSequence));
  }

  decidedUpTo(sequence: number): number | undefined {
    return this.totals.upTo(sequence);
  }

  private get tenure(): Tenure {
    return this.current.tenure;
  }

  private tenureOf(start: Pick<TenureOptions, 'committee' | 'recovered' | 'waiting'>): Tenure {
    const { identity, settings } = this.options;
    return buildTenure({ identity, settings, epochs: this.epochs, replayGuard: this.replays.guard, ...start });
  }

  private submit(envelope: Authentic): Promise<Rejection | undefined> {
    return handIn(envelope, {
      serving: () => ({ host: this.current.host, committee: this.committee }),
      isSucceeding: () => this.succession !== undefined,
      isStopped: () => this.stopped,
      epochBegun: (epoch) => this.epochBegun(epoch, Infinity),
    });
  }

  /** Begins the epoch that a proven change leads to, once the host of the last one has stopped. */
  private succeed(change: EpochChange): void {
    this.succession = this.begin(change).then(
      () => (this.succession = undefined),
      (error: unknown) => {
        const message = error instanceof Error ? error.message : String(error);
        this.options.onHalted({ code: 'replica', message: `epoch ${change.table.epoch} did not begin: ${message}` });
      },
    );
  }

  private async begin({ table }: EpochChange): Promise<void> {
    const { identity, logger } = this.options;
    const { host, tenure } = this.current;
    identity.keys.lookWhileRunning((error) => logger.error({ err: error }, 'the next key cannot be used'));
    await host.stop();
    if (this.stopped || host.state === 'halted') return;
    const committee = this.epochs.of(table.epoch);
    if (committee === undefined) throw new Error('an ended epoch leaves a proof of the next');
    const { recovered, waiting } = handoverOf(tenure.replica);
    const next = this.tenureOf({ committee, recovered, waiting });
    const earlier = { committee: tenure.committee, peers: tenure.replica.state().peers };
    this.current = this.reign(next, recovered, earlier);
    for (const { envelope } of waiting)
      if (next.replica.waitingEnvelope(envelope.id) === undefined) this.gateway.onDropped(envelope);
    const members = table.members.map(({ nodeId }) => nodeId);
    this.current.host.start();
    this.epochWaiters.begun(table.epoch);
    this.events.onEpoch(committee);
    const tookMs = this.epochStopwatch.stop();
    const fields = { epoch: table.epoch, from: table.baseSequence + 1, members, f: table.f, took_ms: tookMs };
    logger.info(fields, 'a new epoch began');
  }

  private reign(tenure: Tenure, recovered: Recovered, earlier?: Earlier): Reign {
    const { identity, settings, folder, bus, metrics, logger, onHalted } = this.options;
    const { committee, self, replica, opener, seal } = tenure;
    const { proposals, totals, traffic, events } = this;
    this.swarmKeys.begin(tenure);
    this.ballots.begin(tenure);
    const failedViews = new FailedViews(committee.table.baseSequence);
    const host = new ReplicaHost({
      replica,
      committee,
      epochs: this.epochs,
      self,
      open(bytes) {
        const message = opener.open(bytes);
        if (isRejection(message)) return message;
        noteEnvelopes(proposals, message);
        events.onHeard(message);
        return message;
      },
      seal: (draft) => events.said(seal(draft)),
      log: folder.voteLog,
      decisions: this.storedDecisions,
      network: this.network,
      clock: systemClock,
      deadlineClock: () => this.now(),
      patience: this.control.patience.stretch,
      observer: observeHost({
        nodeId: this.nodeId,
        swarm: identity.genesis.swarm,
        committee,
        metrics,
        traffic,
        failedViews,
        phases: this.phases,
        traces: this.traces,
        events,
        clocks: this.clocks,
        timeOrigin: this.timeOrigin,
        monotonicMs: () => systemClock.monotonicMs(),
        proposals,
        totals,
        gateway: () => this.gateway,
        bus,
        logger,
        onStable: (sequence) => {
          this.swarmKeys.onStable();
          this.retention.onStable(sequence, (oldest) => this.current.host.retained(oldest));
        },
        onBallots: () => this.ballots.wake(),
        onChangeDecided: () => this.epochStopwatch.start(),
        onEpochEnded: (change) => this.succeed(change),
        onHalted,
      }),
      config: { groupCommit: settings.local.GROUP_COMMIT },
      recovered,
    });
    const watch = new SwarmWatch(
      () => replica.state(),
      () => elapsedMs(systemClock),
      {
        committee,
        self,
        clocksApart: () => this.clocks.apart(),
        silenceMaxMs: silenceMaxMs(pacedFor(committee.table, settings.replica)),
        lagMax: Math.max(LAG_MIN, committee.table.windowSize),
      },
      earlier,
    );
    if (folder.decisions.oldestSequence > 1) host.retained(toSequence(folder.decisions.oldestSequence));
    return { tenure, host, watch, failedViews };
  }
}
