import {
  type AtRevision,
  isFailure,
  operationEntry,
  READ_BOUNDS,
  type Result,
  type StateOperation,
  type UnorderedRead,
} from '@concordat/shared-state';
import { SendWindow } from '../swarm/send-window';
import { afterTurn, onAbort, unlessAborted } from '../swarm/waiting';
import { leftMs, type CallLimits } from './members';
import { stateErrorOf } from './state-error';

/** The two ways to execute reads. */
export interface ReadPaths {
  /** Resolves with the verified results, or with undefined if the reads must be ordered. */
  readonly unordered: (reads: readonly UnorderedRead[], limits: CallLimits) => Promise<readonly Result[] | undefined>;
  readonly ordered: (read: UnorderedRead, limits: CallLimits) => Promise<AtRevision>;
}

interface Queued {
  readonly read: UnorderedRead;
  readonly limits: CallLimits;
  readonly resolve: (result: AtRevision | Promise<AtRevision>) => void;
  readonly reject: (error: Error) => void;
}

/** The maximum number of questions in flight. Further questions wait in the client. */
export const QUESTIONS_IN_FLIGHT_MAX = 64;
/** Reads whose results did not fit in a response are sent again in groups that probably fit, but no smaller than this. */
const REPEATED_READS_MIN = 4;
/** A read is sent again after its question has timed out only if it had this much more time than the question. */
const LONGER_MS = 100;

/** The maximum length of one question's searches for equal actions as JSON. Members reject a much larger question. */
const SEARCHES_LENGTH_MAX = 100_000;

/** Summarizes which reads some writes may affect. */
class Writes {
  private readonly keys = new Set<string>();
  private anyKey = false;
  private other = false;

  add(write: StateOperation): void {
    const { affects } = operationEntry(write.op);
    if (affects === 'key' && 'key' in write) this.keys.add(write.key);
    if (affects === 'keys' || affects === 'all') this.anyKey = true;
    if (affects === 'other' || affects === 'all') this.other = true;
  }

  mayAffect(read: UnorderedRead): boolean {
    if (read.op === 'get') return this.anyKey || this.keys.has(read.key);
    if (read.op === 'list') return this.anyKey || [...this.keys].some((key) => key.startsWith(read.prefix));
    return this.other;
  }
}

/**
 * Sends the reads of one event-loop turn as one question (Spec §14.10), and orders the reads that this does not answer.
 *
 * A read is also ordered if a write of the same turn may affect it. The read then shares the write's envelope, so that
 * the two execute in the order of their calls.
 */
export class ReadQueue {
  private queued: Queued[] = [];
  private searchesLength = 0;
  private writes: Writes | undefined;
  private readonly window = new SendWindow({
    requestsMax: QUESTIONS_IN_FLIGHT_MAX,
    bytesMax: Infinity,
    spanMax: Infinity,
  });

  constructor(
    private readonly paths: ReadPaths,
    private readonly schedule = afterTurn,
  ) {}

  read(read: UnorderedRead, limits: CallLimits): Promise<AtRevision> {
    if (this.writes?.mayAffect(read) === true) return this.paths.ordered(read, limits);
    const result = new Promise<AtRevision>((resolve, reject) => this.add({ read, limits, resolve, reject }));
    return unlessAborted(result, limits.signal);
  }

  /** Call this before the write is added to an envelope. */
  onWrite(write: StateOperation): void {
    if (this.writes === undefined) this.schedule(() => (this.writes = undefined));
    (this.writes ??= new Writes()).add(write);
    if (this.queued.length === 0) return;
    const added = new Writes();
    added.add(write);
    for (const each of this.queued.splice(0)) {
      if (added.mayAffect(each.read)) this.order(each);
      else this.queued.push(each);
    }
  }

  private add(queued: Queued): void {
    if (queued.limits.signal?.aborted === true) {
      queued.reject(queued.limits.signal.reason as Error);
      return;
    }
    const length = queued.read.op === 'equal_tickets' ? JSON.stringify(queued.read).length : 0;
    if (this.queued.length === READ_BOUNDS.reads || this.searchesLength + length > SEARCHES_LENGTH_MAX)
      void this.send();
    if (this.queued.length === 0) this.schedule(() => void this.send());
    this.searchesLength = length + (this.queued.length === 0 ? 0 : this.searchesLength);
    this.queued.push(queued);
  }

  private async send(batch = this.queued.splice(0)): Promise<void> {
    if (batch.length === 0) return;
    const timeoutMs = Math.min(...batch.map(({ limits }) => leftMs(limits)));
    const question = { startMs: performance.now(), timeoutMs, signal: undefined };
    try {
      this.settle(batch, await this.ask(batch, question));
    } catch (thrown) {
      for (const each of batch) {
        if (leftMs(each.limits) > leftMs(question) + LONGER_MS) this.add(each);
        else each.reject(thrown as Error);
      }
    }
  }

  /** Sends a question when the window has room, and stops retrying once all of its callers have aborted. */
  private ask(batch: readonly Queued[], limits: CallLimits): Promise<readonly Result[] | undefined> {
    const reads = batch.map(({ read }) => read);
    const send = (signal?: AbortSignal): Promise<readonly Result[] | undefined> =>
      this.window.run({ requests: 1, bytes: 0, timeoutMs: limits.timeoutMs, signal }, () =>
        this.paths.unordered(reads, { ...limits, signal }),
      );
    if (batch.some((each) => each.limits.signal === undefined)) return send();
    const abandoned = new AbortController();
    const check = (): void => {
      if (batch.every((each) => each.limits.signal?.aborted === true)) abandoned.abort();
    };
    const listeners = batch.map((each) => onAbort(each.limits.signal, check));
    check();
    return send(abandoned.signal).finally(() => listeners.forEach((forget) => forget()));
  }

  private settle(batch: readonly Queued[], results: readonly Result[] | undefined): void {
    const repeated: Queued[] = [];
    for (const [index, each] of batch.entries()) {
      const result = results?.[index];
      if (result === undefined) this.order(each);
      else if (!isFailure(result)) each.resolve(result);
      else if (result.error === 'ENVELOPE_FULL' && leftMs(each.limits) > 0) repeated.push(each);
      else each.reject(stateErrorOf(result));
    }
    const size = Math.max(REPEATED_READS_MIN, batch.length - repeated.length);
    while (repeated.length > 0) void this.send(repeated.splice(0, size));
  }

  private order({ read, limits, resolve }: Queued): void {
    resolve(this.paths.ordered(read, limits));
  }
}
