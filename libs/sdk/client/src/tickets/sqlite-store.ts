import { randomUUID } from 'node:crypto';
import { checkSurplus } from '../options/check-options';
import { pause, TIMEOUT_MS } from '../swarm/waiting';
import { isTransient } from './database-errors';
import type { TicketStore } from './ticket-store';
import { ID_KEY, builtInStore } from './transaction-store';
import { Turns } from './turns';

/**
 * The part of a `DatabaseSync` of `node:sqlite`, or a `Database` of `better-sqlite3`, that {@link sqliteStore} uses.
 */
export interface SqliteDatabase {
  /** Runs SQL statements that return no rows. */
  exec(sql: string): unknown;
  /** Prepares an SQL statement with positional parameters. */
  prepare(sql: string): { get(...values: string[]): unknown; run(...values: string[]): unknown };
}

/**
 * The settings that make a commit survive a power failure, which is required before the outcome is reported to the
 * swarm. macOS needs `fullfsync`, because a plain fsync leaves the data in the drive's cache.
 */
const DURABLE = 'PRAGMA synchronous = EXTRA; PRAGMA fullfsync = ON';
/** Restores the settings that the store needs and that an effect can change inside a transaction. */
const AFTER_EFFECT = 'PRAGMA query_only = OFF; PRAGMA fullfsync = ON';
const SETUP_PAUSE_MS = 50;

/**
 * Serializes transactions per database file, not per connection. The SQLite drivers block the thread while they wait
 * for a lock. If another connection in this process held the lock, the process would deadlock.
 */
const files = new Turns<string>();

function transact<T>(database: SqliteDatabase, file: string, work: () => Promise<T>): Promise<T> {
  return files.run(file, async () => {
    database.exec('BEGIN IMMEDIATE');
    try {
      const result = await work();
      database.exec('COMMIT');
      return result;
    } catch (thrown) {
      try {
        database.exec('ROLLBACK');
      } catch {
        // After some errors, such as a full disk, SQLite has rolled back already.
      }
      throw thrown;
    }
  });
}

function get(database: SqliteDatabase, key: string): string | undefined {
  const row = database.prepare('SELECT value FROM main.concordat_tickets WHERE key = ?').get(key);
  return (row as { readonly value: string } | undefined)?.value;
}

const put = (database: SqliteDatabase, key: string, value: string): unknown =>
  database.prepare('REPLACE INTO main.concordat_tickets (key, value) VALUES (?, ?)').run(key, value);

async function open<Database extends SqliteDatabase>(database: Database): Promise<TicketStore<Database>> {
  // The first row is that of the main database.
  const { file } = database.prepare('PRAGMA database_list').get() as { readonly file: string };
  if (!file) throw new TypeError('sqliteStore requires a database in a file, because a store must survive a restart');
  await files.run(file, () => Promise.resolve(database.exec(DURABLE)));
  const id = await transact(database, file, () => {
    database.exec('CREATE TABLE IF NOT EXISTS concordat_tickets (key TEXT PRIMARY KEY, value TEXT NOT NULL)');
    const known = get(database, ID_KEY) ?? randomUUID();
    put(database, ID_KEY, known);
    return Promise.resolve(known);
  });
  return builtInStore<Database>(
    {
      id,
      get,
      put,
      transaction: (work) => transact(database, file, () => work(database)),
    },
    (_, effect) => effect().finally(() => database.exec(AFTER_EFFECT)),
  );
}

/**
 * Opens a ticket store in the SQLite table `concordat_tickets`, and creates the table if necessary.
 *
 * The effect must write through `context.transaction`, and must not commit or roll back. Its writes then commit
 * atomically with the ticket's outcome. TypeScript and Python executors may share the file. Never use a copy of the
 * file alongside the original.
 *
 * @param database A dedicated connection of `node:sqlite` or `better-sqlite3` to a file. Calls run on it one at a time.
 * @example
 * ```ts
 * const store = await sqliteStore(new DatabaseSync('bank.db'));
 * const pay = withTicket(swarm, { kind: 'pay', store }, (payment: Payment, { transaction }) => {
 *   transaction.prepare('INSERT INTO payments (cents) VALUES (?)').run(payment.cents);
 * });
 * ```
 */
export async function sqliteStore<Database extends SqliteDatabase>(
  database: Database,
  ...surplus: []
): Promise<TicketStore<Database>> {
  checkSurplus('sqliteStore', surplus);
  if (typeof (database as Partial<Database> | null | undefined)?.prepare !== 'function')
    throw new TypeError('sqliteStore requires an open database of node:sqlite or better-sqlite3');
  const deadlineMs = performance.now() + TIMEOUT_MS;
  for (;;) {
    try {
      return await open(database);
    } catch (thrown) {
      if (!isTransient(thrown) || performance.now() > deadlineMs) throw thrown;
      await pause(SETUP_PAUSE_MS, undefined);
    }
  }
}
