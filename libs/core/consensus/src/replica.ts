import type { Evidence } from '@concordat/evidence';
import { type Version } from '@concordat/page-tree';
import type {
  Authentic,
  Batch,
  BlockProposal,
  BlockReference,
  CheckpointCertificate,
  CommitCertificate,
  Digest,
  DraftOf,
  Envelope,
  Epoch,
  EpochChange,
  EpochTable,
  MemberIndex,
  Millis,
  NewView,
  NodeId,
  PreparedCertificate,
  Rejection,
  Sequence,
  Signed,
  Statement,
  StateShape,
  Verified,
  View,
} from '@concordat/protocol';
import type { ExecutionFailure } from './execution-failure';
import type { ChangeResult } from './membership/membership';
import type { Module } from './modules/module';
import type { BatchResults } from './modules/results';

/** The timers that a replica asks its host to run. Starting a running timer replaces it. */
export type TimerId = 'status' | 'progress' | 'new-view' | 'commit' | 'relay';

/** The time of an event on the host's two clocks. */
export interface Moment {
  /** The time on the monotonic clock, which is used only to measure durations. */
  readonly at: Millis;
  /**
   * The wall-clock time in milliseconds since 1970. It affects votes only through the bounds on a batch's timestamp
   * (Spec §3.7, §6.3).
   */
  readonly clock: Millis;
}

/** An input to the replica's state machine. */
export type ReplicaEvent = Moment &
  (
    | { readonly kind: 'start' }
    /**
     * A message from a member. The host also returns this member's own messages this way, once it has signed and sent
     * them.
     */
    | { readonly kind: 'message'; readonly message: Verified }
    /**
     * A client's envelope from this member's gateway. The same step responds with an `admitted` or `refused` effect.
     */
    | {
        readonly kind: 'submit';
        readonly envelope: Authentic;
        /**
         * The time against which the envelope's deadlines are checked, if it differs from `clock`. It is used for
         * nothing else.
         */
        readonly deadlineClock?: Millis;
      }
    | { readonly kind: 'timer'; readonly timer: TimerId }
    /**
     * The host has pruned old decisions, and can supply all decisions from `oldest` on. Also sent at startup if
     * `oldest` is above 1.
     */
    | { readonly kind: 'retained'; readonly oldest: Sequence }
    /**
     * A request to replace the leader of `view`. It comes from an authorized party, or from this member's own process,
     * for example when a leader shuts down. Ignored if the member is in a different view.
     */
    | { readonly kind: 'giveUp'; readonly view: View }
    /**
     * Makes the member send STATUS and request missing data immediately, for example after a network partition has
     * healed.
     */
    | { readonly kind: 'reconcile' }
    /**
     * The end of an event-loop turn. The member relays and proposes now, so that requests that arrived together are
     * sent together.
     */
    | { readonly kind: 'drained' }
  );

/** The records, other than votes, that the host must write to the vote log. */
export type DurableRecord =
  | { readonly kind: 'batch'; readonly sequence: Sequence; readonly batch: Batch }
  | { readonly kind: 'prepared'; readonly certificate: PreparedCertificate }
  /** The NEW-VIEW of a view that this member entered. The member never votes in an earlier view again. */
  | { readonly kind: 'newView'; readonly message: Signed<NewView> }
  /** A block that this member votes for, with its batch and certificate. */
  | { readonly kind: 'proposal'; readonly message: Signed<BlockProposal> }
  /** The locked block in HotStuff. It is persisted before a vote that depends on it is sent. */
  | { readonly kind: 'lock'; readonly epoch: Epoch; readonly locked: BlockReference }
  /**
   * A reservation of the views up to `through`. In those views, this member may send proposals before they are durable.
   * After a restart, the member must not propose in any of those views.
   */
  | { readonly kind: 'reservation'; readonly epoch: Epoch; readonly through: View }
  /**
   * A record that this member neither votes nor proposes in views up to `through`. Written when the last write to the
   * vote log was found to be incomplete.
   */
  | { readonly kind: 'abstention'; readonly epoch: Epoch; readonly through: View }
  /** The state at a checkpoint. The pages that it refers to are made durable first. */
  | {
      readonly kind: 'state';
      readonly sequence: Sequence;
      readonly state: Uint8Array;
      readonly pages?: Version | undefined;
    }
  | { readonly kind: 'stable'; readonly certificate: CheckpointCertificate }
  /** Evidence against a member. */
  | { readonly kind: 'evidence'; readonly evidence: Evidence }
  /** The proof that an epoch has ended, with the member table of the next epoch. */
  | { readonly kind: 'epoch'; readonly change: EpochChange };

/** A sequence that was decided and executed. */
export interface CommittedBlock {
  readonly sequence: Sequence;
  /** The batch; undefined for the null batch. */
  readonly batch: Batch | undefined;
  readonly certificate: CommitCertificate;
  /** The log time after this sequence. */
  readonly logTime: Millis;
  /** One OUTCOMES code per request, in batch order. */
  readonly outcomes: Uint8Array;
  /** The head of the hash chain over all sequences up to this one. */
  readonly headDigest: Digest;
  /** The results of the batch's system requests, in batch order. */
  readonly changes: readonly RequestedChange[];
  /** The results that modules returned; read them with `resultsOf`. Absent if there are none. */
  readonly results?: BatchResults;
}

/** A state that a quorum has certified and that this member stores. */
export interface StableState {
  readonly certificate: CheckpointCertificate;
  readonly shape: StateShape;
  /** The encoded state, which refers to `pages`. */
  readonly bytes: Uint8Array;
  readonly pages: Version | undefined;
}

/** The result of a system request in a block. */
export interface RequestedChange extends ChangeResult {
  /** The index of the request among all requests of the block. */
  readonly request: number;
}

/**
 * The kinds of messages that their sender must never contradict. They are written to the vote log, and are resent byte
 * for byte (Spec §6.2). All except a HotStuff proposal are durable before they are sent (Spec §4.7).
 */
export type BindingKind =
  'prePrepare' | 'prepare' | 'commit' | 'checkpoint' | 'viewChange' | 'newView' | 'proposal' | 'vote' | 'timeout';

/** The kinds of messages that do not restrict what their sender may sign later, and so need not be persisted. */
type FreeKind =
  'status' | 'fetch' | 'batch' | 'decided' | 'requests' | 'epochChange' | 'snapshot' | 'chunk' | 'syncInfo' | 'stable';

/**
 * The reason why a member leaves a view. The value `asked` means that an authorized party, or the member's own process,
 * requested a new leader (see the `giveUp` event). The value `term` marks a planned change (Spec §3.8).
 */
export type LeavingReason =
  'timeout' | 'joined' | 'contradictory-new-view' | 'torn-log' | 'asked' | 'slow-leader' | 'term';

/** A destination: the index of a member in this epoch, or a node id. */
export type Address = MemberIndex | NodeId;

/**
 * An output of the replica's state machine. The host must perform effects in order. A `persist` or a `vote` delays all
 * later effects until it is durable.
 *
 * The only vote that may be sent before it is durable is a HotStuff proposal, because an earlier reservation covers it
 * (Spec §4.7).
 */
export type Effect =
  | { readonly kind: 'persist'; readonly record: DurableRecord }
  /**
   * Sign the draft and write it to the vote log. Once it is durable (a HotStuff proposal does not wait for that), send
   * it to `to` or broadcast it, and also return it to the replica as a `message` event.
   */
  | { readonly kind: 'vote'; readonly draft: DraftOf<BindingKind>; readonly to?: MemberIndex }
  | { readonly kind: 'broadcast'; readonly draft: DraftOf<FreeKind> }
  | { readonly kind: 'send'; readonly to: Address; readonly draft: DraftOf<FreeKind> }
  /** Send an already signed message unchanged. Its signer may be another member. */
  | { readonly kind: 'forward'; readonly to: Address; readonly message: Signed }
  /**
   * Send the stored decisions in the range `from` to `through`, each as a DECIDED message. An observer's node id is not
   * authenticated, so all observers together share the bandwidth limit of one member.
   */
  | {
      readonly kind: 'supply';
      readonly to: Address;
      readonly from: Sequence;
      readonly through: Sequence;
      readonly isObserver?: boolean;
    }
  | { readonly kind: 'startTimer'; readonly timer: TimerId; readonly delayMs: number }
  | { readonly kind: 'cancelTimer'; readonly timer: TimerId }
  | { readonly kind: 'commit'; readonly block: CommittedBlock }
  | { readonly kind: 'admitted'; readonly envelope: Authentic }
  | { readonly kind: 'refused'; readonly id: Digest; readonly rejection: Rejection }
  | { readonly kind: 'rejected'; readonly sender: MemberIndex; readonly rejection: Rejection }
  | { readonly kind: 'accuse'; readonly evidence: Evidence }
  | { readonly kind: 'viewEntered'; readonly view: View; readonly leader: MemberIndex }
  | {
      readonly kind: 'viewLeft';
      readonly view: View;
      readonly reason: LeavingReason;
    }
  /** The vote log up to `sequence` may be deleted, once a newer log file starts with the records from `base()`. */
  | { readonly kind: 'stable'; readonly sequence: Sequence }
  /**
   * The epoch has ended, and the preceding effects persist everything that the next epoch needs. This replica does
   * nothing more, and the host builds a new replica from `handoverOf`. `change` identifies the new epoch, which may be
   * several epochs ahead after a state transfer.
   */
  | { readonly kind: 'epochEnded'; readonly change: EpochChange }
  /**
   * This member is installing a certified state, so the decisions from `from` to `sequence` will never arrive as
   * `commit` effects. This effect precedes the write of the state, so that the decision store records the gap first.
   */
  | {
      readonly kind: 'installed';
      readonly from: Sequence;
      readonly sequence: Sequence;
      /** The total number of requests decided up to `sequence`. */
      readonly totalDecided: number;
      /**
       * The envelopes from this member's pool that were executed in the skipped sequences. Their outcomes are unknown.
       */
      readonly envelopes: readonly Envelope[];
    }
  /**
   * This member must fail-stop, for example because its state differs from the state that a quorum certified. The host
   * stops the process, unless `failure` is set: the replica then has the state before the failed sequence.
   */
  | { readonly kind: 'halt'; readonly reason: string; readonly failure?: ExecutionFailure };

/** A complete state, as stored in the vote log. */
export interface RecoveredState {
  readonly sequence: Sequence;
  readonly bytes: Uint8Array;
  /** The page tree to which the state refers, if any. */
  readonly pages?: Version | undefined;
}

/** Returns the vote log record that stores a state. */
export const stateRecord = ({ sequence, bytes, pages }: RecoveredState): DurableRecord => ({
  kind: 'state',
  sequence,
  state: bytes,
  pages,
});

/** The data that a restarted member finds in its data directory. Every part may be empty. */
export interface Recovered {
  /** The newest stored state. Its checkpoint need not be stable. */
  readonly state: RecoveredState | undefined;
  /**
   * The older stored states from the stable checkpoint on, in ascending order. They are kept because only a stable
   * state can be transferred to a lagging member.
   */
  readonly olderStates: readonly RecoveredState[];
  readonly stable: CheckpointCertificate | undefined;
  /** The votes that this member signed and made durable, in log order. */
  readonly votes: readonly Signed[];
  readonly batches: readonly { readonly sequence: Sequence; readonly batch: Batch }[];
  readonly prepared: readonly PreparedCertificate[];
  /** The NEW-VIEWs of the views that this member entered, in log order. */
  readonly newViews: readonly Signed<NewView>[];
  /** The blocks that this member voted for, in log order. */
  readonly proposals: readonly Signed<BlockProposal>[];
  /** The locked block in HotStuff; undefined if it is the epoch's root. */
  readonly locked: BlockReference | undefined;
  /** The highest view in which this member may have sent a proposal that is missing from the vote log, if any. */
  readonly reserved: View | undefined;
  /**
   * The highest view in which this member must not vote because an earlier write to the vote log was incomplete, if
   * any.
   */
  readonly abstained: View | undefined;
  readonly evidence: readonly Evidence[];
  /** The decided sequences above the state, in ascending order and without gaps. */
  readonly decided: readonly { readonly batch: Batch | undefined; readonly certificate: CommitCertificate }[];
  /**
   * True if the last write to the vote log was incomplete. This member may then have sent votes that it no longer knows
   * about.
   */
  readonly tornTail: boolean;
}

/** The recovered data of a member that starts for the first time. */
export const NOTHING_RECOVERED: Recovered = {
  state: undefined,
  olderStates: [],
  stable: undefined,
  votes: [],
  batches: [],
  prepared: [],
  newViews: [],
  proposals: [],
  locked: undefined,
  reserved: undefined,
  abstained: undefined,
  evidence: [],
  decided: [],
  tornTail: false,
};

/** An envelope in the pool. */
export interface WaitingEnvelope {
  readonly envelope: Authentic;
  /** The member from which the envelope came. */
  readonly origin: NodeId;
}

/** The phases of a sequence, as shown to users. */
export type Phase =
  'idle' | 'waiting' | 'pre-prepare' | 'prepare' | 'pre-commit' | 'commit' | 'decided' | 'view-change';

/** The progress of an envelope that is not yet executed. */
export interface EnvelopeProgress {
  readonly phase: Phase;
  readonly view: View;
  /** The sequence at which the envelope is proposed; undefined until this member sees a proposal. */
  readonly sequence: Sequence | undefined;
  /** The number of distinct members that have voted in each phase of the current view. */
  readonly votes: { readonly prePrepare: number; readonly prepare: number; readonly commit: number };
  /** The members that have voted in the current phase, in ascending order. Empty until the envelope is proposed. */
  readonly voters: readonly MemberIndex[];
  /**
   * The progress of the next sequence to execute, which the envelope must wait for. Undefined if that sequence is the
   * envelope's own, or has no proposal yet.
   */
  readonly behind: SlotProgress | undefined;
  /** The highest sequence with a known proposal, and at least the last executed sequence. */
  readonly proposed: Sequence;
  /** The highest sequence that may currently be proposed. */
  readonly windowTop: Sequence;
}

/** The progress of one sequence. */
export interface SlotProgress {
  readonly sequence: Sequence;
  /** The current phase. Only HotStuff has `pre-commit`. */
  readonly phase: 'prepare' | 'pre-commit' | 'commit' | 'decided';
  /** The members that have voted in the current phase, in ascending order. */
  readonly voters: readonly MemberIndex[];
}

/** A timer whose expiry starts a view change. */
export interface RunningTimer {
  /**
   * `progress` limits how long the oldest request waits for the leader. `new-view` limits how long the next leader
   * takes to start its view.
   */
  readonly timer: 'progress' | 'new-view';
  readonly startedAt: Millis;
  readonly lengthMs: number;
  /**
   * The envelope for which a `progress` timer runs. Undefined for a `new-view` timer, and while the `progress` timer
   * waits for the leader to finish the epoch.
   */
  readonly envelope: Digest | undefined;
}

/**
 * The contents of a peer's last STATUS. They are unverified claims, so they never affect safety. They are used for
 * diagnostics, to choose which peer to ask for data, and to detect that this member is disconnected or far behind.
 */
export interface PeerState {
  readonly member: MemberIndex;
  readonly receivedAt: Millis;
  /** The quiet interval that the peer announced, if any. */
  readonly quietIntervalMs?: number;
  /** With a quiet interval: the time from which the peer's silence counts, instead of `receivedAt`. */
  readonly silentFrom?: Millis;
  readonly view: View;
  readonly executed: Sequence;
  readonly stable: Sequence;
  /** The oldest sequence from which the peer can supply all decisions. */
  readonly oldest: Sequence;
  readonly headDigest: Digest;
  /** The members from which the peer reports that it receives nothing. */
  readonly unheard: readonly MemberIndex[];
}

/** The progress of a state transfer. */
export interface SnapshotProgress {
  readonly sequence: Sequence;
  /** The number of chunks and pages received and verified. `chunksInAll` is the total known so far. */
  readonly chunks: number;
  readonly chunksInAll: number;
}

/** A sequence above the stable checkpoint for which voting members have signed different states (Spec §3.6). */
export interface StateSplit {
  readonly sequence: Sequence;
  /** The members that signed each state, in ascending order. */
  readonly sides: readonly (readonly MemberIndex[])[];
  /** True if the states are those of CHECKPOINTs, which are final. Otherwise idle members reported them in STATUS. */
  readonly isCheckpoint: boolean;
  /** True if no state can get a quorum, and f Byzantine members cannot be the only cause. */
  readonly isProven: boolean;
}

/** The status that a member reports about itself. */
export interface ReplicaState {
  readonly view: View;
  /** The highest view that this member has requested or entered. During a view change, it is greater than `view`. */
  readonly promisedView: View;
  readonly leader: MemberIndex;
  readonly phase: Phase;
  readonly executed: Sequence;
  readonly stable: Sequence;
  readonly headDigest: Digest;
  readonly logTime: Millis;
  readonly totalDecided: number;
  readonly epoch: Epoch;
  /** The last sequence of the epoch, or 0 if it is not known yet. */
  readonly boundary: Sequence;
  /** The member table of the next epoch with the changes decided so far; undefined if no change is pending. */
  readonly next: EpochTable | undefined;
  /** The highest nonce that a quorum of the members has used for a membership change (Spec §7.3). */
  readonly membersNonce: number;
  /** True if this node is a member of the epoch and is not isolated. */
  readonly votes: boolean;
  /** The number of entries in the client table (Spec §9.5). New clients are rejected once it reaches `clients_max`. */
  readonly clients: number;
  readonly poolEnvelopes: number;
  readonly poolBytes: number;
  /** The monotonic time since which the oldest envelope in the pool has waited. Undefined if the pool is empty. */
  readonly waitingSince: Millis | undefined;
  /** The members against which this member has evidence. */
  readonly proven: readonly MemberIndex[];
  readonly split?: StateSplit | undefined;
  /** The number of slots, blocks and similar entries in memory. */
  readonly slots: number;
  /** The oldest sequence from which this member can supply all decisions. */
  readonly oldest: Sequence;
  /** The progress of the current state transfer, if any. */
  readonly snapshot: SnapshotProgress | undefined;
  /** The last STATUS of each peer, sorted by member index. */
  readonly peers: readonly PeerState[];
  /** The running view change timer; undefined while nothing waits for a leader. */
  readonly timer: RunningTimer | undefined;
  /** The members known to have requested a view above `view`, in ascending order. */
  readonly asking: readonly MemberIndex[];
}

/**
 * A member as a deterministic state machine: the same events produce the same effects, byte for byte. It performs no
 * I/O, reads no clock and uses no randomness.
 */
export interface Replica {
  /**
   * Handles one event and returns the effects that the host must perform. Never blocks, and never throws because of a
   * faulty peer; an InvariantError means a bug in this code.
   */
  step(event: ReplicaEvent): readonly Effect[];
  /**
   * A cheap filter that runs before a message's signature is verified. Returns a rejection if the message cannot be
   * useful.
   */
  admit(statement: Statement): Rejection | undefined;
  /**
   * Checks a peer's message before it is passed to `step`. Returns a description if the message contains a vote by this
   * member that is missing from its vote log. The host must then stop the process before the member equivocates (Spec
   * §6.4).
   */
  unknownVote(message: Verified): string | undefined;
  state(): ReplicaState;
  /** Returns `state().executed`, without the cost of the other fields. */
  executed(): Sequence;
  /**
   * Returns the sequence that this member must have executed before it answers an unordered read that arrives now (Spec
   * §14.11). Returns undefined if the member must not answer such reads: it does not vote, has halted, or knows that
   * its epoch is ending. The barrier covers only state that the null batch leaves unchanged.
   */
  readBarrier(): Sequence | undefined;
  /**
   * Returns the number of client entries that a checkpoint at this log time would remove. Scans the whole client table.
   */
  expiredClients(logTime: Millis): number;
  /**
   * Returns read-only access to a module's state as of the last executed sequence. The view is valid only until the next
   * step. Throws an InvariantError if the replica does not run the module.
   */
  moduleView<ModuleView>(module: Module<ModuleView>): ModuleView;
  /** Returns the newest stable state that this member stores, if any. */
  stableState(): StableState | undefined;
  /** Returns the certificate of the newest stable checkpoint in this epoch, if any. */
  stableCheckpoint(): CheckpointCertificate | undefined;
  /**
   * Returns the envelopes in the pool, oldest first. After the epoch has ended, returns only those that the next
   * epoch's replica can still order.
   */
  waiting(): readonly WaitingEnvelope[];
  /** Returns the envelope with this id, if it is in the pool. */
  waitingEnvelope(id: Digest): Envelope | undefined;
  /** Returns the progress of an envelope, or undefined if the envelope is not in the pool. */
  progressOf(id: Digest): EnvelopeProgress | undefined;
  /** Returns the stored evidence: at most one piece per member and message kind, from the latest epoch. */
  evidence(): readonly Evidence[];
  /**
   * Returns the records with which a new vote log file must start so that older files can be deleted, such as the
   * state, the stable certificate and the promised view.
   */
  base(): { readonly records: readonly DurableRecord[]; readonly votes: readonly Signed[] };
}
