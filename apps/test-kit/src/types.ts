import type { SwarmClient, TicketStore } from '@concordat/client';
import type { AdmitClient, PolicyTerms, Ticket } from '@concordat/shared-state';

/** The admission of a client. `role: 'restricted'` limits it to its own keys and tickets. */
export type TestClientOptions = Pick<AdmitClient, 'name' | 'role' | 'quota' | 'expires_at'>;

type AsyncDisposeKey = SymbolConstructor extends { readonly asyncDispose: infer Key } ? Extract<Key, symbol> : never;

/** A swarm of one member in this process, for tests (docs/unit-tests.md). `await using` closes it. */
export interface TestSwarm extends Record<AsyncDisposeKey, () => Promise<void>> {
  /** A client for the code under test. */
  readonly client: SwarmClient;
  /** The client of the swarm's operator, which sets policies, budgets and namespaces, and deploys applications. */
  readonly operator: SwarmClient;
  /** The content of the swarm's genesis.json, for the functions of `@concordat/client/verify`. */
  readonly genesis: Readonly<Record<string, unknown>>;
  /** A ticket store in memory, for `withTicket`. `requireApproval` uses it by default with this swarm's clients. */
  readonly store: TicketStore;

  /** Returns another client with its own key. With `admission`, the client is admitted first. */
  connect(admission?: TestClientOptions): Promise<SwarmClient>;

  /**
   * Sets the policy of a kind. By default, every client that exists now may request and execute its tickets, and a
   * ticket needs one call of `approve`.
   */
  setPolicy(kind: string, terms?: Partial<PolicyTerms>): Promise<void>;
  /** Resolves with the oldest ticket of the kind that waits for votes, as soon as there is one. */
  pendingTicket(kind: string): Promise<Ticket>;
  /** Votes for a ticket as the default approver, and resolves with the changed ticket. */
  approve(ticket: Ticket): Promise<Ticket>;
  /** Votes against a ticket as the default approver, and resolves with the changed ticket. */
  reject(ticket: Ticket, reason?: string): Promise<Ticket>;

  /** Returns the swarm's time in milliseconds since 1970: `Date.now()` plus all advances. It never goes back. */
  now(): number;
  /**
   * Moves the swarm's clock forward, and resolves when the tickets and leases that are due have expired. Clients keep
   * every lock and lease that they are renewing. The timeouts of calls, such as `waitMs`, do not advance.
   */
  advance(ms: number): Promise<void>;
  /**
   * Expires the lease of each holder of a lock, semaphore or election. Resolves when their signals have aborted.
   * Rejects if there is no holder.
   */
  loseLock(name: string): Promise<void>;

  /** Closes all clients, and stops the swarm. It aborts the signals of running functions, but does not wait for them. */
  close(): Promise<void>;
}
