import { ApiError, VERSION } from '@concordat/api';
import { type CommittedBlock, type ReplicaState, silenceMaxMs } from '@concordat/consensus';
import {
  buildGateway,
  createOrder,
  EpochConfirmations,
  KeepAlives,
  LiveEvents,
  LogTimeOrigin,
  type MemberPort,
  type MemberState,
  NodeSurvey,
  type OrderRequest,
  processMemory,
  type SwarmIdentity,
  UnorderedReads,
} from '@concordat/consensus-node/parts';
import { DecidedTotals, type Gateway, ProposalLookup, Proposals, type SwarmView, viewSwarm } from '@concordat/gateway';
import { type Committee, Epochs, type Millis } from '@concordat/protocol';
import { nativeHash } from '@concordat/crypto';
import type { HaltReason } from '@concordat/replica-host';
import { encodeStateRequest, type StateOperation } from '@concordat/shared-state';
import { JumpingState, UnslicedLoad } from './adapted-parts';
import type { EventTurns } from './event-turns';
import { createLoneHost, ignore, SETTINGS, withoutPeers } from './lone-host';
import { MemoryDecisions } from './memory-decisions';
import type { SwarmClock } from './swarm-clock';

/** Returns the error for a feature that needs real members. */
export const notSupported = (feature: string): ApiError =>
  new ApiError(400, 'NOT_SUPPORTED', `the test swarm does not support ${feature}: test it with \`concordat up\``);

function refuse(feature: string): never {
  throw notSupported(feature);
}

const NO_DISK: ReturnType<MemberPort['disk']['report']> = {
  usedBytes: 0,
  freeBytes: Infinity,
  reserveBytes: 0,
  isFull: false,
  limits: { sequences: Infinity, bytes: Infinity, ageMs: Infinity },
  bytesPerDay: 0,
  daysLeft: Infinity,
};

/** The only member of a test swarm. It connects a member's production parts as the member's `wiring/` does. */
export class LoneMember implements MemberPort {
  readonly nodeId;
  readonly swarmId;
  readonly genesis;
  readonly decisions = new MemoryDecisions();
  readonly proposals = new Proposals({ seenMax: 2 * SETTINGS.replica.poolEnvelopesMax, waitersMax: Infinity });
  readonly lookup = new ProposalLookup(this.proposals, this.decisions, (id) => this.replica.progressOf(id));
  readonly gateway: Gateway;
  readonly shared: MemberState;
  readonly reads: UnorderedReads;
  readonly keepAlives: KeepAlives;
  readonly confirmations = new EpochConfirmations(this, withoutPeers);
  readonly survey: NodeSurvey = new NodeSurvey(this, withoutPeers);
  readonly timeOrigin = new LogTimeOrigin();
  readonly live = new LiveEvents();
  readonly load = new UnslicedLoad();
  readonly memory = processMemory();
  readonly disk = { isFull: false, report: () => NO_DISK };
  readonly quotas = { room: undefined };
  readonly releases = { of: (): string => VERSION };
  readonly observers = { all: [] };
  readonly control = { admits: () => true, obey: () => refuse('guards') };
  readonly subscriptions = { problem: ignore, isServing: () => true };
  readonly expectedMs = 1;
  readonly willStop = false;
  readonly epochs: Epochs;
  isLeaving = false;
  /** The number of requests that the member has signed itself, such as votes for expiry. */
  ownRequests = 0;
  /** Set if the host has failed, which is a bug. */
  failure: HaltReason | undefined;

  readonly publicKeys: MemberPort['publicKeys'];
  readonly now: () => Millis;
  readonly clock: () => Millis;
  readonly monotonicMs: () => number;
  readonly state = (): ReplicaState => this.replica.state();
  readonly reachesQuorum = () => true;
  readonly health = (): SwarmView['health'] => this.swarm().health;
  readonly problems = () => [];
  readonly views = () => ({ changes: this.state().view, failedSinceDecision: 0 });
  readonly fastPathShare = ignore;
  readonly oldestWait = () => ({ ageMs: 0, limitMs: Infinity });
  readonly drainBacklog = () => Promise.resolve();
  readonly decidedUpTo: MemberPort['decidedUpTo'] = (sequence) => this.totals.upTo(sequence);
  readonly stableCheckpoint = () => this.replica.stableCheckpoint();
  readonly migrationSignatures: MemberPort['migrationSignatures'] = () => [];
  readonly waitingEnvelope: MemberPort['waitingEnvelope'] = (id) => this.replica.waitingEnvelope(id);
  readonly evidence = () => this.replica.evidence();
  readonly logHeads = () => refuse('audit logs');
  readonly snapshotBase = () => refuse('snapshots');
  readonly epochBegun = () => refuse('membership changes');
  readonly relay = () => refuse('relayed votes');
  readonly askValidator = () => refuse('guards');
  readonly askOrchestrator = () => refuse('guards');

  private readonly host: ReturnType<typeof createLoneHost>;
  private readonly totals = new DecidedTotals(0, 0, 1);
  private readonly orderBytes: OrderRequest;
  private nextNonce = 1n;

  constructor(identity: SwarmIdentity, clock: SwarmClock, { next: nextTurn }: EventTurns) {
    const { now } = clock;
    const { proposals, lookup, decisions, load } = this;
    this.nodeId = identity.nodeId;
    this.swarmId = identity.swarmId;
    this.genesis = identity.genesis;
    this.publicKeys = () => identity.keys.publicKeys();
    this.now = now;
    this.clock = now;
    this.monotonicMs = clock.callTimeMs;
    this.epochs = new Epochs(nativeHash, identity.genesis.table);
    this.host = createLoneHost({
      identity,
      epochs: this.epochs,
      decisions,
      clock: { now, nextTurn },
      observer: {
        committed: (block, durationsMs) => this.onCommitted(block, durationsMs),
        halted: (reason) => {
          this.failure = reason;
          void this.stop();
        },
      },
    });
    this.gateway = buildGateway({
      ...{ identity, settings: SETTINGS, proposals, lookup, now },
      host: () => this.host,
      endOfTurn: nextTurn,
      admits: this.control.admits,
      checkDisk: ignore,
      drawNonces: (count) => Promise.resolve((this.nextNonce += BigInt(count)) - BigInt(count)),
    });
    const submit = createOrder({ gateway: this.gateway, proposals, monotonicMs: now, logger: { warn: ignore } });
    const order: OrderRequest = (...request) => {
      this.ownRequests++;
      return submit(...request);
    };
    this.orderBytes = order;
    const peers = { ask: withoutPeers, askForGroup: withoutPeers, isBusy: () => false };
    const common = { committee: () => this.committee, replica: () => this.replica, ...peers };
    this.shared = new JumpingState(clock, {
      ...{ ...common, identity, order, clock: now, monotonicMs: now, timers: clock },
      savedTimes: { restored: [], saveIfDue: ignore, close: () => Promise.resolve() },
      runObserver: { onRun: () => ignore, onFailure: ignore, onResult: ignore },
      onLeaseExpired: ignore,
    });
    const rounds = {
      ...{ ...common, swarmId: this.swarmId, nextTurn, counts: { inc: ignore } },
      self: () => this.self,
      sign: (bytes: Uint8Array) => this.shared.attesters.sign(bytes),
    };
    this.reads = new UnorderedReads({
      ...{ ...rounds, load },
      isRunning: () => this.host.state === 'running',
      view: () => this.shared.view,
      fillSequence: () => this.order({ op: 'tick' }),
    });
    this.keepAlives = new KeepAlives({
      ...rounds,
      barrier: this.reads.signer,
      accept: (keepAlive) => this.shared.acceptKeepAlive(keepAlive, now()),
    });
    this.host.start();
  }

  get committee(): Committee {
    return this.host.runtime.committee;
  }

  get self(): MemberPort['self'] {
    return this.host.runtime.self;
  }

  get ballots(): never {
    return refuse('ballots');
  }

  get swarmKeys(): never {
    return refuse('the swarm key');
  }

  swarm(): SwarmView {
    const { committee, self } = this;
    const limits = { silenceMaxMs: silenceMaxMs(SETTINGS.replica), lagMax: committee.table.windowSize };
    return viewSwarm(this.state(), this.now(), { committee, self, ...limits });
  }

  /** Orders a request that the member signs, and resolves when it is executed. */
  order(request: StateOperation): Promise<void> {
    return this.orderBytes('state', encodeStateRequest(request), 'critical');
  }

  /** Ends all waiting calls, and stops the host. */
  async stop(): Promise<void> {
    this.isLeaving = true;
    this.live.wake();
    this.shared.stop();
    await new Promise<void>((resolve) => this.host.stop(resolve));
    this.proposals.close();
  }

  private get replica(): (typeof this.host.runtime)['replica'] {
    return this.host.runtime.replica;
  }

  private onCommitted(block: CommittedBlock, durationsMs: readonly number[]): void {
    this.timeOrigin.onExecuted(block);
    this.totals.onCommitted(block);
    this.shared.onExecuted(block);
    this.reads.signer.onProgress();
    this.gateway.onCommitted(block);
    this.proposals.onCommitted(block, durationsMs);
    this.live.onExecuted(block);
  }
}
