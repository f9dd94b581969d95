import { type LogHeadsView, type ReplicaState } from '@concordat/consensus';
import { type Evidence } from '@concordat/evidence';
import { type Bus } from '@concordat/nats';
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
  type ProposalLookup,
  type Proposals,
  type SwarmView,
} from '@concordat/gateway';
import { type HaltReason } from '@concordat/replica-host';
import { type DecisionRecord } from '@concordat/records';
import { type DataFolder, type DecisionStatistics, type Gap } from '@concordat/storage';
import { type NodeMetrics } from '@concordat/telemetry';
import { type LogTimeOrigin } from '../clocks/log-time-origin';
import { type NodeSettings } from '../config/swarm-settings';
import { type Control } from '../control/control';
import { type MemberBallots } from '../ballots/member-ballots';
import { type LiveEvents } from '../events/live-events';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type AskValidator } from '../requests/ask-validator';
import { type EpochConfirmations } from '../state/epoch-confirmations';
import { type MemberState } from '../state/member-state';
import { type SwarmKeys } from '../swarm-key/swarm-keys';
import { type MemberLogger } from '../telemetry/member-log';
import { type ProposalTraces } from '../telemetry/proposal-traces';

/** Views of the epoch that ended without a block. */
export interface ViewCounts {
  /** With PBFT all that were left; with HotStuff those that brought no block, since views go on with each block too. */
  readonly changes: number;
  /** Of these, with HotStuff, those since the last decision. */
  readonly failedSinceDecision: number;
}

/** A member's subscriptions at the broker. */
export interface SubscriptionState {
  /** Describes the required subscriptions that the broker refuses; undefined if there are none. */
  problem(): string | undefined;
  /** Whether the broker has answered the subscriptions to requests for any ready member. */
  isServing(): boolean;
}

/** What the API needs of the member that it speaks for. */
export interface MemberPort {
  readonly nodeId: NodeId;
  /** Of the epoch that the member is in. */
  readonly committee: Committee;
  /** Its place there; OBSERVER for none. */
  readonly self: MemberIndex;
  /** The epochs that it knows. */
  readonly epochs: Epochs;
  readonly genesis: Genesis;
  readonly swarmId: Digest;
  readonly gateway: Pick<Gateway, 'propose' | 'submit'>;
  readonly proposals: Pick<Proposals, 'executionOf' | 'hasRoomForWaiter' | 'estimatedMs'>;
  readonly lookup: Pick<ProposalLookup, 'find' | 'executionOf' | 'oldestWaiting'>;
  readonly decisions: DecisionsView & {
    readonly statistics: DecisionStatistics;
    /** Decisions that are not here. */
    readonly gaps: readonly Gap[];
    /** Those of a range up to the first that is not here: as many as `bytesMax` holds as they are stored, one at least. */
    read(from: number, through: number, bytesMax: number): Promise<readonly DecisionRecord[]>;
  };
  /** What deadlines are counted from: the later of its clock and log time (Spec §6.3). */
  now(): Millis;
  /** What proves log time to others. */
  readonly timeOrigin: Pick<LogTimeOrigin, 'proposal'>;
  /** Milliseconds since 1970 by its machine's clock, right or wrong: for time stamps. */
  clock(): Millis;
  /** By a clock that never goes back: how long callers wait. */
  monotonicMs(): number;
  state(): ReplicaState;
  /** Proofs of misbehaviour that it has on record. */
  evidence(): readonly Evidence[];
  /** Heads of guards' logs that the members witnessed. */
  logHeads(): LogHeadsView;
  /** The newest stable checkpoint that it knows of in its epoch; undefined before the first. */
  stableCheckpoint(): CheckpointCertificate | undefined;
  /** For whoever watches this member. */
  readonly live: LiveEvents;
  /** Passes on what another member has signed, if it holds and is of one of these kinds; else the reason why not. */
  relay(message: Uint8Array, kinds: readonly MessageKind[]): Rejection | undefined;
  /** The envelope with that id, while it waits here. */
  waitingEnvelope(id: Digest): Envelope | undefined;
  /** The swarm as this member sees it now, give or take a heartbeat. */
  swarm(): SwarmView;
  views(): ViewCounts;
  /** Of the newest sequences; undefined until one is decided in this process. */
  fastPathShare(): number | undefined;
  /** Resolves with true once the member is in that epoch or a later one; with false when `untilMs` passes before. */
  epochBegun(epoch: Epoch, untilMs: number): Promise<boolean>;
  /** Requests decided up to a sequence; undefined when that is too long ago. */
  decidedUpTo(sequence: number): number | undefined;
  /** Its part in the keys that the swarm shares. */
  readonly swarmKeys: Pick<SwarmKeys, 'progress' | 'publicShares' | 'partOf' | 'sign' | 'checkpoints'>;
  /** Whoever judges messages, certificates and proofs beside the members. */
  readonly askValidator: AskValidator;
  /** Its part in ballots. */
  readonly ballots: Pick<MemberBallots, 'log' | 'keyed' | 'hasRoomForVote' | 'judge' | 'count' | 'countOf' | 'ended'>;
  /** Its part in keys, leases and locks. */
  readonly shared: Pick<
    MemberState,
    'hasStopped' | 'look' | 'view' | 'resultsOf' | 'leftMs' | 'until' | 'stable' | 'attesters'
  >;
  /** Confirms its epoch to clients. */
  readonly confirmations: EpochConfirmations;
  /** What others may ask of it. */
  readonly control: Pick<Control, 'obey'>;
  /** None where nobody wants traces. */
  readonly traces?: Pick<ProposalTraces, 'answered'> | undefined;
  /** The state of its subscriptions at the broker. */
  readonly subscriptions: SubscriptionState;
  /** Resolves once everything that the broker had queued for this member has arrived. Rejects if the broker does not answer. */
  drainBacklog(): Promise<void>;
  /** It was told to stop, and goes on for those who do not know yet. */
  readonly willStop: boolean;
  /** It is about to stop: it takes no more proposals, and answers those that it has. */
  readonly isLeaving: boolean;
  /** What to expect of a decision's duration before anything was decided. */
  readonly expectedMs: number;
}

/** What a member is made of. None of it belongs to the member: who made it closes it. */
export interface MemberOptions {
  readonly identity: SwarmIdentity;
  readonly settings: NodeSettings;
  readonly folder: DataFolder;
  readonly bus: Bus;
  readonly subscriptions: SubscriptionState;
  readonly metrics: NodeMetrics;
  readonly logger: MemberLogger;
  /** None where nobody wants traces. */
  readonly traces?: ProposalTraces | undefined;
  /** The member found that it must not go on: the process must end with an error. */
  readonly onHalted: (reason: HaltReason) => void;
}
