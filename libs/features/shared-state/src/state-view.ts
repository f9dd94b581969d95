import type { Envelope } from '@concordat/protocol';
import type { AppIdentity, RunObserver } from './applications/run-observer';
import type { ChangeView } from './changes/change-handler';
import type { ClientsView } from './clients/types';
import type { Changes, Scan, WatchQuestion } from './history';
import type { VoteGeneration } from './keep-alive/vote-generations';
import type { Lease } from './leases';
import type { Limits } from './limits';
import type { Namespace } from './namespaces';
import type { OperationWith } from './operations/table';
import type { Evaluation } from './reads/evaluation';
import type { ReadQuestion } from './reads/question';
import type { List } from './requests';
import type { Entry, LockState, Outcomes, Result } from './results';
import type { Scope } from './scopes/scope';
import type { TicketView } from './tickets/ticket-handler';

/** The current size of the state, for comparison with its limits. */
export interface Usage {
  readonly bytes: number;
  readonly keys: number;
  readonly leases: number;
  readonly history_bytes: number;
  /** The lowest `after` revision that a watch request may use. */
  readonly compacted: number;
}

/** A request that never changes the state. */
export type ReadOperation = OperationWith<{ read: string }>;

/** Read-only access to one member's current copy of the shared state. */
export interface StateView {
  readonly revision: number;
  readonly limits: Limits;
  readonly usage: Usage;
  /** The size of all idempotency records, which `usage` does not include. */
  readonly idempotencyBytes: number;
  /** All leases, in ascending order of id. */
  readonly leases: ReadonlyMap<number, Lease>;
  readonly namespaces: readonly Namespace[];
  readonly deployedApps: readonly AppIdentity[];
  readonly tickets: TicketView;
  readonly operatorChanges: ChangeView;
  readonly clients: ClientsView;
  /** These two are not part of the agreed state. */
  runObserver: RunObserver | undefined;
  onLeaseExpired: (() => void) | undefined;
  /** Loads the code of all applications. A failure of the sandbox goes to `runObserver`. */
  preloadApps(): void;
  /** Returns a member's current vote generation (Spec §14.12), if it has begun one. */
  voteGeneration(node: string): VoteGeneration | undefined;
  /** Returns what the client with this id may read. Without an id, that is everything. */
  scopeOf(reader: string | undefined): Scope;
  /** Returns the result that a validated read would have for the client `reader`, at the log time `time`. */
  resultFor(reader: string | undefined, read: ReadOperation, time: number): Result;
  /** Returns true if an operator owns the signer of the envelope. See `Callers.ownerOf`. */
  isFromOperator(envelope: Envelope): boolean;
  /** Returns true if every request of an envelope acts for the client's current key. */
  actsOnlyFor(client: string, envelope: Envelope): boolean;
  get(key: string): Entry | null;
  list(question: Omit<List, 'op'>): Outcomes['list'];
  lock(name: string): LockState;
  /**
   * Returns the fence with which a lease holds a lock, 0 if the lease is waiting, or undefined if it is not in the
   * queue.
   */
  fenceOf(name: string, lease: number): number | undefined;
  /** Returns the fences of a lock's holders by lease id. */
  fences(name: string): ReadonlyMap<number, number>;
  /** Returns the names of held locks that have the prefix and sort after `after`, in ascending order. */
  lockNames(prefix: string, after?: string, scope?: Scope): Iterable<string>;
  /** Returns the changes that match a watch request, or undefined if some of them were already discarded. */
  changes(question: WatchQuestion): Changes | undefined;
  /** Like `changes`, but also returns the number of history bytes scanned. */
  scan(question: WatchQuestion): Scan | undefined;
  /**
   * Evaluates the questions of one round of unordered reads, and changes nothing. Each question has the work limit of
   * an envelope. The questions after the one that exceeds the round's limit are omitted.
   */
  evaluate(questions: readonly ReadQuestion[]): Evaluation[];
}
