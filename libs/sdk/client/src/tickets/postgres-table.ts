import { randomUUID } from 'node:crypto';
import { SwarmError } from '../swarm/errors';
import { SILENCE_MS, type TimedTable } from './heartbeat-store';
import { checkingId, ID_KEY } from './transaction-store';
import { Turns } from './turns';

/** The part of a `pg` `Pool` or connected `Client` that `postgresStore` uses. */
export interface PostgresConnection {
  /** Runs an SQL statement with positional parameters. */
  query(text: string, values?: string[]): Promise<{ readonly rows: readonly unknown[]; readonly command?: string }>;
}

/** The table `concordat_tickets`. `transaction` is for short work: it is READ COMMITTED, and must not be left idle. */
export interface PostgresTable extends TimedTable<PostgresConnection> {
  /** The table's quoted name with its schema, which neither `search_path` nor a temporary table can redirect. */
  readonly name: string;
  /** Runs a transaction with the connection's own isolation level and timeouts. It does not check the store's id. */
  readonly effectTransaction: <T>(work: (client: PostgresConnection) => Promise<T>) => Promise<T>;
}

interface Client extends PostgresConnection {
  on?(event: 'error', listener: () => void): unknown;
  getTransactionStatus?(): string | null;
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
  "BEGIN; SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') IN ('off', 'local')";
/** The timeout releases the row locks of a process whose machine disappears during the transaction. */
const BEGIN_SHORT = `${BEGIN.replace('BEGIN', 'BEGIN ISOLATION LEVEL READ COMMITTED')};
  SET LOCAL idle_in_transaction_session_timeout = ${3 * SILENCE_MS}`;
/**
 * The statement that takes an advisory lock for the setup. The lock is needed because concurrent CREATE TABLE
 * statements can fail even with IF NOT EXISTS. The Python client takes the same lock.
 */
const SETUP_LOCK = "SELECT pg_advisory_xact_lock(hashtext('concordat_tickets'))";
/** Finds the table on the `search_path`, and ignores temporary tables. */
const FIND = `SELECT quote_ident(nspname) || '.concordat_tickets' AS name
  FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
  WHERE relname = 'concordat_tickets' AND relpersistence <> 't' AND nspname = ANY (current_schemas(false))
  ORDER BY array_position(current_schemas(false), nspname) LIMIT 1`;
const CLOCK = `SELECT json_build_array(round(extract(epoch FROM clock_timestamp()) * 1000),
  round(extract(epoch FROM pg_postmaster_start_time()) * 1000))::text AS times`;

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

async function transact<T>(source: Client, begin: string, work: Work<T>): Promise<T> {
  if (!isPool(source))
    return connections.run(source, () => {
      // An effect that runs without the store's transaction may have begun its own, which a heartbeat must not commit.
      if (begin === BEGIN_SHORT && ['T', 'E'].includes(source.getTransactionStatus?.() ?? ''))
        throw new SwarmError("the store's connection is in a transaction: commit it, or give the store a pool");
      return inTransaction(source, begin, work);
    });
  const client = await source.connect();
  return inTransaction(client, begin, work, (isBroken) => client.release(isBroken));
}

const rowsOf = (name: string): Pick<PostgresTable, 'get' | 'put'> => ({
  async get(client, key) {
    const { rows } = await client.query(`SELECT value FROM ${name} WHERE key = $1`, [key]);
    return (rows[0] as { readonly value: string } | undefined)?.value;
  },
  put: (client, key, value) =>
    client.query(
      `INSERT INTO ${name} (key, value) VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = excluded.value`,
      [key, value],
    ),
});

const prunableRowsOf = (name: string): Pick<PostgresTable, 'keys' | 'delete'> => ({
  async keys(client, { prefix, after, before }, limit) {
    const range = `key > $1 AND key < $2 AND key LIKE $3 ORDER BY key LIMIT ${limit}`;
    const { rows } = await client.query(`SELECT key FROM ${name} WHERE ${range}`, [after, before, `${prefix}%`]);
    return (rows as readonly { readonly key: string }[]).map(({ key }) => key);
  },
  delete: (client, keys) =>
    client.query(`DELETE FROM ${name} WHERE key = ANY (string_to_array($1, ' '))`, [keys.join(' ')]),
});

const clock: PostgresTable['clock'] = async (client) => {
  const [{ times }] = (await client.query(CLOCK)).rows as [{ readonly times: string }];
  const [nowMs, startedMs] = JSON.parse(times) as [number, number];
  return { nowMs, startedMs };
};

/** Creates the table and the store's id if necessary. */
async function setUp(client: Client): Promise<Pick<PostgresTable, 'id' | 'name'>> {
  await client.query(SETUP_LOCK);
  const find = async (): Promise<string | undefined> =>
    ((await client.query(FIND)).rows[0] as { readonly name: string } | undefined)?.name;
  // Check first, so that a role without permission to create tables can use an existing table.
  if ((await find()) === undefined)
    await client.query('CREATE TABLE IF NOT EXISTS concordat_tickets (key text PRIMARY KEY, value text NOT NULL)');
  const name = await find();
  if (name === undefined)
    throw new SwarmError('the table concordat_tickets would be temporary: remove pg_temp from the search_path');
  const rows = rowsOf(name);
  const known = await rows.get(client, ID_KEY);
  const id = known ?? randomUUID();
  if (id !== known) await rows.put(client, ID_KEY, id);
  return { id, name };
}

/** Opens the table, and creates it if necessary. It keeps no state in a session, so it works behind PgBouncer. */
export async function postgresTable(source: PostgresConnection): Promise<PostgresTable> {
  surviveIdleErrors(source);
  const { id, name } = await transact(source, BEGIN_SHORT, setUp);
  return {
    ...checkingId<PostgresConnection>({
      id,
      ...rowsOf(name),
      transaction: (work) => transact(source, BEGIN_SHORT, work),
    }),
    ...prunableRowsOf(name),
    name,
    clock,
    effectTransaction: (work) => transact(source, BEGIN, work),
  };
}
