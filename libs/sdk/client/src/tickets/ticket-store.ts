import type { End } from '@concordat/shared-state';
import { SwarmError } from '../swarm/errors';

/** The outcome of an effect, as a ticket store records it. */
export interface StoredOutcome {
  /** Whether the action succeeded (`done`), `failed`, or had `no_effect`. */
  readonly outcome: End;
  /** The cost to charge to the budget. */
  readonly cost: number;
  /** The effect's return value, as JSON text. */
  readonly result?: string;
  /** The ticket's public reason: why the action failed, or a warning about its result. */
  readonly reason?: string;
  /**
   * A unique id for this run of the effect. If the database's acknowledgement of a commit is lost, the caller uses the
   * id to recognize the stored outcome as its own.
   */
  readonly run?: string;
  /** A hash of the ticket, its action and this record, by which a later call detects a damaged or foreign record. */
  readonly check?: string;
}

/**
 * The storage keys under which a store records a ticket and its resource. Each storage key includes the swarm id (in
 * a successor, the first swarm's id), and contains only letters, digits and `-`.
 */
export interface StoredGrant {
  /** The ticket's key in the store. */
  readonly ticket: string;
  /** The resource's storage key and the ticket's fence. Present only if the policy makes the resource exclusive. */
  readonly fence?: { readonly resource: string; readonly value: number };
  /** The marker to claim before the effect runs. Only a store with `markers` uses it. */
  readonly marker?: Marker;
}

/** A short text that a store keeps for ever, so that it runs an action once also under different tickets. */
export interface Marker {
  readonly name: string;
  readonly text: string;
}

/** The markers of a built-in store. */
export interface StoreMarkers {
  read(name: string): Promise<string | undefined>;
  /** Writes a marker durably, unless its name has one. Resolves with the text that counts. */
  add(marker: Marker): Promise<string | undefined>;
}

/** A record that may be deleted from `dueMs` on. */
export interface DueRecord {
  readonly dueMs: number;
  /** The ticket's key in the store. */
  readonly ticket: string;
  /** If true, only the outcome is deleted, because no marker shows that the effect began. */
  readonly keepsBegun: boolean;
}

/** What a store needs for its records to be pruned. Each step may be repeated, also by several processes at once. */
export interface StorePruning {
  /** Schedules a record's deletion, and writes the marker that keeps its outcome. */
  schedule(record: DueRecord, end?: Marker): Promise<void>;
  /** Deletes up to `limit` records that are due. */
  prune(nowMs: number, limit: number): Promise<void>;
  /** Lists the keys of recorded tickets that start with `prefix`, in a fixed order, and after the key `after`. */
  tickets(prefix: string, after: string, limit: number): Promise<readonly string[]>;
  note(name: string): Promise<string | undefined>;
  setNote(name: string, text: string): Promise<void>;
}

/**
 * Thrown by an effect to report a known outcome: `no_effect` if nothing happened, or `failed`. The message becomes the
 * ticket's public reason. After any other error, the ticket becomes `unsure`, unless the store rolls the effect back.
 */
export class EffectError extends SwarmError {
  override readonly name = 'EffectError';

  /**
   * Creates the error. `cost` is charged only for the outcome `failed`, and defaults to the cost of a successful call.
   */
  constructor(
    readonly outcome: 'failed' | 'no_effect',
    message: string,
    readonly cost?: number,
  ) {
    super(message);
  }
}

/**
 * An executor's durable record of the tickets that it has run. All processes with the same `id` must share the record.
 */
export interface TicketStore<Transaction = undefined> {
  /** The store's permanent id: 1 to 64 letters, digits or `_ . : -`. */
  readonly id: string;
  /** True if an error from `work` undoes everything that `work` did. */
  readonly rollsBack: boolean;
  /**
   * Runs `work` and stores its outcome, unless the store already has a record of the ticket. Errors from `work`
   * propagate. If the store rolls back the transaction, no record remains, and a later call runs `work` again.
   *
   * - If the store already has an outcome for the ticket, it resolves with that outcome.
   * - If an earlier run was interrupted and not rolled back, it resolves with `begun`.
   * - If the store has recorded a higher fence for the resource, it stores {@link STALE_FENCE} and does not run `work`.
   * - If another call is running the same ticket, it waits for that call. `signal` aborts only this wait.
   */
  once(
    grant: StoredGrant,
    work: (transaction: Transaction) => Promise<StoredOutcome>,
    signal?: AbortSignal,
  ): Promise<StoredOutcome | 'begun'>;
  /**
   * Rejects if the store is unavailable. `withTicket` calls it before it starts a ticket, so that an outage does not
   * use up the approval.
   */
  check?(): Promise<void>;
  /**
   * Reads the record of a ticket without writing or waiting. Resolves with `running` while a call runs its effect, with
   * `begun` after an interrupted run, and with undefined if there is no record.
   */
  inspect?(grant: StoredGrant): Promise<StoredOutcome | 'begun' | 'running' | undefined>;
  /** The same database as a store that runs effects outside transactions. `requireApproval` uses it. */
  readonly withoutTransaction?: TicketStore;
  /** Set by the built-in stores. Any other store receives its markers through `once`, like the records of tickets. */
  readonly markers?: StoreMarkers;
  /** Set by the built-in stores that `requireApproval` accepts. */
  readonly pruning?: StorePruning;
}

/** The outcome that a store records for a ticket whose resource has already seen a higher fence. */
export const STALE_FENCE: StoredOutcome = {
  outcome: 'no_effect',
  cost: 0,
  reason: 'the resource has seen a later ticket',
};

/** The outcome of a ticket whose kind and key the store has run under another ticket. */
export const KEY_TAKEN = {
  outcome: 'no_effect',
  cost: 0,
  reason: 'the store has run this key under another ticket',
} as const satisfies StoredOutcome;
