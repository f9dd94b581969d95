import type { TimedTable } from '../tickets/heartbeat-store';
import type { TicketTable } from '../tickets/transaction-store';

/** An open transaction: its writes, and a promise that resolves when it ends. */
export interface Session {
  readonly writes: Map<string, string>;
  readonly ended: Promise<void>;
}

/** A database at READ COMMITTED: reads see committed rows and lock nothing, and a write locks its key until the transaction ends. */
export class ReadCommitted {
  readonly rows = new Map<string, string>();
  /** A hook that runs before each commit that has writes. Throw from it to make the commit fail. */
  beforeCommit: (session: Session) => void = () => undefined;
  /** Called when a write has to wait for a lock. */
  onWait: () => void = () => undefined;
  private readonly locks = new Map<string, Session>();

  /**
   * Returns a table in this database. Use different values of `id` to simulate different processes: a store queues
   * calls with the same id, but runs calls with different ids concurrently.
   */
  table(id: string): TicketTable<Session> {
    return {
      id,
      transaction: (work) => this.transaction(work),
      get: ({ writes }, key) => writes.get(key) ?? this.rows.get(key),
      put: (session, key, value) => this.put(session, key, value),
    };
  }

  private async put(session: Session, key: string, value: string): Promise<void> {
    for (let holder; (holder = this.locks.get(key)) !== undefined && holder !== session;) {
      this.onWait();
      await holder.ended;
    }
    this.locks.set(key, session);
    session.writes.set(key, value);
  }

  private async transaction<T>(work: (session: Session) => Promise<T>): Promise<T> {
    const end = deferred();
    const session = { writes: new Map<string, string>(), ended: end.promise };
    try {
      const result = await work(session);
      if (session.writes.size > 0) this.beforeCommit(session);
      for (const [key, value] of session.writes) this.rows.set(key, value);
      return result;
    } finally {
      for (const [key, holder] of this.locks) if (holder === session) this.locks.delete(key);
      end.resolve();
    }
  }
}

/** Returns a promise and the function that resolves it. */
export const deferred = (): PromiseWithResolvers<void> => Promise.withResolvers();

/** Adds this process's clock to a table, as the clock of a database that started at `startedMs`. */
export const timed = <Transaction>(table: TicketTable<Transaction>, startedMs = 0): TimedTable<Transaction> => ({
  id: table.id,
  transaction: (work) => table.transaction(work),
  get: (transaction, key) => table.get(transaction, key),
  put: (transaction, key, value) => table.put(transaction, key, value),
  // Pruning is tested with PostgreSQL.
  keys: () => Promise.resolve([]),
  delete: () => Promise.resolve(),
  clock: () => Promise.resolve({ nowMs: performance.now(), startedMs }),
});
