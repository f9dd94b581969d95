import { randomUUID } from 'node:crypto';
import { SwarmError } from '../swarm/errors';
import type { TicketStore } from './ticket-store';
import { ID_KEY, builtInStore } from './transaction-store';
import { Turns } from './turns';

/** The part of a `pg` `Pool` or connected `Client` that {@link postgresStore} uses. */
export interface PostgresConnection {
  /** Runs an SQL statement with positional parameters. */
  query(text: string, values?: string[]): Promise<{ readonly rows: readonly unknown[]; readonly command?: string }>;
}

interface Client extends PostgresConnection {
  on?(event: 'error', listener: () => void): unknown;
  off?(event: 'error', listener: () => void): unknown;
}

interface Pool extends PostgresConnection {
  connect(): Promise<Client & { release(destroy: boolean): void }>;
}

type Work<T> = (client: Client) => Promise<T>;

/**
 * Begins a transaction with synchronous commit, because the client must not report a commit that the server could still
 * lose.
 */
const BEGIN =
  "BEGIN; SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off'";
const BEGIN_SETUP = BEGIN.replace('BEGIN', 'BEGIN ISOLATION LEVEL READ COMMITTED');
/**
 * The statement that takes an advisory lock for the setup. The lock is needed because concurrent CREATE TABLE
 * statements can fail even with IF NOT EXISTS. The Python client takes the same lock.
 */
const SETUP_LOCK = "SELECT pg_advisory_xact_lock(hashtext('concordat_tickets'))";
const UPSERT =
  'INSERT INTO concordat_tickets (key, value) VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = excluded.value';

/**
 * Serializes the transactions of all stores that share a connection, because a connection supports only one transaction
 * at a time.
 */
const connections = new Turns<PostgresConnection>();

/** The pools and clients to which this module has already added its error listener. */
const listenedTo = new WeakSet<Client>();

/**
 * Ignores the `error` event that `pg` emits when an idle connection breaks. Without a listener, the event would end the
 * process. If the outage continues, the next query fails and reports it.
 */
function surviveIdleErrors(source: Client): void {
  if (!listenedTo.has(source)) source.on?.('error', () => undefined);
  listenedTo.add(source);
}

const isPool = (source: PostgresConnection): source is Pool => 'totalCount' in source;

async function inTransaction<T>(
  client: Client,
  begin: string,
  work: Work<T>,
  release?: (isBroken: boolean) => void,
): Promise<T> {
  let isBroken = false;
  // Without an error listener, a broken connection would end the process.
  const onError = (): void => void (isBroken = true);
  client.on?.('error', onError);
  try {
    await client.query(begin);
    const result = await work(client);
    // If a statement in the transaction failed, COMMIT rolls back without raising an error, so check the returned
    // command tag. This happens if the effect did not await the failed statement.
    const { command } = await client.query('COMMIT');
    if (command === 'ROLLBACK') throw new SwarmError('the transaction was rolled back: one of its statements failed');
    return result;
  } catch (thrown) {
    await client.query('ROLLBACK').catch(onError);
    throw thrown;
  } finally {
    release?.(isBroken);
    // Keep the listener on a broken connection, which may emit more errors.
    if (!(isBroken as boolean)) client.off?.('error', onError);
  }
}

async function transact<T>(source: PostgresConnection, begin: string, work: Work<T>): Promise<T> {
  if (!isPool(source)) return connections.run(source, () => inTransaction(source, begin, work));
  const client = await source.connect();
  return inTransaction(client, begin, work, (isBroken) => client.release(isBroken));
}

async function get(client: PostgresConnection, key: string): Promise<string | undefined> {
  const { rows } = await client.query('SELECT value FROM concordat_tickets WHERE key = $1', [key]);
  return (rows[0] as { readonly value: string } | undefined)?.value;
}

const put = (client: PostgresConnection, key: string, value: string): Promise<unknown> =>
  client.query(UPSERT, [key, value]);

/** Creates the table and the store's id if necessary, and resolves with the id. */
async function setUp(client: Client): Promise<string> {
  await client.query(SETUP_LOCK);
  // Check first, so that a role without permission to create tables can use an existing table.
  const { rows } = await client.query("SELECT 1 WHERE to_regclass('concordat_tickets') IS NULL");
  if (rows.length > 0)
    await client.query('CREATE TABLE IF NOT EXISTS concordat_tickets (key text PRIMARY KEY, value text NOT NULL)');
  const known = await get(client, ID_KEY);
  if (known !== undefined) return known;
  const id = randomUUID();
  await put(client, ID_KEY, id);
  return id;
}

/**
 * Opens a ticket store in the PostgreSQL table `concordat_tickets`, and creates the table if necessary.
 *
 * The effect must write through `context.transaction`, and must not commit or roll back. Its writes then commit
 * atomically with the ticket's outcome. TypeScript and Python executors may share the table. Never use a copy of the
 * database alongside the original.
 *
 * @param source A `Pool` of the package `pg`, or a dedicated, connected `Client`, on which calls run one at a time.
 * @example
 * ```ts
 * const store = await postgresStore(new pg.Pool());
 * const pay = withTicket(swarm, { kind: 'pay', store }, async (payment: Payment, { transaction }) => {
 *   await transaction.query('INSERT INTO payments (cents) VALUES ($1)', [payment.cents]);
 * });
 * ```
 */
export async function postgresStore<Source extends PostgresConnection>(
  source: Source,
): Promise<TicketStore<Pick<Source, 'query'>>> {
  if (typeof (source as Partial<Source> | null | undefined)?.query !== 'function')
    throw new TypeError('postgresStore requires a Pool or a connected Client of the package pg');
  surviveIdleErrors(source);
  const id = await transact(source, BEGIN_SETUP, setUp);
  return builtInStore<PostgresConnection>({ id, get, put, transaction: (work) => transact(source, BEGIN, work) });
}
