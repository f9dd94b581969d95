import { sharedRootOf, type Recovered, type RecoveredState } from '@concordat/consensus';
import { decodeEvidence, type LimitsOfEpoch } from '@concordat/evidence';
import {
  contradict,
  decodeBatch,
  decodeEpochTable,
  decodeFrame,
  epochOfMessage,
  decodePayload,
  isRejection,
  LayoutError,
  MEMBERS_MAX,
  readCheckpointCertificate,
  Reader,
  readPreparedCertificate,
  type Batch,
  type BlockReference,
  type CertificateLimits,
  type Digest,
  type Epoch,
  type EpochChange,
  type Hash,
  type MemberIndex,
  type MessageKind,
  type NewView,
  type BlockProposal,
  type Sequence,
  type Signed,
  type View,
  type WireLimits,
} from '@concordat/protocol';
import { DURABLE_KINDS, type DurableKind } from './durable';
import type { LogRecord } from './group';

const ANY_LIMITS: CertificateLimits = { membersMax: MEMBERS_MAX, signatureBytesMax: 0xffff, chained: false };

/** The parameters for decoding a vote log. */
export interface RecoveryOptions {
  readonly hash: Hash;
  /** The size limits of the current epoch. */
  readonly limits: WireLimits;
  /**
   * The largest size limits of all known epochs. They are needed because a record from an earlier epoch may exceed the
   * current limits.
   */
  readonly widest: WireLimits;
  /** Returns the size limits of a known epoch. */
  readonly limitsOf: LimitsOfEpoch;
  /**
   * The current epoch. Votes from earlier epochs are skipped, because they no longer restrict how the member may vote.
   */
  readonly epoch: Epoch;
  /** The index of the member to which the vote log must belong. */
  readonly self: MemberIndex;
}

/**
 * The data that a member recovers from the records of its vote log. It excludes the decisions, which come from the
 * decision store, and the flag that reports an incomplete last write.
 */
export type RecoveredVotes = Omit<Recovered, 'decided' | 'tornTail'>;

/**
 * The reason why a vote log cannot be used.
 *
 * - `unknown_kind`, `undecodable`: a newer version wrote the record, or the record is damaged.
 * - `foreign`: the record belongs to another member or to a future epoch.
 * - `contradictory`: two of the logged votes contradict each other.
 */
export type RecoveryErrorCode = 'unknown_kind' | 'undecodable' | 'foreign' | 'contradictory';

/**
 * The error for a record that has a valid checksum but that this member cannot have written. The member must not start
 * with this vote log.
 */
export class RecoveryError extends Error {
  override readonly name = 'RecoveryError';

  constructor(
    readonly code: RecoveryErrorCode,
    /** The name of the record's kind, or its numeric code if the kind is unknown. */
    readonly kind: DurableKind | number,
    /** The zero-based index of the record among the records that were read. */
    readonly index: number,
    readonly reason: string,
  ) {
    super(`record ${String(index)} of the vote log (${String(kind)}) cannot be used (${code}): ${reason}`);
  }
}

const KIND_OF_CODE = new Map<number, DurableKind>(
  Object.entries(DURABLE_KINDS).map(([kind, code]) => [code, kind as DurableKind]),
);

/**
 * Returns the epoch changes in a vote log, oldest first. They are needed to decode the other records. Throws a
 * RecoveryError for an invalid record.
 */
export function recoverEpochs(records: Iterable<LogRecord>): EpochChange[] {
  const changes = new Map<Epoch, EpochChange>();
  let index = 0;
  for (const { kind, payload } of records) {
    if (kind === DURABLE_KINDS.epoch) {
      const change = readEpochChange(new Uint8Array(payload), index);
      changes.set(change.table.epoch, change);
    }
    index++;
  }
  return [...changes.values()].sort((a, b) => a.table.epoch - b.table.epoch);
}

/**
 * Returns the newest state in a vote log, which is also the state that `recover` selects. That state determines the
 * epoch in which the member resumes.
 */
export function recoverState(records: Iterable<LogRecord>): RecoveredVotes['state'] {
  let newest: RecoveredVotes['state'];
  let index = 0;
  for (const { kind, payload } of records) {
    if (kind === DURABLE_KINDS.state) {
      try {
        newest = newerState(newest, new Reader(new Uint8Array(payload)));
      } catch (error) {
        if (error instanceof LayoutError) throw new RecoveryError('undecodable', 'state', index, error.message);
        throw error;
      }
    }
    index++;
  }
  return newest;
}

/**
 * Returns the highest sequence that both a state and a stable checkpoint in a vote log cover, or 0 if there is none. A
 * restart needs no decision up to that sequence. Throws a RecoveryError or a LayoutError for an invalid record.
 */
export function recoverPrunableSequence(records: readonly LogRecord[]): number {
  const stable = records
    .filter(({ kind }) => kind === DURABLE_KINDS.stable)
    .map(({ payload }) => readCheckpointCertificate(new Reader(payload), ANY_LIMITS).sequence)
    .reduce((highest: number, sequence) => Math.max(highest, sequence), 0);
  return Math.min(stable, recoverState(records)?.sequence ?? 0);
}

/**
 * Returns the root pages of the states from a sequence on, in ascending order of sequence. Throws a RecoveryError or a
 * LayoutError for an invalid record.
 */
export const recoverPageRoots = (records: readonly LogRecord[], from: number): Digest[] =>
  records
    .flatMap((record) => recoverState([record]) ?? [])
    .filter(({ sequence }) => sequence >= from)
    .sort((a, b) => a.sequence - b.sequence)
    .flatMap(({ bytes }) => sharedRootOf(bytes)?.pages ?? []);

function newerState(known: RecoveredVotes['state'], reader: Reader): RecoveredVotes['state'] {
  const sequence = reader.u64() as Sequence;
  return known !== undefined && sequence < known.sequence ? known : { sequence, bytes: reader.raw(reader.left) };
}

function readEpochChange(payload: Uint8Array, index: number): EpochChange {
  try {
    const reader = new Reader(payload);
    const table = decodeEpochTable(reader.long(payload.length));
    const certificate = readCheckpointCertificate(reader, ANY_LIMITS);
    reader.end();
    return { table, certificate };
  } catch (error) {
    if (error instanceof LayoutError) throw new RecoveryError('undecodable', 'epoch', index, error.message);
    throw error;
  }
}

/**
 * Replays a vote log from the first record to the last. Throws a RecoveryError for an invalid record.
 *
 * The order of the records does not decide which one applies. The result has the state and the stable checkpoint with
 * the highest sequence, and for each sequence the prepared certificate with the highest view.
 *
 * Records that a stable checkpoint makes obsolete are dropped as soon as the checkpoint is read. Memory use therefore
 * depends on the window size, not on the size of the log.
 */
export function recover(records: Iterable<LogRecord>, options: RecoveryOptions): RecoveredVotes {
  const recovery = new Recovery(options);
  let index = 0;
  for (const record of records) recovery.take(record, index++);
  return recovery.result();
}

const slotKey = (sequence: Sequence, digest: Digest): string => `${String(sequence)} ${digest}`;

class Recovery {
  /**
   * The states at or after the stable checkpoint. The newest state is always kept, even if it is older than the
   * checkpoint.
   */
  private states: readonly RecoveredState[] = [];
  private stable: RecoveredVotes['stable'];
  private votes: Signed[] = [];
  /** The batches by sequence and digest, because one batch may have been proposed at two sequences. */
  private readonly batches = new Map<string, { readonly sequence: Sequence; readonly batch: Batch }>();
  private readonly prepared = new Map<Sequence, RecoveredVotes['prepared'][number]>();
  private readonly newViews: Signed<NewView>[] = [];
  /**
   * The proposals by digest. A map removes the duplicates that occur because each new log file starts by repeating some
   * earlier proposals.
   */
  private readonly proposals = new Map<Digest, Signed<BlockProposal>>();
  private locked: BlockReference | undefined;
  /**
   * The highest view up to which this member must neither vote nor propose (`abstention`), and the highest view that it
   * has reserved for proposals that are sent before they are durable (`reservation`).
   */
  private readonly through: { abstention?: View; reservation?: View } = {};
  /**
   * The newest vote of each kind that is signed once per view. The vote is kept even if a stable checkpoint covers its
   * sequence, because the member must still not sign a different vote in the same view.
   */
  private readonly newest = new Map<MessageKind, Signed>();
  private readonly evidence: RecoveredVotes['evidence'][number][] = [];

  constructor(private readonly options: RecoveryOptions) {}

  take(record: LogRecord, index: number): void {
    const kind = KIND_OF_CODE.get(record.kind);
    if (kind === undefined)
      throw new RecoveryError('unknown_kind', record.kind, index, 'this release does not know the record kind');
    try {
      this.read(kind, record, index);
    } catch (error) {
      if (error instanceof LayoutError) throw new RecoveryError('undecodable', kind, index, error.message);
      throw error;
    }
  }

  result(): RecoveredVotes {
    return {
      state: this.states.at(-1),
      olderStates: this.states.slice(0, -1),
      stable: this.stable,
      votes: [...new Set([...this.votes.map((vote) => this.withBatch(vote)), ...this.newest.values()])],
      proposals: [...this.proposals.values()],
      locked: this.locked,
      reserved: this.through.reservation,
      abstained: this.through.abstention,
      batches: [...this.batches.values()],
      prepared: [...this.prepared.values()].sort((a, b) => a.sequence - b.sequence),
      newViews: this.newViews,
      evidence: this.evidence,
    };
  }

  private read(kind: DurableKind, record: LogRecord, index: number): void {
    const { hash, widest } = this.options;
    // Copy the payload, because a view would keep the whole file in memory.
    const payload = new Uint8Array(record.payload);
    const reader = new Reader(payload);
    switch (kind) {
      case 'vote': {
        const vote = this.message(payload, kind, index);
        if (vote !== undefined) this.takeVote(vote, index);
        return;
      }
      case 'epoch':
        // `recoverEpochs` has already read these records.
        return;
      case 'batch': {
        const batch = decodeBatch(hash, payload, widest);
        const sequence = record.sequence as Sequence;
        if (sequence > this.stableSequence) this.batches.set(slotKey(sequence, batch.digest), { sequence, batch });
        return;
      }
      case 'prepared': {
        // A certificate from an earlier epoch may have more signers than this epoch has members, so decode it with the
        // largest limits of all epochs. The sequence check below then discards such a certificate.
        const certificate = readPreparedCertificate(reader, widest);
        reader.end();
        const { sequence, view } = certificate;
        const known = this.prepared.get(sequence);
        if (sequence > this.stableSequence && (known === undefined || known.view < view)) {
          this.prepared.set(sequence, certificate);
        }
        return;
      }
      case 'newView': {
        const message = this.message(payload, kind, index);
        if (message === undefined) return;
        if (message.kind !== 'newView') throw new LayoutError(`expected a newView message, found ${message.kind}`);
        this.newViews.push(message);
        return;
      }
      case 'proposal': {
        const message = this.message(payload, kind, index);
        if (message === undefined) return;
        if (message.kind !== 'proposal') throw new LayoutError(`expected a proposal message, found ${message.kind}`);
        if (message.sequence > this.stableSequence) this.proposals.set(message.digest, message);
        return;
      }
      case 'lock': {
        const epoch = reader.u64();
        const locked = { view: reader.u64() as View, digest: reader.digest() };
        reader.end();
        if (epoch > this.options.epoch) throw this.fromAhead(kind, index, epoch);
        if (epoch === this.options.epoch && locked.view > (this.locked?.view ?? -1)) this.locked = locked;
        return;
      }
      case 'abstention':
      case 'reservation': {
        const epoch = reader.u64();
        const through = reader.u64() as View;
        reader.end();
        if (epoch > this.options.epoch) throw this.fromAhead(kind, index, epoch);
        if (epoch === this.options.epoch && through > (this.through[kind] ?? -1)) this.through[kind] = through;
        return;
      }
      case 'state': {
        this.takeState({ sequence: reader.u64() as Sequence, bytes: reader.raw(reader.left) });
        return;
      }
      case 'stable': {
        const certificate = readCheckpointCertificate(reader, widest);
        reader.end();
        if (certificate.sequence <= this.stableSequence) return;
        this.stable = certificate;
        this.dropThrough(certificate.sequence);
        return;
      }
      case 'evidence':
        this.evidence.push(decodeEvidence(hash, reader, this.options.limitsOf));
        return;
    }
  }

  private takeState(state: RecoveredState): void {
    const others = this.states.filter(({ sequence }) => sequence !== state.sequence);
    this.states = [...others, state].sort((a, b) => a.sequence - b.sequence);
    this.dropStates();
  }

  private dropStates(): void {
    this.states = this.states.filter(
      ({ sequence }, index, { length }) => sequence >= this.stableSequence || index === length - 1,
    );
  }

  private get stableSequence(): number {
    return this.stable?.sequence ?? this.options.limits.baseSequence;
  }

  private takeVote(vote: Signed, index: number): void {
    const { self } = this.options;
    if (vote.sender !== self) {
      throw new RecoveryError(
        'foreign',
        'vote',
        index,
        `the vote was signed by member ${String(vote.sender)}, but this is member ${String(self)}`,
      );
    }
    if (vote.kind === 'proposal' || vote.kind === 'vote' || vote.kind === 'timeout') {
      const known = this.newest.get(vote.kind);
      if (known !== undefined && contradict(known, vote))
        throw new RecoveryError(
          'contradictory',
          'vote',
          index,
          `the log contains two different ${vote.kind} messages for view ${String(vote.view)}`,
        );
      if (known === undefined || known.view < vote.view) this.newest.set(vote.kind, vote);
      // Also keep older proposals, because each is a block that peers may fetch.
      if (vote.kind !== 'proposal') return;
    }
    if (isNeeded(vote, this.stableSequence)) this.votes.push(vote);
  }

  private fromAhead(kind: DurableKind, index: number, recordEpoch: number): RecoveryError {
    return new RecoveryError(
      'foreign',
      kind,
      index,
      `the record is from future epoch ${String(recordEpoch)}; the current epoch is ${String(this.options.epoch)}`,
    );
  }

  /**
   * Decodes a logged message. Returns undefined for a message from an earlier epoch. Such a message no longer restricts
   * how the member may vote, and may exceed this epoch's size limits.
   */
  private message(payload: Uint8Array, kind: DurableKind, index: number): Signed | undefined {
    const { hash, limits, epoch } = this.options;
    const recordEpoch = epochOfMessage(payload);
    if (recordEpoch > epoch) throw this.fromAhead(kind, index, recordEpoch);
    if (recordEpoch < epoch) return undefined;
    const frame = decodeFrame(payload, limits);
    const message = isRejection(frame) ? frame : decodePayload(hash, frame, limits);
    if (isRejection(message)) {
      throw new RecoveryError('undecodable', kind, index, `${message.code}: ${message.reason}`);
    }
    return message;
  }

  private dropThrough(stable: Sequence): void {
    this.dropStates();
    this.votes = this.votes.filter((vote) => isNeeded(vote, stable));
    for (const [digest, { sequence }] of this.proposals) if (sequence <= stable) this.proposals.delete(digest);
    for (const [key, { sequence }] of this.batches) if (sequence <= stable) this.batches.delete(key);
    for (const sequence of this.prepared.keys()) if (sequence <= stable) this.prepared.delete(sequence);
  }

  /**
   * Reattaches the batch to a PRE-PREPARE that was logged without it. The batch is in a separate record with the same
   * digest.
   */
  private withBatch(vote: Signed): Signed {
    if (vote.kind !== 'prePrepare' || vote.batch !== undefined) return vote;
    const held = this.batches.get(slotKey(vote.sequence, vote.digest));
    return held === undefined ? vote : { ...vote, batch: held.batch };
  }
}

/**
 * Returns true if a vote is still needed. Votes up to the stable checkpoint are obsolete, except for the CHECKPOINT at
 * that sequence, which lagging members need.
 */
function isNeeded({ kind, sequence }: Signed, stable: number): boolean {
  switch (kind) {
    case 'prePrepare':
    case 'prepare':
    case 'commit':
    case 'proposal':
      return sequence > stable;
    case 'checkpoint':
      return sequence >= stable;
    default:
      return true;
  }
}
