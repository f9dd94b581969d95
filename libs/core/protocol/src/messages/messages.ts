import type { Batch } from '../log/batch';
import type { BlockReference } from '../log/block';
import type {
  CheckpointCertificate,
  CheckpointContent,
  CommitCertificate,
  PreparedCertificate,
} from '../certificates/certificates';
import type { EpochChange } from '../epochs/epoch-change';
import type { Digest, MemberIndex, NodeId, Sequence, View } from '../ids';
import type { MessageKind, Statement } from './kinds';
import type { Envelope } from '../log/envelope';
import type { ViewProof } from '../certificates/linear-certificates';
import type { StateShape } from './state-chunks';

export { CERTIFIED_KINDS, contradict, EVIDENCE_KINDS, MESSAGE_KINDS, type MessageKind, type Statement } from './kinds';

/**
 * PRE-PREPARE: the leader's proposal in PBFT (Spec §3.1). `batch` is undefined for the null batch. It is also undefined
 * if the batch is stored or sent separately.
 */
export interface PrePrepare extends Statement<'prePrepare'> {
  readonly batch: Batch | undefined;
}

/** PREPARE: a backup has accepted the leader's proposal (Spec §3.1). */
export type Prepare = Statement<'prepare'>;

/** The extra field of votes that can be aggregated into a certificate. */
interface Shared {
  /**
   * The sender's BLS signature share, BLS_SIGNATURE_BYTES long. It signs all fields of the statement except the sender.
   * Present if and only if the swarm's certificates are BLS aggregates.
   */
  readonly share?: Uint8Array;
}

/** COMMIT: the sender has a prepared certificate for the proposal (Spec §3.2). */
export interface Commit extends Statement<'commit'>, Shared {}

/** CHECKPOINT: the sender has durably stored this state after `sequence` (Spec §3.6). The view is always 0. */
export interface Checkpoint extends Statement<'checkpoint'>, Shared {
  readonly content: CheckpointContent;
}

/** VIEW-CHANGE: the sender stops voting in all views before `view` (Spec §3.3). The sequence is always 0. */
export interface ViewChange extends Statement<'viewChange'> {
  /** The certificate of the sender's stable checkpoint; undefined before the epoch's first stable checkpoint. */
  readonly stable: CheckpointCertificate | undefined;
  /**
   * The sender's prepared certificates for sequences after the stable checkpoint, sorted by sequence. For each
   * sequence, only the certificate from the highest view is included.
   */
  readonly prepared: readonly PreparedCertificate[];
  /**
   * The sender's last vote at each sequence after the stable checkpoint, sorted by sequence (Spec §3.7). Absent if
   * there are no such votes, or if the epoch has no fast path.
   */
  readonly votes?: readonly LastVote[];
}

/**
 * A member's most recent vote (PRE-PREPARE or PREPARE) at a sequence. The vote is not signed separately; only the
 * VIEW-CHANGE that reports it is signed.
 */
export interface LastVote {
  readonly sequence: Sequence;
  readonly view: View;
  readonly digest: Digest;
}

/** A reference to one VIEW-CHANGE. */
export interface ViewChangeReference {
  readonly sender: MemberIndex;
  /** The digest in the VIEW-CHANGE's signed statement. */
  readonly digest: Digest;
}

/**
 * One proposal with which a new view starts. `signature` is the leader's signature on PRE-PREPARE(view, sequence,
 * digest).
 */
export interface NewViewEntry {
  readonly sequence: Sequence;
  readonly digest: Digest;
  readonly signature: Uint8Array;
}

/**
 * NEW-VIEW: the leader's proof that `view` may start, with the view's initial proposals (Spec §3.4). The sequence is
 * always 0.
 */
export interface NewView extends Statement<'newView'> {
  /** References to a quorum of VIEW-CHANGEs, sorted by sender. */
  readonly viewChanges: readonly ViewChangeReference[];
  /**
   * The proposals for consecutive sequences, starting directly after the stable checkpoint on which the view is based.
   */
  readonly entries: readonly NewViewEntry[];
}

/** The bits with which a STATUS describes the state of one slot. */
export const SLOT_FLAGS = { batch: 1, prepared: 2, decided: 4 } as const;

/** An undecided or unexecuted slot in a STATUS. */
export interface SlotStatus {
  readonly sequence: Sequence;
  /** A combination of SLOT_FLAGS. */
  readonly flags: number;
}

/**
 * STATUS: a heartbeat that reports the sender's progress, so that peers can resend what it lacks (Spec §10.1). `view`
 * is the current view, and `sequence` the last executed sequence. A STATUS is never evidence.
 */
export interface Status extends Statement<'status'> {
  /** A replay counter, higher than in any earlier STATUS or FETCH from the sender (Spec §10.4). */
  readonly number: bigint;
  readonly promisedView: View;
  readonly stableSequence: Sequence;
  /** The oldest sequence from which the sender can supply all decisions; 1 if it has pruned none. */
  readonly oldestSequence: Sequence;
  /** The head of the hash chain over all executed sequences. Honest members at the same sequence have the same head. */
  readonly headDigest: Digest;
  /** The unexecuted slots in ascending order, at most SLOTS_IN_STATUS_MAX. */
  readonly slots: readonly SlotStatus[];
  /** The ids of the oldest waiting envelopes, at most WAITING_IN_STATUS_MAX. */
  readonly waiting: readonly Digest[];
  /** The VIEW-CHANGEs that the sender has received for views later than `view`. */
  readonly viewChangesHeld: readonly ViewChangeHeld[];
  /** The members from which the sender has received nothing for too long, in ascending order. */
  readonly unheard: readonly MemberIndex[];
  /** From protocol 3: the sender is idle, and may wait this long before its next STATUS. At most QUIET_INTERVAL_MS. */
  readonly quietIntervalMs?: number;
  /** From protocol 6: the sender is idle, and this is the digest of its state after `sequence` (Spec §3.6). */
  readonly stateDigest?: Digest;
}

/** An entry in a STATUS: the view of the newest VIEW-CHANGE received from `sender`. */
export interface ViewChangeHeld {
  readonly sender: MemberIndex;
  readonly view: View;
}

/** The interval between the heartbeats of a quiet swarm, and the longest interval that a STATUS may announce. */
export const QUIET_INTERVAL_MS = 1_000;
/** The maximum number of slots in a STATUS. */
export const SLOTS_IN_STATUS_MAX = 64;
/** The maximum number of waiting envelopes in a STATUS. */
export const WAITING_IN_STATUS_MAX = 32;
/** The maximum number of items in each list of a FETCH. */
export const FETCH_ITEMS_MAX = 64;

/** The maximum number of state chunks that a FETCH requests. */
export const FETCH_CHUNKS_MAX = 16;
/** The maximum number of pages that a FETCH requests. */
export const FETCH_PAGES_MAX = 128;

/**
 * The state transfer part of a FETCH. If `count` is positive, the sender requests `count` chunks of the state at
 * `sequence`, starting with chunk `from`. If `count` is 0, the sender requests a SNAPSHOT offer for a stable checkpoint
 * at `sequence` or later.
 */
export interface SnapshotRequest {
  readonly sequence: Sequence;
  readonly from: number;
  /** The number of chunks, at most FETCH_CHUNKS_MAX. */
  readonly count: number;
  /**
   * The pages of the shared state that are requested instead of chunks or an offer (Spec §14.6). The list has 1 to
   * FETCH_PAGES_MAX entries. Each entry is a page's index in the breadth-first order of the page tree.
   */
  readonly pages?: readonly number[];
}

/**
 * FETCH: a request for data that the sender lacks (Spec §10.2). A non-member sends it unsigned, as OBSERVER. A FETCH is
 * never evidence.
 */
export interface Fetch extends Statement<'fetch'> {
  /** A replay counter, higher than in any earlier STATUS or FETCH from the sender; 0 if the sender is an observer. */
  readonly number: bigint;
  /** The node to which the response is sent. */
  readonly origin: NodeId;
  readonly batches: readonly Digest[];
  readonly viewChanges: readonly Digest[];
  readonly envelopes: readonly Digest[];
  /** The inclusive range of decided sequences that is requested, if any. */
  readonly decided: { readonly from: Sequence; readonly to: Sequence } | undefined;
  readonly snapshot: SnapshotRequest | undefined;
}

/** BATCH: a batch in response to a FETCH for its digest. */
interface BatchSupply extends Statement<'batch'> {
  readonly batch: Batch;
}

/** DECIDED: a decided sequence with its certificate. `batch` is undefined for the null batch. */
export interface DecidedSupply extends Statement<'decided'> {
  readonly batch: Batch | undefined;
  readonly certificate: CommitCertificate;
}

/** REQUESTS: envelopes that one member forwards to the pools of others. */
export interface RequestRelay extends Statement<'requests'> {
  readonly envelopes: readonly Envelope[];
}

/**
 * EPOCH-CHANGE: the proof that an epoch has ended, sent to a node that is still in that epoch. The included certificate
 * is sufficient proof, so the receiver does not authenticate the sender.
 */
export interface EpochProof extends Statement<'epochChange'> {
  readonly change: EpochChange;
}

/**
 * SNAPSHOT: an offer to serve the state of a stable checkpoint in chunks (Spec §10.3). `sequence` is the checkpoint's
 * sequence. The certificate is signed by the members of the epoch that contains that sequence.
 */
export interface SnapshotOffer extends Statement<'snapshot'> {
  readonly certificate: CheckpointCertificate;
  readonly shape: StateShape;
}

/** CHUNK: one part of the state after `sequence`. */
export interface SnapshotChunk extends Statement<'chunk'> {
  readonly index: number;
  readonly bytes: Uint8Array;
  /** The chunk's Merkle path to the root in the offer. */
  readonly path: readonly Uint8Array[];
}

/**
 * PROPOSAL: the HotStuff leader's block for `view` at height `sequence`. Its parent is the block that `justify`
 * certifies (Spec §4.3).
 */
export interface BlockProposal extends Statement<'proposal'>, ViewProof {
  readonly parent: BlockReference;
  readonly batchDigest: Digest;
  /**
   * The batch; undefined for the null batch. Code that needs only the block header may also omit the batch, but such a
   * proposal cannot be encoded.
   */
  readonly batch: Batch | undefined;
}

/** VOTE: the sender's vote for a HotStuff block. It is sent only to the leader of the next view. */
export interface Vote extends Statement<'vote'>, Shared {}

/**
 * TIMEOUT: the sender stops voting in `view` (Spec §4.3). The sequence is always 0, and the digest covers `highest`.
 */
export interface Timeout extends Statement<'timeout'>, ViewProof {
  /** The block that `justify` certifies. */
  readonly highest: BlockReference;
}

/**
 * SYNC-INFO: the certificates with which a lagging member can enter `view`. The sequence is always 0. A SYNC-INFO is
 * never evidence.
 */
export interface SyncInfo extends Statement<'syncInfo'>, ViewProof {}

/** STABLE: the certificate of a stable checkpoint, from the member that collected its signatures. */
export interface StableProof extends Statement<'stable'> {
  readonly certificate: CheckpointCertificate;
}

/** Any message between members, without its signature. */
export type Content =
  | PrePrepare
  | Prepare
  | Commit
  | Checkpoint
  | ViewChange
  | NewView
  | Status
  | Fetch
  | BatchSupply
  | DecidedSupply
  | RequestRelay
  | EpochProof
  | SnapshotOffer
  | SnapshotChunk
  | BlockProposal
  | Vote
  | Timeout
  | SyncInfo
  | StableProof;

/** The message type for one kind. */
export type ContentOf<K extends MessageKind> = Extract<Content, { kind: K }>;

/** A message with its sender's signature. */
export type Signed<C extends Content = Content> = C & { readonly signature: Uint8Array };

declare const verified: unique symbol;
/** A message whose encoding, sender, signature, digest and certificates have been verified against the member table. */
export type Verified<C extends Content = Content> = Signed<C> & { readonly [verified]: true };

declare const authentic: unique symbol;
/** An envelope whose signature has been verified. */
export type Authentic = Envelope & { readonly [authentic]: true };
