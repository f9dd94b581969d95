import { SwarmError } from '../swarm/errors';
import { Turns } from './turns';

/** A user's function that runs `work` in a transaction. */
type Transact<Transaction> = <T>(work: (transaction: Transaction) => Promise<T>) => Promise<T>;

/** What SQLite answers to a second BEGIN on one connection. PostgreSQL only warns, and merges both transactions. */
const NESTED_BEGIN = /cannot start a transaction within a transaction/;

/**
 * A user's `transaction` may give all calls the same connection, where one call's COMMIT or ROLLBACK would end the transaction of another.
 * Transactions overlap until two of them meet on one connection. The second then starts again, and from then on they take turns.
 */
class Transactions {
  private isShared = false;
  /** Those that began before the connection was known to be shared. */
  private readonly overlapping = new Set<Promise<unknown>>();
  /** The end of the transaction that is using each connection. */
  private readonly holders = new Map<unknown, Promise<unknown>>();
  private readonly turns = new Turns<undefined>();

  async run<Transaction, T>(
    transact: Transact<Transaction>,
    work: (transaction: Transaction) => Promise<T>,
  ): Promise<T> {
    const done = this.isShared ? undefined : await this.tryOverlapping(transact, work);
    if (done !== undefined) return done.result;
    return this.turns.run(undefined, async () => {
      await Promise.allSettled(this.overlapping);
      return transact(work);
    });
  }

  /** Resolves with undefined if `work` has not run because the connection is shared. */
  private async tryOverlapping<Transaction, T>(
    transact: Transact<Transaction>,
    work: (transaction: Transaction) => Promise<T>,
  ): Promise<{ readonly result: T } | undefined> {
    const held = new Set<unknown>();
    const enter = async (connection: Transaction): Promise<T> => {
      const holder = held.has(connection) ? undefined : this.holders.get(connection);
      if (holder !== undefined || (this.isShared && held.size === 0)) {
        this.isShared = true;
        // The ROLLBACK that follows this error must not come before the other transaction's end.
        await Promise.allSettled([holder]);
        throw new SwarmError('two transactions of a ticket store share a connection: this one starts again');
      }
      // Without a value, as where an ORM finds the transaction by itself, nothing tells connections apart.
      if (connection !== undefined) this.holders.set(connection, call);
      held.add(connection);
      return work(connection);
    };
    const call: Promise<T> = Promise.resolve().then(() => transact(enter));
    this.overlapping.add(call);
    try {
      return { result: await call };
    } catch (thrown) {
      if (held.size === 0 && NESTED_BEGIN.test(String(thrown))) this.isShared = true;
      if (held.size === 0 && this.isShared) return undefined;
      throw thrown;
    } finally {
      this.overlapping.delete(call);
      for (const connection of held) this.holders.delete(connection);
    }
  }
}

/** By the id of the store, as a program may make a store for each call. */
const stores = new Map<string, Transactions>();

/** `transact`, made safe for a connection that overlapping calls share. */
export function keptApart<Transaction>(storeId: string, transact: Transact<Transaction>): Transact<Transaction> {
  const transactions = stores.get(storeId) ?? new Transactions();
  stores.set(storeId, transactions);
  return (work) => transactions.run(transact, work);
}
