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
 * How a port says that its work has ended: once, with the error where it failed, and perhaps before the call returns. No port
 * returns a promise: the order of what a host does then follows from the order of its ports' callbacks alone.
 */
export type Done = (error?: Error) => void;

/**
 * Where promises are made durable (Spec §6). Any failure of it stops the host.
 *
 * `append` only keeps: nothing of it may reach the disk before `sync`, `syncNow`, `rotate` or `dropBelow` is called, so
 * that the host can make decisions durable before the state that covers them.
 */
export interface VoteLogPort {
  /** Returns the bytes that the entry takes. */
  append(entry: VoteLogEntry): number;
  /** Makes everything durable that was appended before the call. Until it is done the host only appends. */
  sync(done: Done): void;
  /** `sync`, blocking. */
  syncNow(): void;
  /** Time to begin a new file. */
  readonly isSegmentFull: boolean;
  /** Makes durable what was appended, then begins a new file with `base`, durable too when it returns. */
  rotate(base: readonly VoteLogEntry[]): void;
  /** Gives up old files of which no record belongs to a sequence above `sequence`. */
  dropBelow(sequence: Sequence): void;
}

/** The root of the tree that the state after a sequence names. */
export interface StoredRoot {
  readonly sequence: Sequence;
  readonly pages: Digest;
}

/** Where the pages of the shared state are kept (Spec §14.6). Any failure of it stops the host. */
export interface PagesPort {
  /** At the start: the versions with those roots, ascending by sequence. They count as kept. */
  load(roots: readonly StoredRoot[], done: (versions: readonly Version[] | Error) => void): void;
  /** Keeps the version of a state for the next flush. False when there is nothing to flush for it. */
  keep(sequence: Sequence, version: Version): boolean;
  /** Makes everything durable that was kept before the call. The host never has two under way. */
  flush(done: Done): void;
  /** No start needs the versions before that sequence any more, but for the newest. */
  dropBelow(sequence: Sequence): void;
}

/** A decided sequence as the store gives it back. */
export type StoredDecision = Pick<CommittedBlock, 'sequence' | 'batch' | 'certificate'>;

/** Where decisions are kept. Any failure of it stops the host. */
export interface DecisionsPort {
  /** From this sequence on all decisions are here. */
  readonly oldestSequence: number;
  /** Of the last decision, or the end of a gap behind it; 0 for none. */
  readonly lastSequence: number;
  /** The store is behind with what was appended: the host flushes, and takes no further event meanwhile. */
  readonly isLagging: boolean;
  /** Keeps the next decision. `durationsMs`: for each envelope the milliseconds from its arrival here to its decision, or DURATION_UNKNOWN. */
  append(block: CommittedBlock, durationsMs: readonly number[]): void;
  /**
   * Notes that decisions from..through, which come next, are not here: the member took over the state after them. While
   * nothing is appended behind it the next decision may be `from` all the same.
   */
  appendGap(from: Sequence, through: Sequence): void;
  /** Gives up all that stands behind the gap in which `from` lies, so that `from` may be appended next. */
  reopenGap(from: Sequence, done: Done): void;
  /** Makes everything durable that was appended before the call. The host never has two under way. */
  flush(done: Done): void;
  /**
   * Decisions from `from` on, ascending without gaps, at most through `through`, and no more than about `bytesMax` bytes
   * of batches; at least one when `from` is kept, and none when it is not.
   */
  read(
    from: Sequence,
    through: Sequence,
    bytesMax: number,
    done: (found: readonly StoredDecision[] | Error) => void,
  ): void;
}

/**
 * Carries messages to members, at most once, and says how many bytes each took. What cannot be sent is lost, as on any network:
 * it never throws for that.
 */
export interface NetworkPort {
  broadcast(message: Signed): number;
  send(to: NodeId, message: Signed): number;
  /** Done when what was sent before has left this process; with an error when that cannot be known. */
  flush(done: Done): void;
}

/** Time, and the event loop. */
export interface ClockPort {
  /** Milliseconds since 1970, by a clock that people set: for time stamps, never for how long something takes. */
  now(): Millis;
  /** Milliseconds from a point that nobody knows, never backwards; a fraction is welcome. */
  monotonicMs(): number;
  /** Calls back once, after the delay. The result cancels it. */
  setTimer(callback: () => void, delayMs: number): () => void;
  /** Calls back after whatever input is ready now was taken in. */
  nextTurn(callback: () => void): void;
}

/** How long a timer really runs that the replica starts with `delayMs`: as long at least, or leaders would be given up too early. */
export type Patience = (timer: TimerId, delayMs: number) => number;

/** A message as the network brings it, not yet opened: its bytes, or what stands for so many of them. */
export interface Sized {
  readonly length: number;
}

/** What an epoch's replica starts from: the disk's contents, or what the replica of the epoch before left. */
export type EpochStart = Required<Pick<ReplicaOptions, 'epochs' | 'committee' | 'recovered' | 'waiting'>>;

/** One epoch's replica, verifier and signer. */
export interface EpochRuntime<Packet = Uint8Array> {
  readonly committee: Committee;
  /** OBSERVER while the epoch's table does not name this node with its key. */
  readonly self: MemberIndex;
  readonly replica: Replica;
  /** What a packet claims to be; checks no signature. */
  headerOf(packet: Packet): Statement | Rejection;
  /** Checks a packet in full. */
  open(packet: Packet): Verified | Rejection;
  /** Signs a draft in this member's name. */
  seal(draft: Draft): Signed;
}

/** Of an epoch's runtime, what those need that only read these things of its replica. */
export interface EpochRuntimeView<Read extends keyof Replica> extends Pick<EpochRuntime, 'committee' | 'self'> {
  readonly replica: Pick<Replica, Read>;
}

/** Which lane of the inbox: what members say to each other, or requests on their way into the pool. */
export type Lane = 'consensus' | 'client';

/** Votes that are about one sequence. */
export type SlotVoteKind = 'prePrepare' | 'prepare' | 'commit' | 'vote';

/** Who watches the host. All are called in order and must not throw: an error in one stops the host. */
export interface HostObserver {
  /** The replica took an event; the host performs these effects next. Must not call the host. */
  stepped?(event: ReplicaEvent, effects: readonly Effect[]): void;
  /** A sequence was decided and executed; as `DecisionsPort.append`. */
  committed?(block: CommittedBlock, durationsMs: readonly number[]): void;
  viewEntered?(view: View, leader: MemberIndex): void;
  viewLeft?(view: View, reason: LeavingReason): void;
  accused?(evidence: Evidence): void;
  /** A message came to nothing. `sender` is a claim where the signature was not reached; undefined where there was none. */
  rejected?(rejection: Rejection, sender: MemberIndex | undefined): void;
  /** A message found its sender's share of a lane full, and was dropped. */
  overflowed?(lane: Lane, sender: MemberIndex): void;
  /** The next epoch's runtime has taken over, and starts now. `dropped`: envelopes that waited, and that its pool did not take. */
  epochBegan?(dropped: readonly Envelope[]): void;
  /** The member took over a state: decisions from..sequence never come. As the replica's effect. */
  installed?(gap: Omit<Extract<Effect, { kind: 'installed' }>, 'kind'>): void;
  /** The checkpoint at `sequence` is stable, and executed here. */
  stable?(sequence: Sequence): void;
  /** A message arrived whose header is sound. */
  received?(kind: MessageKind, bytes: number): void;
  /** A vote of this member for what stands at `sequence` is durable and has left. */
  voted?(kind: SlotVoteKind, sequence: Sequence): void;
  /** To one member or to all: one call. */
  sent?(kind: MessageKind, bytes: number): void;
  /** A group commit ended. */
  synced?(durationMs: number, records: number): void;
  /** The log began a new file, and the host stood still for so long. */
  rotated?(durationMs: number): void;
  /** The host stopped for ever. The process must end with an error: it may not vote again before it has replayed its log. */
  halted?(reason: HaltReason): void;
}

/** What a host joins together. */
export interface HostOptions<Runtime> {
  /** What the disk held: see `recoverMember`. */
  readonly start: EpochStart;
  /** Builds the runtime of each epoch, the first one too. An error for a later one halts the host. */
  readonly runtimeOf: (start: EpochStart) => Runtime;
  readonly log: VoteLogPort;
  readonly decisions: DecisionsPort;
  /** A host without it halts at the first checkpoint after a change of the shared state. */
  readonly pages?: PagesPort;
  readonly network: NetworkPort;
  readonly clock: ClockPort;
  /** What deadlines of envelopes that are handed in here are compared with. Default: the clock. */
  readonly deadlineClock?: () => Millis;
  /** Default: timers run as long as the replica says. */
  readonly patience?: Patience;
  readonly observer?: HostObserver;
  /** What is not said stands in DEFAULT_HOST_CONFIG. */
  readonly config?: Partial<HostConfig>;
}
