import {
  PRIORITIES,
  reject,
  type Authentic,
  type Digest,
  type Envelope,
  type MemberIndex,
  type Millis,
  type Rejection,
  type Sequence,
} from '@concordat/protocol';
import { BatchSelection, type Backlog } from './batch-selection';

interface Entry {
  readonly envelope: Envelope;
  readonly priority: number;
  /** The member from which the envelope came. Undefined if the envelope arrived inside a proposal. */
  readonly origin: MemberIndex | undefined;
  readonly backlog: Backlog;
  /** The other members that have relayed the envelope. It belongs to their backlogs too. */
  alsoFrom?: Set<MemberIndex>;
  /** The sequence at which the envelope was last proposed in the current view. Undefined if it is not proposed. */
  proposedAt: Sequence | undefined;
  /** Like `proposedAt`, but in any view. */
  lastProposedAt: Sequence | undefined;
  /** Undefined if the envelope was added before the replica started. */
  readonly addedAt: Millis | undefined;
}

/** The capacity of a pool. */
export interface PoolLimits {
  readonly envelopesMax: number;
  readonly bytesMax: number;
  /**
   * The number of members. Each member's envelopes get an equal share of the capacity, so no member can crowd out the
   * others. The envelopes that an honest member admits therefore also fit into the leader's pool, and a leader is never
   * replaced merely because its pool was full.
   */
  readonly members: number;
}

interface Share {
  envelopes: number;
  bytes: number;
}

/**
 * The envelopes that this member has accepted and not yet executed, in order of arrival. Both engines fill their
 * batches from the pool.
 */
export class Pool {
  private readonly entries = new Map<Digest, Entry>();
  /**
   * The envelopes that all members are expected to know, in the order in which they were announced. Progress timers run
   * for envelopes in this order, so the order must be similar on all members.
   */
  private readonly common = new Set<Digest>();
  /** The envelopes that are not yet proposed: one queue per priority, each in order of arrival. */
  private readonly unproposed: readonly Map<Digest, Entry>[] = PRIORITIES.map(() => new Map<Digest, Entry>());
  /** The envelope for which each other member has waited longest. It comes first in that member's backlog. */
  private readonly overdue = new Map<MemberIndex, Digest>();
  /** The envelopes that this member has admitted and does not offer for ordering yet. */
  private readonly held = new Set<Entry>();
  private readonly shares = new Map<MemberIndex, Share>();
  private readonly selection = new BatchSelection();
  private totalBytes = 0;
  private heldBytes = 0;
  private unproposedRequests = 0;
  private unproposedBytes = 0;
  private startedAt: Millis | undefined;
  private now: Millis | undefined;

  constructor(private readonly limits: PoolLimits) {}

  get size(): number {
    return this.entries.size;
  }

  get bytes(): number {
    return this.totalBytes;
  }

  /** The bytes of the envelopes that are not held. */
  get releasedBytes(): number {
    return this.totalBytes - this.heldBytes;
  }

  /** The time since which the oldest envelope has waited in this epoch. Undefined if the pool is empty. */
  get oldestSince(): Millis | undefined {
    const oldest = this.entries.values().next().value;
    return oldest && (oldest.addedAt ?? this.startedAt);
  }

  /** Sets the time of the current event, on the monotonic clock. */
  setTime(at: Millis): void {
    this.startedAt ??= at;
    this.now = at;
  }

  /** True if at least one envelope is not yet proposed. */
  get hasUnproposed(): boolean {
    return this.unproposed.some((queue) => queue.size > 0);
  }

  /** Returns true if the envelopes that are not yet proposed would fill a batch with these limits. */
  fills(requestsMax: number, bytesMax: number): boolean {
    return this.unproposedRequests >= requestsMax || this.unproposedBytes >= bytesMax;
  }

  /**
   * Adds an envelope from the member `origin`. Returns a rejection if the envelope is already in the pool or the
   * member's share is full. A fetched envelope does not join that member's backlog, because a faulty member could then
   * delay an honest member's clients by relaying envelopes only to that member.
   */
  admit(envelope: Authentic, origin: MemberIndex, isFetched = false): Rejection | undefined {
    const known = this.entries.get(envelope.id);
    if (known !== undefined) {
      // Otherwise a faulty member could put an honest member's envelope behind its own backlog, by relaying it first.
      if (!isFetched && known.backlog !== origin) (known.alsoFrom ??= new Set()).add(origin);
      return reject('redundant', 'the envelope is already in the pool');
    }
    const { envelopesMax, bytesMax, members } = this.limits;
    const share = this.shares.get(origin) ?? { envelopes: 0, bytes: 0 };
    const full =
      (share.envelopes + 1) * members > Math.max(envelopesMax, members) ||
      // A member with no envelopes in the pool may always add one envelope of any valid size.
      (share.envelopes > 0 && (share.bytes + envelope.bytes.length) * members > bytesMax);
    if (full) {
      const held = `${String(share.envelopes)} envelopes, ${String(share.bytes)} bytes`;
      return reject(
        'pool_full',
        `the part of the request pool that is reserved for member ${String(origin)} is full (${held})`,
      );
    }
    this.insert(envelope, origin, isFetched);
    return undefined;
  }

  /**
   * Adds an envelope from the previous epoch's pool. The limits are ignored, because the envelope was already admitted.
   * If the new epoch has more members, each member's share of the pool is smaller, so `origin` may be unable to add
   * envelopes until some are executed.
   */
  takeOver(envelope: Authentic, origin: MemberIndex): void {
    if (!this.entries.has(envelope.id)) this.insert(envelope, origin);
  }

  /**
   * Gives priority to the envelope for which a member's progress timer runs, even if it arrives here later. A faulty
   * member can relay an envelope to the backups alone, or to the leader behind a long backlog.
   */
  expedite(id: Digest, member: MemberIndex): void {
    this.overdue.set(member, id);
  }

  /**
   * Sets whether all members are expected to know an envelope. An envelope that only the leader has received starts no
   * progress timer and is not listed in STATUS.
   */
  setCommon(id: Digest, isCommon: boolean): void {
    if (isCommon && this.entries.has(id)) this.common.add(id);
    else this.common.delete(id);
  }

  /** Keeps a new envelope out of batches, timers and STATUS, until it is released or seen in a proposal. */
  hold(id: Digest): void {
    const entry = this.entries.get(id);
    if (entry === undefined) return;
    this.dequeue(entry);
    this.common.delete(id);
    this.held.add(entry);
    this.heldBytes += entry.envelope.bytes.length;
  }

  /** Makes a held envelope wait like any other, and returns it. Returns undefined if the envelope is not held. */
  release(id: Digest): Envelope | undefined {
    const entry = this.entries.get(id);
    if (entry === undefined || !this.held.has(entry)) return undefined;
    this.dequeue(entry);
    this.queue(entry);
    this.common.add(id);
    return entry.envelope;
  }

  /** Returns the envelope with this id, if it is in the pool. */
  get(id: Digest): Envelope | undefined {
    return this.entries.get(id)?.envelope;
  }

  /** Returns all envelopes, oldest first, each with the member from which it came. */
  all(): { readonly envelope: Authentic; readonly origin: MemberIndex | undefined }[] {
    return [...this.entries.values()].map(({ envelope, origin }) => ({ envelope: envelope as Authentic, origin }));
  }

  /** Returns the sequence at which the envelope is proposed, or undefined if it is not proposed or not in the pool. */
  proposedAt(id: Digest): Sequence | undefined {
    return this.entries.get(id)?.proposedAt;
  }

  /**
   * Returns the oldest envelope that all members are expected to know, whether or not it is proposed. The progress
   * timer runs for this envelope (Spec §3.5).
   */
  oldest(): Digest | undefined {
    return this.common.keys().next().value;
  }

  /** Like `oldest`, but among the most urgent envelopes from one member, which a leader takes first from its backlog. */
  oldestFrom(member: MemberIndex): Digest | undefined {
    let first: Entry | undefined;
    for (const id of this.common) {
      const entry = this.entries.get(id);
      if (entry?.origin === member && entry.priority > (first?.priority ?? -1)) first = entry;
    }
    return first?.envelope.id;
  }

  /** Returns the ids of the `max` oldest envelopes that all members are expected to know. */
  oldestIds(max: number): Digest[] {
    const ids: Digest[] = [];
    for (const id of this.common) {
      if (ids.length >= max) break;
      ids.push(id);
    }
    return ids;
  }

  /**
   * Selects the envelopes for the next batch (Spec §3.8), and marks them as proposed at `sequence`. Returns at least one
   * envelope if any is unproposed.
   */
  take(sequence: Sequence, requestsMax: number, bytesMax: number): Envelope[] {
    const waiting: Envelope[] = [];
    for (const entry of this.entries.values()) if (this.isQueued(entry)) waiting.push(entry.envelope);
    const taken = this.selection.next(waiting, { requestsMax, bytesMax }, () => this.backlogs());
    for (const envelope of taken) this.noteProposed(envelope, sequence);
    return taken;
  }

  /**
   * Marks an envelope as proposed. If the envelope is new, adds it regardless of the limits, because it is part of an
   * accepted proposal.
   */
  noteProposed(envelope: Envelope, sequence: Sequence): void {
    const entry = this.entries.get(envelope.id) ?? this.insert(envelope, undefined);
    this.propose(entry, sequence);
  }

  /** Marks all envelopes as not proposed, as at the start of a new view. */
  unproposeAll(): void {
    for (const queue of this.unproposed) queue.clear();
    this.unproposedRequests = 0;
    this.unproposedBytes = 0;
    for (const entry of this.entries.values()) if (!this.held.has(entry)) this.queue(entry);
  }

  /**
   * Marks the envelopes that were proposed at `sequence` or earlier as not proposed. Those sequences are executed, so
   * any envelope that is still in the pool was not part of them and must be proposed again.
   */
  unproposeThrough(sequence: Sequence): void {
    for (const entry of this.entries.values())
      if (entry.proposedAt !== undefined && entry.proposedAt <= sequence) this.queue(entry);
  }

  /**
   * Removes the envelopes that were last proposed at `sequence` or earlier and count toward no member's share. Keeps
   * those that a client has also sent to the member `self`, because that client waits for the outcome there.
   */
  dropProposedThrough(sequence: number, self: MemberIndex): void {
    for (const [id, { origin, alsoFrom, lastProposedAt = Infinity }] of this.entries)
      if (origin === undefined && lastProposedAt <= sequence && alsoFrom?.has(self) !== true) this.remove(id);
  }

  /** Removes all envelopes that match the predicate. */
  removeWhere(isNeedless: (envelope: Envelope) => boolean): void {
    for (const [id, { envelope }] of this.entries) if (isNeedless(envelope)) this.remove(id);
  }

  /** Removes an envelope and frees its share of the capacity. */
  remove(id: Digest): void {
    const entry = this.entries.get(id);
    if (entry === undefined) return;
    this.entries.delete(id);
    this.common.delete(id);
    this.dequeue(entry);
    this.totalBytes -= entry.envelope.bytes.length;
    const share = entry.origin === undefined ? undefined : this.shares.get(entry.origin);
    if (share === undefined) return;
    share.envelopes--;
    share.bytes -= entry.envelope.bytes.length;
  }

  /**
   * Returns the unproposed envelopes of each backlog, most urgent first. A priority counts only within its backlog,
   * because a faulty member can give any priority to its own envelopes.
   */
  private backlogs(): Map<Backlog, Envelope[]> {
    const backlogs = new Map<Backlog, Envelope[]>();
    const add = (key: Backlog, { envelope }: Entry): void => {
      backlogs.getOrInsertComputed(key, () => []).push(envelope);
    };
    for (const [member, id] of this.overdue) {
      const entry = this.entries.get(id);
      if (entry !== undefined && this.isQueued(entry)) add(member, entry);
    }
    for (const queue of this.unproposed.toReversed()) {
      for (const entry of queue.values()) {
        add(entry.backlog, entry);
        entry.alsoFrom?.forEach((member) => add(member, entry));
      }
    }
    return backlogs;
  }

  private insert(envelope: Envelope, origin: MemberIndex | undefined, isFetched = false): Entry {
    const { priority } = envelope.summary;
    const entry: Entry = {
      envelope,
      priority,
      origin,
      backlog: origin === undefined || isFetched ? 'unrelayed' : origin,
      proposedAt: undefined,
      lastProposedAt: undefined,
      addedAt: this.now,
    };
    this.entries.set(envelope.id, entry);
    this.common.add(envelope.id);
    this.queue(entry);
    this.totalBytes += envelope.bytes.length;
    if (origin !== undefined) {
      const share = this.shares.get(origin) ?? { envelopes: 0, bytes: 0 };
      share.envelopes++;
      share.bytes += envelope.bytes.length;
      this.shares.set(origin, share);
    }
    return entry;
  }

  private propose(entry: Entry, sequence: Sequence): void {
    this.dequeue(entry);
    entry.proposedAt = sequence;
    entry.lastProposedAt = sequence;
    this.common.add(entry.envelope.id);
  }

  /** Adds the entry to the queue of unproposed envelopes. */
  private queue(entry: Entry): void {
    entry.proposedAt = undefined;
    this.unproposed[entry.priority]?.set(entry.envelope.id, entry);
    this.unproposedRequests += entry.envelope.summary.count;
    this.unproposedBytes += entry.envelope.bytes.length;
  }

  private isQueued(entry: Entry): boolean {
    return entry.proposedAt === undefined && !this.held.has(entry);
  }

  /** Removes the entry from the unproposed or the held envelopes, if it is there. */
  private dequeue(entry: Entry): void {
    const { envelope, priority } = entry;
    if (this.held.delete(entry)) this.heldBytes -= envelope.bytes.length;
    if (this.unproposed[priority]?.delete(envelope.id) !== true) return;
    this.unproposedRequests -= envelope.summary.count;
    this.unproposedBytes -= envelope.bytes.length;
  }
}
