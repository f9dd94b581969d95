import type {
  CommittedBlock,
  Effect,
  LeavingReason,
  Replica,
  ReplicaEvent,
  ReplicaOptions,
  TimerId,
} from '@concordat/consensus';
import type { Evidence } from '@concordat/evidence';
import { type Version } from '@concordat/page-tree';
import type {
  Committee,
  Digest,
  Draft,
  Envelope,
  MemberIndex,
  MessageKind,
  Millis,
  NodeId,
  Rejection,
  Sequence,
  Signed,
  Statement,
  Verified,
  View,
} from '@concordat/protocol';
import type { VoteLogEntry } from '@concordat/records';
import type { HostConfig } from './config';
import type { HaltReason } from './halt';

/**
 * The completion callback of a port (the host's interface to disk or network). The callback is called once, with an
 * error on failure, and possibly before the port's method returns. Ports use callbacks instead of promises, so that the
 * host's behavior depends only on the order of the callbacks.
 */
export type Done = (error?: Error) => void;

/**
 * The vote log: the write-ahead log in which votes are made durable (Spec §6.2). Any failure stops the host.
 *
 * `append` only buffers. Nothing may reach the disk before `sync`, `syncNow`, `rotate` or `dropBelow` is called. The
 * host relies on this to flush decisions before it writes the state that results from them.
 */
export interface VoteLogPort {
  /** Buffers an entry and returns its size in bytes. */
  append(entry: VoteLogEntry): number;
  /**
   * Makes all entries appended before the call durable. While the sync is in progress, the host calls no method other
   * than `append`.
   */
  sync(done: Done): void;
  /** The blocking version of `sync`. */
  syncNow(): void;
  /** True if the current file is full and a new file should be started. */
  readonly isSegmentFull: boolean;
  /** Syncs the appended entries, then starts a new file with `base`. The new file is durable when the call returns. */
  rotate(base: readonly VoteLogEntry[]): void;
  /** Deletes the old files that contain no record for a sequence above `sequence`. */
  dropBelow(sequence: Sequence): void;
}

/** The root of the page tree for the state at a sequence. */
export interface StoredRoot {
  readonly sequence: Sequence;
  readonly pages: Digest;
}

/** The store for the pages of the shared state (Spec §14.6). Any failure stops the host. */
export interface PagesPort {
  /**
   * Loads the page tree versions with these roots at startup, in ascending order of sequence. The store retains the
   * loaded versions, as if they had been passed to `keep`.
   */
  load(roots: readonly StoredRoot[], done: (versions: readonly Version[] | Error) => void): void;
  /** Buffers a state's tree version for the next flush. Returns false if the version needs no flush. */
  keep(sequence: Sequence, version: Version): boolean;
  /** Makes all versions kept before the call durable. The host never runs two flushes concurrently. */
  flush(done: Done): void;
  /**
   * Releases the page tree versions before this sequence, because no restart needs them. The newest version is always
   * retained.
   */
  dropBelow(sequence: Sequence): void;
}

/** A decided sequence as read from the store. */
export type StoredDecision = Pick<CommittedBlock, 'sequence' | 'batch' | 'certificate'>;

/** The store for decisions. Any failure stops the host. */
export interface DecisionsPort {
  /** The sequence from which the store has all decisions. */
  readonly oldestSequence: number;
  /** The highest sequence in the store, including a gap at the end; 0 if the store is empty. */
  readonly lastSequence: number;
  /** True if too much is buffered. The host then flushes, and processes no events in the meantime. */
  readonly isLagging: boolean;
  /**
   * Buffers the next decision. `durationsMs` contains each envelope's milliseconds from arrival to decision, or
   * DURATION_UNKNOWN.
   */
  append(block: CommittedBlock, durationsMs: readonly number[]): void;
  /**
   * Records a gap: the next decisions, `from` to `through`, were skipped by a state transfer. As long as no decision
   * follows the gap, the caller may still fill the gap by appending decision `from`.
   */
  appendGap(from: Sequence, through: Sequence): void;
  /**
   * Makes `from` the next sequence to append, if it lies in a gap. Discards everything after that gap, and shortens the
   * gap so that it ends before `from`.
   */
  reopenGap(from: Sequence, done: Done): void;
  /** Makes all decisions appended before the call durable. The host never runs two flushes concurrently. */
  flush(done: Done): void;
  /**
   * Reads consecutive decisions, starting at `from` and ending at `through` or earlier. Stops after about `bytesMax`
   * bytes of batches. Returns at least one decision if `from` is stored, and none otherwise.
   */
  read(
    from: Sequence,
    through: Sequence,
    bytesMax: number,
    done: (found: readonly StoredDecision[] | Error) => void,
  ): void;
}

/**
 * Sends messages to members with at-most-once delivery. Each send returns the message's size in bytes. If a message
 * cannot be sent, it is dropped without an error.
 */
export interface NetworkPort {
  broadcast(message: Signed): number;
  send(to: NodeId, message: Signed): number;
  /** Calls back when all earlier messages have left this process, or with an error if that cannot be confirmed. */
  flush(done: Done): void;
}

/** The host's access to clocks, timers and the event loop. */
export interface ClockPort {
  /** Returns the wall-clock time in milliseconds since 1970. Use it for timestamps, never for durations. */
  now(): Millis;
  /** Returns monotonic milliseconds since an arbitrary origin. The value may be fractional. */
  monotonicMs(): number;
  /** Calls back once after the delay. Returns a function that cancels the timer. */
  setTimer(callback: () => void, delayMs: number): () => void;
  /** Calls back in the next event-loop turn, after all input that is ready now has been read. */
  nextTurn(callback: () => void): void;
}

/**
 * Returns the actual duration of a timer that the replica starts with `delayMs`. The result must be at least `delayMs`,
 * or leaders would be replaced too early.
 */
export type TimeoutPolicy = (timer: TimerId, delayMs: number) => number;

/** An undecoded message from the network: its bytes, or in the simulator an object that represents that many bytes. */
export interface Sized {
  readonly length: number;
}

/**
 * The initial data of an epoch's replica, either recovered from disk or handed over by the previous epoch's replica.
 */
export type EpochStart = Required<Pick<ReplicaOptions, 'epochs' | 'committee' | 'recovered' | 'waiting'>>;

/** One epoch's replica, verifier and signer. */
export interface EpochRuntime<Packet = Uint8Array> {
  readonly committee: Committee;
  /** This member's index; OBSERVER if the epoch's member table does not list this node with its key. */
  readonly self: MemberIndex;
  readonly replica: Replica;
  /** Decodes a packet's header without verifying the signature. */
  headerOf(packet: Packet): Statement | Rejection;
  /** Decodes and fully verifies a packet. */
  verify(packet: Packet): Verified | Rejection;
  /** Signs a draft with this member's key. */
  signMessage(draft: Draft): Signed;
}

/** A view of an epoch's runtime that exposes only the replica methods named in `Read`. */
export interface EpochRuntimeView<Read extends keyof Replica> extends Pick<EpochRuntime, 'committee' | 'self'> {
  readonly replica: Pick<Replica, Read>;
}

/** A lane of the inbox: `consensus` for protocol messages, and `client` for requests on their way to the pool. */
export type Lane = 'consensus' | 'client';

/** The kinds of votes that concern a single sequence. */
export type SlotVoteKind = 'prePrepare' | 'prepare' | 'commit' | 'vote';

/**
 * Callbacks that observe the host. They are called in order and must not throw: an exception makes the host fail-stop.
 */
export interface HostObserver {
  /**
   * Called after the replica has handled an event, before the effects are performed. Must not call back into the host.
   */
  stepped?(event: ReplicaEvent, effects: readonly Effect[]): void;
  /** Called when a sequence is decided and executed, with the arguments of `DecisionsPort.append`. */
  committed?(block: CommittedBlock, durationsMs: readonly number[]): void;
  viewEntered?(view: View, leader: MemberIndex): void;
  viewLeft?(view: View, reason: LeavingReason): void;
  accused?(evidence: Evidence): void;
  /**
   * Called when a message is rejected. If the signature was not checked, `sender` is unverified and may be forged.
   * `sender` is undefined if no sender is known.
   */
  rejected?(rejection: Rejection, sender: MemberIndex | undefined): void;
  /** Called when a message is dropped because the inbox queue for its sender is full. */
  overflowed?(lane: Lane, sender: MemberIndex): void;
  /**
   * Called just before the next epoch's replica starts. `dropped` lists the envelopes that were in the old replica's
   * pool and that the new replica's pool did not accept.
   */
  epochBegan?(dropped: readonly Envelope[]): void;
  /** Called after a state transfer. The decisions in the gap will never be reported to `committed`. */
  installed?(gap: Omit<Extract<Effect, { kind: 'installed' }>, 'kind'>): void;
  /** Called when the checkpoint at `sequence` is stable and executed. */
  stable?(sequence: Sequence): void;
  /** Called when a message with a valid header arrives. */
  received?(kind: MessageKind, bytes: number): void;
  /** Called when this member's vote for `sequence` is durable and has been sent. */
  voted?(kind: SlotVoteKind, sequence: Sequence): void;
  /** Called once per send or broadcast. */
  sent?(kind: MessageKind, bytes: number): void;
  /** Called when a group commit completes. */
  synced?(durationMs: number, records: number): void;
  /** Called when the vote log has started a new file, with the time for which the host was paused. */
  rotated?(durationMs: number): void;
  /**
   * Called when the host has fail-stopped. The process must then exit with an error, because the member must restart
   * and replay its vote log before it votes again. After the code `execution` it may stay up, to serve snapshots.
   */
  halted?(reason: HaltReason): void;
}

/** The dependencies of a host. */
export interface HostOptions<Runtime> {
  /** The data recovered from disk. See `recoverMember`. */
  readonly start: EpochStart;
  /** Builds the runtime of each epoch, including the first. If it throws for a later epoch, the host fail-stops. */
  readonly runtimeOf: (start: EpochStart) => Runtime;
  readonly log: VoteLogPort;
  readonly decisions: DecisionsPort;
  /** The page store. Without it, the host fail-stops at the first checkpoint after the shared state has changed. */
  readonly pages?: PagesPort;
  readonly network: NetworkPort;
  readonly clock: ClockPort;
  /** The clock against which the deadlines of submitted envelopes are checked. Defaults to the wall clock. */
  readonly deadlineClock?: () => Millis;
  /** Adjusts the duration of timers. By default, each timer runs as long as the replica requests. */
  readonly timeoutPolicy?: TimeoutPolicy;
  readonly observer?: HostObserver;
  /** Overrides of DEFAULT_HOST_CONFIG. */
  readonly config?: Partial<HostConfig>;
}
