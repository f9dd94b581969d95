import { type NodeReport, type ReplicaState } from '@concordat/consensus';
import { type Evidence } from '@concordat/evidence';
import type { LogHeadsView } from '@concordat/modules';
import {
  type CheckpointCertificate,
  type Committee,
  type Digest,
  type Envelope,
  type Epoch,
  type Epochs,
  type Genesis,
  type MemberIndex,
  type MessageKind,
  type Millis,
  type NodeId,
  type Rejection,
} from '@concordat/protocol';
import {
  type DecisionsView,
  type Gateway,
  type OldestWait,
  type ProposalLookup,
  type Proposals,
  type SwarmView,
} from '@concordat/gateway';
import { type DecisionRecord } from '@concordat/records';
import { type Problem } from '@concordat/service';
import { type DecisionStatistics, type Gap } from '@concordat/storage';
import { type LogTimeOrigin } from '../clocks/log-time-origin';
import { type Control } from '../control/control';
import { type MemberBallots } from '../ballots/member-ballots';
import { type LiveEvents } from '../events/live-events';
import { type MemberDisk } from '../disk/member-disk';
import { type TicketForecast } from '@concordat/shared-state';
import { type MemoryBounds } from './memory-budget';
import { type AskOrchestrator } from '../requests/ask-orchestrator';
import { type AskValidator } from '../requests/ask-validator';
import { type EpochConfirmations } from '../state/epoch-confirmations';
import { type MemberState } from '../state/member-state';
import { type MemberLoad } from '../load/member-load';
import { type MigrationStatus } from '../migration/migration';
import { type KeepAlives } from '../state/keep-alives';
import { type UnorderedReads } from '../state/unordered-reads';
import { type SwarmKeys } from '../swarm-key/swarm-keys';
import { type ProposalTraces } from '../telemetry/proposal-traces';
import { type ExecutionHalt } from './execution-halt';
import { type SnapshotBase } from './initial-state';
import { type ObserverList } from './observer-list';

/** The forecast for the bytes of a client, a party or the pool. `holder` is null if the limit of the state applies. */
export interface TicketRoom extends TicketForecast {
  readonly holder: string | null;
}

/** The number of failed views in the current epoch. */
export interface ViewCounts {
  /**
   * With PBFT, the number of view changes. With HotStuff, the number of views that ended without a block. Other
   * HotStuff views are not counted, because the view also advances after every successful block.
   */
  readonly changes: number;
  /** With HotStuff, the number of views that have failed since the last decision. Always 0 with PBFT. */
  readonly failedSinceDecision: number;
}

/** A member's subscriptions at the broker. */
export interface SubscriptionState {
  /** Describes the required subscriptions that the broker rejects. Returns undefined if there are none. */
  problem(): string | undefined;
  /**
   * Returns whether the broker has confirmed this member's subscriptions to the shared API subjects, on which any ready
   * member may respond.
   */
  isServing(): boolean;
}

/** The identity of the member and its swarm, and the members of each epoch. */
export interface MembershipPort {
  readonly nodeId: NodeId;
  readonly swarmId: Digest;
  readonly genesis: Genesis;
  /** The epochs that this member knows. */
  readonly epochs: Epochs;
  /** The committee of the current epoch. */
  readonly committee: Committee;
  /** This member's index in the committee, or OBSERVER if it is not listed. */
  readonly self: MemberIndex;
}

/** The member's clocks. */
export interface TimePort {
  /** Returns the time from which deadlines are counted: the later of the local clock and log time (Spec §6.3). */
  now(): Millis;
  /** Returns the machine's uncorrected wall clock, in milliseconds since 1970. Use it for timestamps. */
  clock(): Millis;
  /** Returns the monotonic time. Use it for timeouts. */
  monotonicMs(): number;
}

/** The progress of the member and its swarm, and whether the member participates. */
export interface StatusPort extends MembershipPort, TimePort {
  state(): ReplicaState;
  /** Returns the status of the swarm as this member sees it, accurate to about one heartbeat. */
  swarm(): SwarmView;
  /** See `SwarmWatch.reachesQuorum`. */
  reachesQuorum(): boolean;
  /** See `SwarmWatch.health`. */
  health(): SwarmView['health'];
  /** The state of this member's subscriptions at the broker. */
  readonly subscriptions: SubscriptionState;
  /**
   * Resolves once everything that the broker had queued for this member has arrived. Rejects if the broker does not
   * respond.
   */
  drainBacklog(): Promise<void>;
  /**
   * True after a stop signal. The member reports that it is not ready, but keeps serving requests until load balancers
   * have noticed.
   */
  readonly willStop: boolean;
  /** True while the member is draining: it accepts no new proposals, but answers those in progress. */
  readonly isLeaving: boolean;
  /** Set once the execution of a batch has failed. `isLeaving` is then true as well. */
  readonly halt?: ExecutionHalt | undefined;
  /** Set while the member is in an epoch whose protocol it does not serve. */
  readonly migration?: MigrationStatus | undefined;
}

/** The member's signing keys. */
export interface KeyringPort {
  /** Returns the keys with which this process could vote: its own, and the next one if that is usable. */
  publicKeys(): readonly Uint8Array[];
}

/** The processes of the other nodes. */
export interface SurveyPort {
  readonly survey: {
    /** Returns which of these nodes run now, with which keys and which release. Never rejects. */
    reportsOf(nodes: readonly NodeId[]): Promise<ReadonlyMap<string, NodeReport>>;
  };
}

/** The limits on callers' work. */
export interface LoadPort {
  /** Limits and shares the work that callers cause. */
  readonly load: MemberLoad;
}

/** The shared state, as the member has executed it. */
export interface SharedStatePort extends MembershipPort, TimePort {
  /** This member's access to the shared state: keys, leases, locks and tickets. */
  readonly shared: Pick<
    MemberState,
    'hasStopped' | 'look' | 'view' | 'resultsOf' | 'leftMs' | 'until' | 'stable' | 'attesters'
  >;
}

/** Everything that a handler needs to admit a request, submit it, and wait for its result. */
export interface OrderingPort extends StatusPort, SurveyPort, LoadPort, SharedStatePort {
  readonly gateway: Pick<Gateway, 'propose' | 'submit'>;
  readonly proposals: Pick<Proposals, 'executionOf' | 'onEnded' | 'hasRoomForWaiter' | 'estimatedMs'>;
  /** Resolves with true once the member is in this epoch or a later one, or with false if `untilMs` passes first. */
  epochBegun(epoch: Epoch, untilMs: number): Promise<boolean>;
  /** The estimated time to decide a proposal. It is used only until this process has measured a real decision. */
  readonly expectedMs: number;
  /** Records traces of proposals. Undefined if tracing is disabled. */
  readonly traces?: Pick<ProposalTraces, 'answered'> | undefined;
}

/** The decisions, checkpoints and evidence that the member has, and their events. */
export interface LogPort {
  readonly decisions: DecisionsView & {
    /** The member has pruned all decisions below this sequence. */
    readonly firstSequence: number;
    readonly statistics: DecisionStatistics;
    /** The ranges of decisions that this member lacks. */
    readonly gaps: readonly Gap[];
    /**
     * Reads the decisions in a range, up to the first gap. Returns as many as fit in `bytesMax` in their stored form,
     * and at least one.
     */
    read(from: number, through: number, bytesMax: number): Promise<readonly DecisionRecord[]>;
  };
  readonly lookup: Pick<ProposalLookup, 'find' | 'executionOf' | 'oldestWaiting'>;
  /** The events for watchers of this member. */
  readonly live: LiveEvents;
  /** Returns the heads (size and Merkle root) of the audit logs, as ordered by the members. */
  logHeads(): LogHeadsView;
  /** Returns the latest stable checkpoint in the current epoch, or undefined before the first. */
  stableCheckpoint(): CheckpointCertificate | undefined;
  /** Returns the newest state of this member that a certificate or the genesis proves. */
  snapshotBase(): SnapshotBase | undefined;
  /** Returns the evidence of misbehaviour that this member stores. */
  evidence(): readonly Evidence[];
}

/** The calls that the member serves together with other members, without ordering them. */
export interface PeersPort {
  /** Answers reads without ordering them. */
  readonly reads: UnorderedReads;
  /** Renews leases without ordering the renewals. */
  readonly keepAlives: KeepAlives;
  /** Confirms the current epoch to clients. */
  readonly confirmations: EpochConfirmations;
  /** See `Migration.signatures`. */
  migrationSignatures(protocol: number): readonly Uint8Array[];
  /**
   * Relays another member's signed message if it is valid and of one of these kinds. Otherwise returns the rejection.
   */
  relay(message: Uint8Array, kinds: readonly MessageKind[]): Rejection | undefined;
}

/** The member's work with threshold keys. */
export interface KeysPort {
  /** This member's share of the swarm key. */
  readonly swarmKeys: Pick<SwarmKeys, 'progress' | 'publicShares' | 'partOf' | 'sign' | 'checkpoints'>;
  /** This member's work on ballots. */
  readonly ballots: Pick<MemberBallots, 'log' | 'keyed' | 'hasRoomForVote' | 'verify' | 'count' | 'countOf' | 'ended'>;
}

/** The member's contact with the guards. */
export interface GuardsPort {
  /** Handles the commands of guards and operators. */
  readonly control: Pick<Control, 'obey' | 'admits'>;
  /** Forwards a message, certificate or piece of evidence to a validator. */
  readonly askValidator: AskValidator;
  /** Forwards a request for the security status to an orchestrator. */
  readonly askOrchestrator: AskOrchestrator;
}

/** The details with which the member explains its health, and the delay of a request. */
export interface DiagnosticsPort extends StatusPort, KeyringPort {
  /** Returns the conditions that an operator must correct. */
  readonly problems: () => readonly Problem[];
  readonly disk: Pick<MemberDisk, 'isFull' | 'report'>;
  readonly memory: MemoryBounds;
  readonly quotas: { readonly room: TicketRoom | undefined };
  /** The release of each member. Those of peers are known only while the members' states differ. */
  readonly releases: { of(node: string): string | undefined };
  /** The nodes that have registered as observers. */
  readonly observers: Pick<ObserverList, 'all'>;
  /**
   * A decided proposal whose certificate carries the current log time. Clients use that certificate as proof of the log
   * time.
   */
  readonly timeOrigin: Pick<LogTimeOrigin, 'proposal'>;
  views(): ViewCounts;
  /**
   * Returns the fraction of recent sequences that were decided on the fast path. Undefined until this process has
   * decided a sequence.
   */
  fastPathShare(): number | undefined;
  oldestWait(): OldestWait;
  /** Returns the envelope with this id if it is waiting in the pool. */
  waitingEnvelope(id: Digest): Envelope | undefined;
  /** Returns the number of requests decided up to a sequence, or undefined if the sequence is too old. */
  decidedUpTo(sequence: number): number | undefined;
}

/**
 * All roles of a member. Only code that assembles the handlers takes this type. A handler declares the roles that it
 * uses, such as `MembershipPort & LogPort`.
 */
export interface MemberPort extends OrderingPort, LogPort, PeersPort, KeysPort, GuardsPort, DiagnosticsPort {}
