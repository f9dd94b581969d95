import {
  type AtRevision,
  isFailure,
  READ_BOUNDS,
  type Result,
  type StateOperation,
  type UnorderedRead,
} from '@concordat/shared-state';
import { afterTurn, unlessAborted } from '../swarm/waiting';
import { leftMs, type CallLimits } from './members';
import { stateErrorOf } from './state-error';

/** The two ways to execute reads. */
export interface ReadPaths {
  /** Resolves with the verified results, or with undefined if the reads must be ordered. Never rejects. */
  readonly unordered: (reads: readonly UnorderedRead[], leftMs: number) => Promise<readonly Result[] | undefined>;
  readonly ordered: (read: UnorderedRead, limits: CallLimits) => Promise<AtRevision>;
}

interface Queued {
  readonly read: UnorderedRead;
  readonly limits: CallLimits;
  readonly resolve: (result: AtRevision | Promise<AtRevision>) => void;
  readonly reject: (error: Error) => void;
}

/** The maximum number of questions in flight. Further reads are ordered, and wait in the queue of that path. */
export const QUESTIONS_IN_FLIGHT_MAX = 64;

/** Summarizes which reads some writes may affect. */
class Writes {
  private readonly keys = new Set<string>();
  private anyKey = false;
  private other = false;

  add(write: StateOperation): void {
    if (write.op === 'put' || write.op === 'delete') this.keys.add(write.key);
    else if (write.op === 'txn' || write.op === 'delete_prefix') this.anyKey = true;
    else if (write.op !== 'renew') this.other = true;
    // Revoking a lease also deletes its keys.
    if (write.op === 'revoke') this.anyKey = true;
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
  private writes: Writes | undefined;
  private inFlight = 0;

  constructor(private readonly paths: ReadPaths) {}

  read(read: UnorderedRead, limits: CallLimits): Promise<AtRevision> {
    if (this.writes?.mayAffect(read) === true) return this.paths.ordered(read, limits);
    const result = new Promise<AtRevision>((resolve, reject) => this.add({ read, limits, resolve, reject }));
    return unlessAborted(result, limits.signal);
  }

  /** Call this before the write is added to an envelope. */
  onWrite(write: StateOperation): void {
    if (this.writes === undefined) afterTurn(() => (this.writes = undefined));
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
    if (this.queued.length === READ_BOUNDS.reads) void this.send();
    if (this.queued.length === 0) afterTurn(() => void this.send());
    this.queued.push(queued);
  }

  private async send(): Promise<void> {
    const batch = this.queued.splice(0);
    if (batch.length === 0) return;
    if (this.inFlight === QUESTIONS_IN_FLIGHT_MAX) {
      for (const each of batch) this.order(each);
      return;
    }
    this.inFlight++;
    const results = await this.paths.unordered(
      batch.map(({ read }) => read),
      Math.min(...batch.map(({ limits }) => leftMs(limits))),
    );
    this.inFlight--;
    // If other callers have used up the round's work limit, asking again might never make progress.
    const [first] = results ?? [];
    const hasProgress = first !== undefined && !(isFailure(first) && first.error === 'ENVELOPE_FULL');
    for (const [index, each] of batch.entries()) {
      const result = hasProgress ? results?.[index] : undefined;
      if (result === undefined) this.order(each);
      else if (!isFailure(result)) each.resolve(result);
      else if (result.error === 'ENVELOPE_FULL') this.add(each);
      else each.reject(stateErrorOf(result));
    }
  }

  private order({ read, limits, resolve }: Queued): void {
    resolve(this.paths.ordered(read, limits));
  }
}
