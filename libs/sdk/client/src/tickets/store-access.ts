import { portableHash, utf8Bytes } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import { checkSurplus } from '../options/check-options';
import { StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { onAbort, pause, TIMEOUT_MS, timerMs, unlessAborted } from '../swarm/waiting';
import { isTransient } from './database-errors';
import { isIntact, type RunName, UnreadableRecordError, withCheck } from './record-check';
import type { Marker, StoredOutcome, StoredGrant, TicketStore } from './ticket-store';

/**
 * The time limits of a call of a `withTicket` function. `timeoutMs` applies to each request to the swarm, and to the
 * retries of a transaction.
 */
export interface StoreWaitOptions extends CallOptions {
  /**
   * How many milliseconds to wait for another call that is running the same ticket, before rejecting with
   * `STILL_RUNNING`. Default: `timeoutMs`.
   */
  readonly waitMs?: number | undefined;
}

/** What a store has of a ticket whose effect is not running. A `damaged` record has failed its check. */
export type EndRecord = StoredOutcome | 'begun' | 'damaged';
/** What a store has of a ticket. */
export type RunRecord = EndRecord | 'running' | undefined;

type Work<Transaction> = (transaction: Transaction) => Promise<StoredOutcome>;

/**
 * The upper bound of the random pause before a transaction is retried. It starts at `first`, and doubles up to `most`.
 */
const RETRY_PAUSE_MS = { first: 20, most: 1_000 };

/** The calls of `once` that are in progress in this process, by store and ticket. */
const underWay = new Map<string, Set<Promise<unknown>>>();
const markersUnderWay = new Map<string, Marker>();

/** Returns the storage key and the fence under which a ticket store records a started ticket. */
export function storedGrant(
  swarmId: string,
  ticket: Pick<Ticket, 'id'> & Partial<Ticket>,
  ...surplus: []
): StoredGrant {
  checkSurplus('storedGrant', surplus);
  const { id, exclusive = false, resource = '', fence } = ticket;
  const swarm = swarmId.slice(0, 32);
  const name = `${swarm}-${portableHash(utf8Bytes(resource)).toHex().slice(0, 32)}`;
  return { ticket: `${swarm}-${id}`, ...(exclusive && { fence: { resource: name, value: fence ?? 0 } }) };
}

/** Returns the error for a store that failed without recording the ticket's outcome. */
export function storeFailed(id: number | undefined, cause: unknown, ticket?: Ticket): StateError {
  const message = `the store failed${id === undefined ? '' : `, and ticket ${id} stays open`}: repeat the call (this error's cause has the details)`;
  return new StateError('STORE_FAILED', message, { cause, ...(ticket && { ticket }) });
}

/** Returns the text of a marker that a user's own store keeps as a record. It is empty if the store has lost it. */
const textIn = (record: RunRecord | null): string =>
  (typeof record === 'object' && /^"([\w ]+)"$/.exec(record?.result ?? '')?.[1]) || '';

/** Store access for one `withTicket` call: waits for concurrent calls, retries transactions, and checks each record. */
export class StoreAccess<Transaction> {
  /**
   * True once a timeout or the caller's signal has ended a wait. The resulting error does not show whether the effect
   * ran.
   */
  hasStoppedWaiting = false;
  /** The options for the call's requests to the swarm. */
  readonly options: CallOptions;
  private readonly key: string;
  private readonly timeoutMs: number;
  private readonly waitMs: number;

  constructor(
    readonly store: TicketStore<Transaction>,
    private readonly swarmId: string,
    private readonly id: number | undefined,
    options: StoreWaitOptions,
  ) {
    this.options = { timeoutMs: options.timeoutMs, signal: options.signal };
    this.key = `${store.id}/${swarmId}/${id ?? ''}`;
    this.timeoutMs = timerMs(options.timeoutMs ?? TIMEOUT_MS);
    const { waitMs = this.timeoutMs } = options;
    if (!(waitMs >= 0)) throw new RangeError(`waitMs must be a non-negative number of milliseconds, not ${waitMs}`);
    this.waitMs = timerMs(Math.min(waitMs, Number.MAX_SAFE_INTEGER));
  }

  /** Rejects if the store is not available. */
  async check(): Promise<void> {
    const { store, id, timeoutMs } = this;
    // Skip the check if another call is running this ticket, because that call may be using the store's only
    // connection.
    if (store.check === undefined || underWay.has(this.key)) return;
    const silent = (): StateError => storeFailed(id, new Error(`the store did not respond within ${timeoutMs} ms`));
    const check = (signal: AbortSignal): Promise<void> => unlessAborted(Promise.resolve(store.check?.()), signal);
    await this.retrying(() => this.within(timeoutMs, silent, check), isTransient);
  }

  /** Returns the marker with which another call of this process runs the ticket. Its transaction would block a read. */
  markerUnderWay(): Marker | undefined {
    return markersUnderWay.get(this.key);
  }

  /**
   * Calls the store's `once`. Retries a failed transaction while `shouldRetry` returns true, for at most `timeoutMs`.
   */
  once(ticket: Ticket, work: Work<Transaction>, shouldRetry = isTransient, marker?: Marker): Promise<EndRecord> {
    const grant = { ...storedGrant(this.swarmId, ticket), ...(this.store.markers && marker && { marker }) };
    const checkedWork: Work<Transaction> = async (begun) => withCheck(await work(begun), this.swarmId, ticket);
    const message = `another call is still running ticket ${ticket.id}: repeat this call to get its result, and do not settle the ticket`;
    const stillRunning = (): StateError => new StateError('STILL_RUNNING', message, { ticket });
    const call = async (signal: AbortSignal): Promise<StoredOutcome | 'begun'> => {
      const stored = await this.tracked(this.store.once(grant, checkedWork, signal), marker);
      if (stored !== 'begun') return stored;
      // A custom store may return `begun` while another call is still running. Wait for such calls in this process,
      // then check again.
      const others = underWay.get(this.key);
      if (others !== undefined) await unlessAborted(Promise.allSettled(others), signal);
      return this.tracked(this.store.once(grant, checkedWork, signal), marker);
    };
    const read = (): Promise<EndRecord> => this.verified(ticket, this.within(this.waitMs, stillRunning, call));
    return this.retrying(read, shouldRetry, ticket);
  }

  /** Reads the ticket's record without waiting. Resolves with undefined if there is none, or the store cannot do so. */
  inspect(ticket: Ticket): Promise<RunRecord> {
    const grant = storedGrant(this.swarmId, ticket);
    const read = (): Promise<RunRecord> => this.verified(ticket, Promise.resolve(this.store.inspect?.(grant)));
    return this.retrying(read, isTransient, ticket);
  }

  /**
   * Reads the record of an earlier ticket, also from a store without `inspect`. If that has no record, the failed work
   * leaves none or `begun`, and both mean that the outcome is unknown.
   */
  async peek(ticket: Ticket): Promise<RunRecord> {
    if (this.store.inspect !== undefined) return this.inspect(ticket);
    const missing = new Error(`the store has no record of ticket ${ticket.id}`);
    return this.once({ ...ticket, exclusive: false }, () => Promise.reject(missing)).catch((thrown: unknown) => {
      if (thrown !== missing) throw thrown;
      return undefined;
    });
  }

  /** Resolves with undefined if there is no such marker, or a user's own store lacks `inspect`. */
  readMarker(name: string): Promise<string | undefined> {
    const { store } = this;
    const read = async (): Promise<string | undefined> => {
      if (store.markers !== undefined) return store.markers.read(name);
      const record = await store.inspect?.({ ticket: name });
      return textIn(record) || undefined;
    };
    return this.retrying(read, isTransient);
  }

  /** Writes a marker unless its name has one, and resolves with the text that counts. */
  addMarker(marker: Marker): Promise<string> {
    const { store } = this;
    const record: StoredOutcome = { outcome: 'done', cost: 0, result: JSON.stringify(marker.text) };
    const add = async (): Promise<string> =>
      store.markers === undefined
        ? textIn(await store.once({ ticket: marker.name }, () => Promise.resolve(record)))
        : ((await store.markers.add(marker)) ?? '');
    return this.retrying(add, isTransient);
  }

  private async verified<Found extends RunRecord>(run: RunName, reading: Promise<Found>): Promise<Found | 'damaged'> {
    try {
      // A user's own store may return null for a missing record.
      const record = ((await reading) ?? undefined) as Found;
      return typeof record !== 'object' || isIntact(record, this.swarmId, run) ? record : 'damaged';
    } catch (thrown) {
      if (thrown instanceof UnreadableRecordError) return 'damaged';
      throw thrown;
    }
  }

  private async tracked<T>(call: Promise<T>, marker: Marker | undefined): Promise<T> {
    const calls = underWay.get(this.key) ?? new Set();
    underWay.set(this.key, calls.add(call));
    if (marker !== undefined) markersUnderWay.set(this.key, marker);
    try {
      return await call;
    } finally {
      calls.delete(call);
      if (calls.size === 0) for (const each of [underWay, markersUnderWay]) each.delete(this.key);
    }
  }

  /**
   * Runs `call` with a signal that aborts with `late()` after `ms` milliseconds, or when the caller's signal aborts.
   */
  private async within<T>(ms: number, late: () => Error, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const over = new AbortController();
    const timer = setTimeout(() => over.abort(late()), ms);
    const { signal } = this.options;
    if (signal?.aborted === true) over.abort(signal.reason);
    const forget = onAbort(signal, () => over.abort(signal?.reason));
    try {
      return await call(over.signal);
    } catch (thrown) {
      if (over.signal.aborted && thrown === over.signal.reason) this.hasStoppedWaiting = true;
      throw thrown;
    } finally {
      clearTimeout(timer);
      forget();
    }
  }

  private async retrying<T>(
    call: () => Promise<T>,
    shouldRetry: (thrown: unknown) => boolean,
    ticket?: Ticket,
  ): Promise<T> {
    const isDatabase = this.store.rollsBack || this.store.check !== undefined;
    let deadlineMs: number | undefined;
    for (let pauseMs = RETRY_PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, RETRY_PAUSE_MS.most)) {
      try {
        return await call();
      } catch (thrown) {
        if (this.hasStoppedWaiting || !isDatabase || !shouldRetry(thrown)) throw thrown;
        deadlineMs ??= performance.now() + this.timeoutMs;
        const leftMs = deadlineMs - performance.now();
        this.hasStoppedWaiting = true;
        if (leftMs <= 0) throw storeFailed(this.id, thrown, ticket);
        // Pause for a random time, so that conflicting transactions do not collide again.
        await pause(Math.min(leftMs, Math.random() * pauseMs), this.options.signal);
        this.hasStoppedWaiting = false;
      }
    }
  }
}
