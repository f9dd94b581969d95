import type {
  Batch,
  CommitCertificate,
  DecidedSupply,
  Digest,
  Envelope,
  Fetch,
  MemberIndex,
  Rejection,
  Sequence,
  Signed,
  SlotStatus,
  Statement,
  Status,
  Verified,
  View,
  ViewChangeHeld,
} from '@concordat/protocol';
import type { DurableRecord, EnvelopeProgress, Phase, Recovered, RunningTimer, TimerId } from '../replica';

/** A decided sequence. */
export interface Decided {
  readonly certificate: CommitCertificate;
  /** The batch: 'null' for the null batch, or undefined if the batch has not arrived yet. */
  readonly batch: Batch | 'null' | undefined;
}

/** The decisions that wait for execution. */
export interface Decisions {
  decided(sequence: Sequence): Decided | undefined;
  /** Called when a decided batch has been executed, or a state transfer has skipped to its sequence. */
  onExecuted(sequence: Sequence, envelopes: readonly Envelope[]): void;
  /**
   * Drops the sequences that are executed and stable. A lagging member also drops decisions that it can fetch again
   * later.
   */
  dropNeedless(): void;
}

/** Data that an engine is missing, and the member to ask first. */
export interface MissingData {
  readonly what: 'batches' | 'viewChanges';
  readonly digests: readonly Digest[];
  readonly preferred: MemberIndex;
  /** True if only the preferred member may be asked, because it claimed to have the data. */
  readonly onlyThere?: boolean;
}

/** Counts bytes against the requester's rate limit. Returns false if the bytes must not be sent. */
export type TakeBytes = (bytes: number) => boolean;

/** The engine-specific part of catch-up (Spec §10.1, §10.2). */
export interface EngineCatchUp {
  /**
   * Returns the state of the proposed or decided sequences that are not yet executed, in ascending order and at most
   * SLOTS_IN_STATUS_MAX.
   */
  openSlots(): SlotStatus[];
  viewChangesHeld(): ViewChangeHeld[];
  /** True if work is in progress that a lost message could stall. */
  readonly isBusy: boolean;
  /** Resends the messages that the sender of a STATUS needs in order to reach this member's view. */
  returnViews(message: Verified<Status>): void;
  /** Resends the messages of the current view that a stalled sender is missing. */
  returnVotes(message: Verified<Status>): void;
  /** Responds to the part of a FETCH that requests batches, blocks or VIEW-CHANGEs. */
  answer(message: Verified<Fetch>, takeBytes: TakeBytes): void;
  /** Returns the data that received messages refer to and that this member lacks. */
  lacks(): readonly MissingData[];
}

/** The engine-specific part of a member's status. */
export interface Report {
  readonly phase: Phase;
  /** The number of slots, blocks and similar entries in memory. */
  readonly size: number;
  readonly timer: RunningTimer | undefined;
  /** The members that have requested a later view than this member's current view, in ascending order. */
  readonly asking: readonly MemberIndex[];
}

/** This member's connectivity to the other members. */
export interface Connectivity {
  /**
   * True if the lack of progress may be caused by this member rather than by the leader, because this member is
   * disconnected or far behind.
   */
  readonly isOutOfTouch: boolean;
  /** Returns false if no message has arrived from the member for several heartbeat intervals plus `graceMs`. */
  isReachable(member: MemberIndex, graceMs?: number): boolean;
}

/** The part of an engine that measures a permanent leader by this member's own requests (Spec §3.8). */
export interface LeaderWatch {
  /** Called when this member has sent envelopes that it admitted to the leader, or has admitted them as the leader. */
  onSent(envelopes: readonly Envelope[]): void;
}

/**
 * An algorithm that orders batches: PBFT (Spec §3) or HotStuff (Spec §4). The pool, execution, checkpoints, state
 * transfer, epochs and evidence are shared by both engines.
 */
export interface Engine extends Decisions {
  readonly help: EngineCatchUp;
  readonly leaderPace?: LeaderWatch;
  /**
   * An upper bound on the sequences at which this member has voted for a batch, in any view and also before a restart
   * (Spec §14.11). It need not cover votes for the null batch, or votes up to the stable checkpoint.
   */
  readonly highestVoted: Sequence;
  /**
   * Filters a consensus message before the expensive verification. Returns a rejection if the message cannot be useful.
   */
  admit(statement: Statement): Rejection | undefined;
  /** Handles a consensus message. Returns true if the message may refer to data that must be fetched. */
  onMessage(message: Verified): boolean;
  /** Handles a batch that was fetched by its digest. Returns false if the batch was not needed. */
  onBatch(batch: Batch): boolean;
  /** Handles a DECIDED message from a peer. Its certificate is already verified. */
  onDecided(message: Verified<DecidedSupply>): void;
  /**
   * Returns true if, according to its own records, this member may have cast the vote that the certificate attributes
   * to it.
   */
  recalls(certificate: CommitCertificate): boolean;
  /** Handles the expiry of one of the engine's timers. */
  onTimer(timer: TimerId, touch: Connectivity): void;
  /** Starts a view change, if `view` is this member's current view. */
  giveUp(view: View): void;
  /** Proposes if this member leads. Called at the end of an event-loop turn. */
  propose(): void;
  /** Called after every event, once all available decisions are executed. */
  advance(): void;
  /** Starts or cancels the progress timer, depending on the waiting requests. Called after every event. */
  updateTimer(touch: Connectivity): void;
  /** Stores a message that the host has signed for this member, so that it can be resent. */
  keepOwn(message: Signed): void;
  /** Restores the member's votes and state after a restart. Executes nothing. */
  restore(recovered: Recovered): void;
  /** Casts the votes that a crash prevented. Called once the restored decisions are executed. */
  resume(recovered: Recovered): void;
  /** Resends the messages that peers may have missed. Called once the host is running. */
  start(): void;
  report(): Report;
  /** Returns the progress of an envelope, or undefined if the envelope is not in the pool. */
  progressOf(id: Digest): EnvelopeProgress | undefined;
  /** Returns the engine-specific records and votes with which a new vote log file must start. */
  base(): { readonly records: readonly DurableRecord[]; readonly votes: readonly Signed[] };
}
