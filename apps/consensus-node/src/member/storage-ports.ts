import { ApiError } from '@concordat/api';
import { type CommittedBlock } from '@concordat/consensus';
import { nativeHash } from '@concordat/crypto';
import { type EpochTable, type Sequence } from '@concordat/protocol';
import { encodeVoteLogEntry, type RecoverLogOptions } from '@concordat/records';
import {
  recoverMember,
  type DecisionsPort,
  type Done,
  type EpochStart,
  type HaltReason,
  type PagesPort,
  type VoteLogPort,
} from '@concordat/replica-host';
import {
  BufferFull,
  StorageCorruption,
  type DataFolder,
  type DecisionStore,
  type PageStore,
  type VoteLog,
} from '@concordat/storage';
import { systemClock } from '../clocks/system-clock';
import { type LogPort } from './member-port';
import { blockingWhileQuick } from './quick-syncs';
import { failStop } from './upkeep';

/** Adapts the vote log to the host's VoteLogPort. If `mayBlock` is true, `sync` blocks while the disk is fast. */
export const storedVotes = (log: VoteLog, mayBlock: boolean): VoteLogPort => ({
  append(entry) {
    const record = encodeVoteLogEntry(entry);
    log.append(record);
    return record.payload.length;
  },
  sync: mayBlock ? blockingWhileQuick(log, () => systemClock.monotonicMs()) : (done) => log.sync(done),
  syncNow: () => log.syncNow(),
  get isSegmentFull() {
    return log.isSegmentFull;
  },
  rotate: (base) => log.rotate(base.map(encodeVoteLogEntry)),
  dropBelow: (sequence) => log.dropBelow(sequence),
});

/** Adapts the page store to the host's PagesPort. */
export const storedPages = (store: PageStore): PagesPort => ({
  load: (roots, done) => void store.load(roots).then(done).catch(done),
  keep: (sequence, version) => store.keep(sequence, version),
  flush: (done) => void store.flush().then(() => done(), done),
  dropBelow: (sequence) => store.dropBelow(sequence),
});

/** The methods of the decision store that the adapter uses. */
export type StoreOfDecisions = Pick<
  DecisionStore,
  'oldestSequence' | 'lastSequence' | 'append' | 'appendGap' | 'reopenGap' | 'flush' | 'settle' | 'read'
>;

/**
 * Adapts the decision store to the host's DecisionsPort. While the store's index lags and its buffer is full, writes
 * are queued here in order until the next flush.
 */
export class StoredDecisions implements DecisionsPort {
  private readonly backlog: (() => void)[] = [];

  constructor(private readonly store: StoreOfDecisions) {}

  get oldestSequence(): number {
    return this.store.oldestSequence;
  }

  get lastSequence(): number {
    return this.store.lastSequence;
  }

  get isLagging(): boolean {
    return this.backlog.length > 0;
  }

  append({ sequence, logTime, batch, certificate, outcomes }: CommittedBlock, durationsMs: readonly number[]): void {
    const record = { sequence, view: certificate.view, logTime, batch, certificate, outcomes, durationsMs };
    this.enter(() => this.store.append(record));
  }

  appendGap(from: Sequence, through: Sequence): void {
    this.enter(() => this.store.appendGap({ from, through }));
  }

  reopenGap(from: Sequence, done: Done): void {
    this.store.reopenGap(from).then(() => done(), done);
  }

  flush(done: Done): void {
    this.drain().then(() => done(), done);
  }

  read(from: Sequence, through: Sequence, bytesMax: number, done: Parameters<DecisionsPort['read']>[3]): void {
    this.store.read(from, through, bytesMax).then(done, done);
  }

  private enter(write: () => void): void {
    if (this.isLagging || !isTaken(write)) this.backlog.push(write);
  }

  private async drain(): Promise<void> {
    for (let write = this.backlog[0]; write !== undefined; write = this.backlog[0]) {
      if (isTaken(write)) this.backlog.shift();
      else await this.store.settle();
    }
    await this.store.flush();
  }
}

function isTaken(write: () => void): boolean {
  try {
    write();
    return true;
  } catch (error) {
    if (error instanceof BufferFull) return false;
    throw error;
  }
}

/**
 * Recovers the state from which the member resumes. Rejects with a RecoveryError if the log belongs to another member,
 * or with an error of the store.
 */
export function recoverFolder(
  {
    voteLog,
    decisions,
    pages,
  }: { voteLog: Pick<VoteLog, 'takeRecords' | 'tornTail'>; decisions: StoreOfDecisions; pages?: PageStore },
  member: Omit<RecoverLogOptions, 'hash'>,
): Promise<EpochStart> {
  const found = {
    records: voteLog.takeRecords(),
    tornTail: voteLog.tornTail,
    decisions: new StoredDecisions(decisions),
    ...(pages && { pages: storedPages(pages) }),
  };
  return new Promise((resolve, reject) =>
    recoverMember({ ...member, ...found, hash: nativeHash }, (start) =>
      start instanceof Error ? reject(start) : resolve(start),
    ),
  );
}

/** Returns the error for a corrupt index. Other members can serve the request, and the next start repairs the index. */
const damagedIndex = (cause: StorageCorruption): ApiError =>
  new ApiError(
    503,
    'INDEX_DAMAGED',
    `the index of decisions is corrupt: try another member, or restart this one to repair it (${cause.message})`,
  );

/** Wraps the decision store for API reads. A disk failure during a read fail-stops the member. */
export function readableDecisions(
  { decisions }: DataFolder,
  { requestLifetimeMaxMs }: EpochTable,
  onHalted: (reason: HaltReason) => void,
): LogPort['decisions'] {
  return {
    find: failStop(
      (signerKey: string, nonce: bigint) =>
        decisions.find(signerKey, nonce).catch((error: unknown) => {
          throw error instanceof StorageCorruption ? damagedIndex(error) : error;
        }),
      onHalted,
    ),
    get: failStop((sequence: number) => decisions.get(sequence), onHalted),
    read: failStop(
      (from: number, through: number, bytesMax: number) => decisions.read(from, through, bytesMax),
      onHalted,
    ),
    recent: failStop((limit: number, before?: number) => decisions.recent(limit, before), onHalted),
    // No request is decided earlier than one lifetime before its deadline.
    mayHavePruned: failStop(
      (expiresAt: number) => decisions.hasPrunedSince(expiresAt - requestLifetimeMaxMs),
      onHalted,
    ),
    get firstSequence() {
      return decisions.firstSequence;
    },
    get gaps() {
      return decisions.gaps;
    },
    get statistics() {
      return decisions.statistics;
    },
  };
}
