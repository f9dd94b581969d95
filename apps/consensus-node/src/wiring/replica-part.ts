import { ExecutionFailure, pacedFor, silenceMaxMs } from '@concordat/consensus';
import { DecidedTotals } from '@concordat/gateway';
import { type Envelope, envelopesIn, type Epoch, type Millis, type Sequence } from '@concordat/protocol';
import { type EpochStart, type HostObserver, ReplicaHost } from '@concordat/replica-host';
import { Inject, Injectable } from '@nestjs/common';
import { systemClock } from '../clocks/system-clock';
import { Waiters } from '../clocks/waiters';
import { createRuntime, type MemberRuntime } from '../member/epoch-runtime';
import { dispatchHostEvents } from '../member/host-events';
import { type SnapshotBase } from '../member/initial-state';
import { MEMBER_OPTIONS, type MemberOptions } from '../member/member-options';
import { StoredDecisions, storedPages, storedVotes } from '../member/storage-ports';
import { type Earlier, SwarmWatch } from '../member/swarm-watch';
import { StoredReplayFilter } from '../member/upkeep';
import { BackReferences } from './back-references';
import { GatewayPart } from './gateway-part';
import { KeysPart } from './keys-part';
import { NetworkPart } from './network-part';
import { Recovery } from './recovery';
import { StatePart } from './state-part';
import { TelemetryPart } from './telemetry-part';

/**
 * The lower bound on how many sequences a member may lag before it counts as behind. The limit is normally the window
 * size, but a fast swarm can decide more sequences than a small window between two heartbeats.
 */
const LAG_MIN = 128;
const TOTALS_SEQUENCES_MAX = 4_096;

/** The host that runs the replica of each epoch, connected to the disk, the network and the other parts. */
@Injectable()
export class ReplicaPart {
  readonly replays: StoredReplayFilter;
  readonly storedDecisions: StoredDecisions;
  readonly host: ReplicaHost<Uint8Array, MemberRuntime>;
  readonly totals: DecidedTotals;
  /**
   * The callers that wait for an epoch to begin. Their number needs no separate limit, because each caller first had to
   * wait for the decision on a membership change.
   */
  readonly epochWaiters = new Waiters<Epoch>();
  /** The status of the swarm in the current epoch. */
  watch: SwarmWatch;
  /** True if this member's last message announced the quiet interval. */
  isQuiet = false;
  /** The monotonic time of the latest heartbeat in which another member reported envelopes waiting to be ordered. */
  workReportedMs = -Infinity;

  constructor(
    @Inject(MEMBER_OPTIONS) private readonly options: MemberOptions,
    private readonly recovery: Recovery,
    private readonly back: BackReferences,
    private readonly telemetry: TelemetryPart,
    private readonly network: NetworkPart,
    private readonly requests: GatewayPart,
    private readonly keys: KeysPart,
    private readonly statePart: StatePart,
  ) {
    const { settings, folder, onHalted } = options;
    this.replays = new StoredReplayFilter(folder.messageNumbers, onHalted);
    this.storedDecisions = new StoredDecisions(folder.decisions);
    this.host = new ReplicaHost({
      start: recovery.start,
      runtimeOf: (start) => this.runtimeOf(start),
      log: storedVotes(folder.voteLog, settings.local.GROUP_COMMIT === 'auto'),
      decisions: this.storedDecisions,
      pages: storedPages(folder.pages),
      network: network.messages,
      clock: systemClock,
      deadlineClock: () => network.clocks.deadlineTime(),
      timeoutPolicy: requests.control.timeoutJitter.stretch,
      observer: this.observer(),
      config: { groupCommit: settings.local.GROUP_COMMIT === 'sync' ? 'sync' : 'async' },
    });
    const { executed, totalDecided } = this.host.runtime.replica.state();
    this.totals = new DecidedTotals(executed, totalDecided, TOTALS_SEQUENCES_MAX);
    this.watch = this.watchSwarm();
  }

  /** Returns the newest state that a certificate or the genesis proves. */
  snapshotBase(): SnapshotBase | undefined {
    return this.host.runtime.replica.stableState() ?? this.recovery.initial;
  }

  /** The host calls this for the first epoch from its constructor, so it must not read `this.host`. */
  private runtimeOf(start: EpochStart): MemberRuntime {
    const { identity, settings, logger } = this.options;
    const { clocks, events } = this.network;
    const { load, proposals } = this.requests;
    const { shared } = this.statePart;
    if (start !== this.recovery.start)
      identity.keys.lookWhileRunning((error) => logger.error({ err: error }, 'the next key cannot be used'));
    const isFromOperator = (envelope: Envelope): boolean => shared.view.isFromOperator(envelope);
    const runtime = createRuntime(start, {
      identity,
      settings,
      replayFilter: this.replays.filter,
      roundTripMs: () => clocks.roundTrips.toQuorumMs(start.committee),
      shortestRoundTripMs: (member) => clocks.roundTrips.shortestMs(start.committee.member(member)?.nodeId),
      idleMs: () => load.spareMs,
      isBusy: () => load.utilization.isBusy,
      expectsPause: () => load.codeLoading.isExpected,
      onReceived: (message) => {
        for (const envelope of envelopesIn(message)) proposals.track(envelope);
        if (message.kind === 'status' && message.waiting.length > 0) this.workReportedMs = systemClock.monotonicMs();
        load.codeLoading.onEnvelopes(envelopesIn(message), systemClock.now(), isFromOperator);
        events.onReceived(message);
      },
      onSent: (message) => {
        this.isQuiet = message.kind === 'status' && message.quietIntervalMs !== undefined;
        load.codeLoading.onEnvelopes(envelopesIn(message), systemClock.now(), isFromOperator);
        events.onSent(message);
      },
    });
    this.keys.swarmKeys.begin(runtime);
    this.keys.ballots.begin(runtime);
    return runtime;
  }

  private observer(): HostObserver {
    const { identity, bus, logger, onHalted } = this.options;
    const { back, network, requests, statePart } = this;
    return dispatchHostEvents({
      nodeId: identity.nodeId,
      swarm: identity.genesis.swarm,
      current: back,
      telemetry: this.telemetry,
      clocks: network.clocks,
      timeOrigin: this.recovery.timeOrigin,
      ballots: this.keys.ballots,
      shared: statePart.shared,
      observers: network.observers,
      readSigner: statePart.reads.signer,
      gateway: requests.gateway,
      proposals: requests.proposals,
      events: network.events,
      bus,
      logger,
      stable: (sequence) => this.onStable(sequence),
      epochBegan: (dropped) => this.onEpochBegan(dropped),
      halted: (reason) =>
        reason.cause instanceof ExecutionFailure ? back.onExecutionFailed(reason.cause) : onHalted(reason),
    });
  }

  private onStable(sequence: Sequence): void {
    const { recovery } = this;
    this.keys.swarmKeys.onStable();
    if (recovery.initial !== undefined && this.snapshotBase() !== recovery.initial) recovery.initial = undefined;
    this.back.disk.onStable(sequence);
  }

  private onEpochBegan(dropped: readonly Envelope[]): void {
    const { committee } = this.host.runtime;
    this.watch = this.watchSwarm(this.watch.observed);
    for (const envelope of dropped) this.requests.gateway.onDropped(envelope);
    this.epochWaiters.look(systemClock.monotonicMs(), (awaited) => awaited <= committee.epoch);
    this.network.events.onEpoch(committee);
    this.network.observers.onEpochBegan();
    this.telemetry.onEpochBegan();
  }

  private watchSwarm(earlier?: Earlier): SwarmWatch {
    const { committee, self, replica } = this.host.runtime;
    const options = {
      committee,
      self,
      clocksApart: () => this.network.clocks.apart(),
      silenceMaxMs: silenceMaxMs(pacedFor(committee.table, this.options.settings.replica)),
      lagMax: Math.max(LAG_MIN, committee.table.windowSize),
    };
    const nowMs = (): Millis => Math.floor(systemClock.monotonicMs()) as Millis;
    return new SwarmWatch(() => replica.state(), nowMs, options, earlier);
  }
}
