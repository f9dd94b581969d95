import { invariant, type Sequence } from '@concordat/protocol';
import type { VoteLogEntry } from '@concordat/records';
import type { GroupCommitMode } from './config';
import { StoragePortError } from './halt';
import type { ClockPort, DecisionsPort, Done, HostObserver, PagesPort, VoteLogPort } from './ports';
import { Fifo } from './queues';

/** The dependencies of `GroupCommit`. */
export interface GroupCommitOptions {
  readonly log: VoteLogPort;
  readonly decisions: DecisionsPort;
  readonly pages: PagesPort | undefined;
  readonly clock: Pick<ClockPort, 'monotonicMs'>;
  readonly observer: Pick<HostObserver, 'synced' | 'rotated'>;
  readonly mode: GroupCommitMode;
  /** Returns the entries with which a new log file must start, as of the time of the call. */
  readonly base: () => readonly VoteLogEntry[];
  /**
   * Runs the continuation of a port's callback, unless the host has fail-stopped. If the continuation throws, the host
   * fail-stops.
   */
  readonly enter: (work: () => void) => void;
}

/**
 * An externally visible action, such as a send or a response, that must wait until the first `after` log entries are
 * durable.
 */
interface DeferredAction {
  readonly after: number;
  readonly run: () => void;
}

/**
 * The cleanup after a stable checkpoint, in this order: flush the decisions, start a new log file if the current one is
 * full, and delete old files.
 */
interface Compaction {
  readonly sequence: Sequence;
  readonly rotates: boolean;
  readonly startedMs: number;
}

/**
 * Group commit for the vote log (Spec §6.2). Makes many entries durable with one fsync, and runs one fsync at a time.
 * After each fsync, runs the actions that waited for those entries, in their original order. No other code batches
 * syncs of the vote log.
 *
 * The decision store is flushed before a state or its CHECKPOINT is synced. A CHECKPOINT is therefore sent only after
 * all decisions that it covers are durable (Spec §3.6), and a restart never finds a state whose decisions are missing.
 * The pages of a state are also flushed before the state.
 *
 * Every method throws a StoragePortError if a port fails.
 */
export class GroupCommit {
  private readonly outbox = new Fifo<DeferredAction>();
  private appended = 0;
  private durable = 0;
  private appendedBytes = 0;
  private durableBytes = 0;
  private hasUnflushed = false;
  private decisionsFirst = false;
  private pagesFirst = false;
  /** A stable checkpoint up to which old log files may be deleted. */
  private stable: Sequence | undefined;
  private compaction: Compaction | undefined;
  private awaitsPort = false;
  private isAbandoned = false;

  constructor(private readonly options: GroupCommitOptions) {}

  /** The number of entries appended so far. */
  get position(): number {
    return this.appended;
  }

  /** The size in bytes of the entries that are not durable yet. */
  get unsyncedBytes(): number {
    return this.appendedBytes - this.durableBytes;
  }

  /** The number of actions that wait for the disk. */
  get deferredCount(): number {
    return this.outbox.size;
  }

  /** True while a sync or a flush is in progress. */
  get isBusy(): boolean {
    return this.awaitsPort;
  }

  /**
   * True if nothing may be appended now. This is the case while a new log file is about to be started with the current
   * state, and while the decision store has too much data buffered.
   */
  get isPaused(): boolean {
    return this.compaction?.rotates === true || this.options.decisions.isLagging;
  }

  /** Buffers an entry for the next sync. */
  append(entry: VoteLogEntry): void {
    this.keepPages(entry);
    this.appendedBytes += onStorage(() => this.options.log.append(entry));
    this.appended++;
    this.decisionsFirst ||= entry.kind === 'state' || (entry.kind === 'vote' && entry.message.kind === 'checkpoint');
  }

  /** Writes a decision or a gap to the decision store. */
  store(write: (decisions: DecisionsPort) => void): void {
    const { decisions } = this.options;
    onStorage(() => write(decisions));
    this.hasUnflushed = true;
    if (decisions.isLagging) this.decisionsFirst = true;
  }

  /** Queues an action behind all earlier ones. It runs once the first `after` entries of the log are durable. */
  whenDurable(action: () => void, after = this.appended): void {
    this.outbox.push({ after, run: action });
  }

  /** Runs, in order, the queued actions whose log entries are durable. */
  release(): void {
    for (let next = this.outbox.peek(); next !== undefined && next.after <= this.durable; next = this.outbox.peek()) {
      this.outbox.shift();
      next.run();
    }
  }

  /**
   * Records that the checkpoint at `sequence` is stable and executed, so that the next call of `commit` deletes older
   * log files.
   */
  onStable(sequence: Sequence): void {
    this.stable = sequence;
  }

  /**
   * Starts the next pending disk operation. Each operation starts the following one when it completes, until none is
   * left.
   */
  commit(): void {
    if (this.awaitsPort || this.isAbandoned) return;
    const { log, decisions, pages, clock } = this.options;
    if (this.stable !== undefined && this.compaction === undefined) {
      this.compaction = { sequence: this.stable, rotates: log.isSegmentFull, startedMs: clock.monotonicMs() };
      this.stable = undefined;
      this.decisionsFirst = true;
      if (this.compaction.rotates) for (const entry of this.options.base()) this.keepPages(entry);
    }
    if (this.pagesFirst) {
      this.pagesFirst = false;
      this.whenDone((done) => pages?.flush(done));
      return;
    }
    // Check again after each flush, because a later state may have been appended in the meantime.
    const flushes = this.decisionsFirst && this.hasUnflushed;
    this.decisionsFirst = false;
    if (flushes) {
      this.hasUnflushed = false;
      this.whenDone((done) => decisions.flush(done));
    } else if (this.compaction !== undefined) this.compact(this.compaction);
    else if (this.durable < this.appended) this.sync();
  }

  /** Makes all entries and decisions durable. Nothing may be appended afterwards. */
  finish(): void {
    this.decisionsFirst = true;
    this.commit();
  }

  /** Discards the queued actions and stops all disk operations. Called when the host stops. */
  abandon(): void {
    this.isAbandoned = true;
    this.outbox.clear();
  }

  private keepPages(entry: VoteLogEntry): void {
    if (entry.kind !== 'state' || entry.pages === undefined) return;
    const [{ pages }, version] = [this.options, entry.pages];
    invariant(pages !== undefined, 'a host that executes the shared state must have a page store');
    if (onStorage(() => pages.keep(entry.sequence, version))) this.pagesFirst = true;
  }

  private sync(): void {
    const { log, clock, mode } = this.options;
    const settle = this.covering(clock.monotonicMs());
    if (mode === 'async') {
      this.whenDone((done) => log.sync(done), settle);
      return;
    }
    onStorage(() => log.syncNow());
    settle();
    this.proceed();
  }

  private compact({ sequence, rotates, startedMs }: Compaction): void {
    const { log, clock, observer } = this.options;
    if (rotates) {
      // The new file starts with a state, and all decisions up to that state must already be flushed. They are, because
      // the replica has been paused since the flush of the decisions began.
      invariant(!this.hasUnflushed, 'all decisions must be flushed before a new log file starts');
      const base = this.options.base();
      invariant(
        base.some((entry) => entry.kind === 'state' && entry.sequence >= sequence),
        'a new log file must start with a state that replaces the deleted files',
      );
      onStorage(() => log.rotate(base));
      this.covering(startedMs)();
    }
    onStorage(() => log.dropBelow(sequence));
    this.options.pages?.dropBelow(sequence);
    this.compaction = undefined;
    if (rotates) observer.rotated?.(clock.monotonicMs() - startedMs);
    this.proceed();
  }

  /** Returns a callback that marks all entries appended so far as durable. */
  private covering(startedMs: number): () => void {
    const { appended, appendedBytes } = this;
    return () => {
      const entries = appended - this.durable;
      this.durable = appended;
      this.durableBytes = appendedBytes;
      if (entries > 0) this.options.observer.synced?.(this.options.clock.monotonicMs() - startedMs, entries);
    };
  }

  /**
   * Runs an asynchronous disk operation. A failed operation is never retried, because a second fsync can report success
   * although the data of the failed fsync is lost.
   */
  private whenDone(begin: (done: Done) => void, settle?: () => void): void {
    this.awaitsPort = true;
    const done: Done = (error) => {
      this.awaitsPort = false;
      this.options.enter(() => {
        if (error !== undefined) throw new StoragePortError(error);
        settle?.();
        this.proceed();
      });
    };
    try {
      begin(done);
    } catch (error) {
      this.awaitsPort = false;
      throw new StoragePortError(error);
    }
  }

  /**
   * Runs the actions whose log entries are now durable, and then starts the next disk operation. Those actions may have
   * created more work, by making a checkpoint stable or by appending entries.
   */
  private proceed(): void {
    this.release();
    this.commit();
  }
}

function onStorage<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new StoragePortError(error);
  }
}
