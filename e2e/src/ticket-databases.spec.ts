import { join } from 'node:path';
import { withTicket, postgresStore, transactionStore } from '@concordat/client';
import { until } from '@concordat/until';
import { Client, type PoolClient } from 'pg';
import {
  CONFLICT,
  DISCONNECT,
  itSurvivesKills,
  order,
  outsideOrder,
  payer,
  pool,
  postgres,
  start,
  swarm,
  timesPaid,
  useBank,
} from './testing/bank';
import type { Order } from './testing/database-executor';
import type { Postgres } from './testing/postgres';

useBank();

/** Returns a SQL statement that runs `fault` on its first execution only. */
async function firstTime(fault: string): Promise<string> {
  const { rows } = await pool.query<{ next: string }>("SELECT nextval('tries') + 1 AS next");
  return `SELECT until_try(${rows[0]!.next}, '${fault}')`;
}

const lockWaiters = (count: number): Promise<true> =>
  until(`${count} transactions wait for a lock`, async () => {
    const { rows } = await pool.query('SELECT FROM pg_locks WHERE NOT granted');
    return rows.length >= count;
  });

describe('a ticket executor that records its runs in a user-defined PostgreSQL table', () => {
  const storeAt = (level: string) =>
    transactionStore<PoolClient>({
      id: 'bank',
      async transaction(work) {
        const client = await pool.connect();
        try {
          await client.query(`BEGIN ISOLATION LEVEL ${level}`);
          const result = await work(client);
          await client.query('COMMIT');
          return result;
        } catch (thrown) {
          await client.query('ROLLBACK');
          throw thrown;
        } finally {
          client.release();
        }
      },
      get: async (client, key) =>
        (await client.query<{ value: string }>('SELECT value FROM own_tickets WHERE key = $1', [key])).rows[0]?.value,
      put: (client, key, value) =>
        client.query('INSERT INTO own_tickets VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = $2', [
          key,
          value,
        ]),
    });

  it.each(['READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE'])(
    'makes a payment only once at isolation level %s when a TypeScript and a Python client execute the same ticket concurrently',
    async (level) => {
      const other = start('Python', 'psycopg table');
      const both = await order('SELECT pg_advisory_xact_lock(1)');
      const gate = await pool.connect();
      await gate.query('SELECT pg_advisory_lock(1)');
      const first = other.execute(both);
      await lockWaiters(1);
      const second = withTicket(payer, { kind: 'transfer', store: storeAt(level) }, async (_, { transaction }) => {
        for (const sql of both.statements) await transaction.query(sql);
      })(both.ticket, { invoice: both.invoice });
      await lockWaiters(2).finally(() => gate.release(true));
      const answers = await Promise.all([first, second]);
      expect(await timesPaid(both)).toBe(1);
      expect(answers).toMatchObject([false, true].map((repeated) => ({ result: both.invoice, repeated })));
    },
  );
});

describe('the built-in PostgreSQL store that records ticket executions', () => {
  it.each([
    ['TypeScript', 'pg pool', [CONFLICT, DISCONNECT]],
    ['Python', 'psycopg pool', [CONFLICT, DISCONNECT]],
    ['Python', 'psycopg2 pool', [CONFLICT, DISCONNECT]],
    ['Python', 'psycopg', [CONFLICT]],
    ['Python', 'psycopg2', [CONFLICT]],
  ] as const)(
    'retries aborted transactions, and keeps a failed execution from affecting concurrent ones (language: %s, driver: %s)',
    async (language, driver, faults) => {
      const executor = start(language, driver);
      for (const fault of faults) {
        const retried = await order(await firstTime(fault));
        expect(await executor.execute(retried)).toEqual({ result: retried.invoice, repeated: false });
        expect(await timesPaid(retried)).toBe(1);
      }
      const slow = 'SELECT pg_sleep(0.05)';
      const orders = await Promise.all([order(slow), order(slow, 'SELECT 1 / 0'), order('COMMIT', 'SELECT 1 / 0')]);
      const answers = await Promise.all([...orders, orders[0]].map((each) => executor.execute(each)));
      expect(answers.map(({ code }) => code)).toEqual([undefined, 'NO_EFFECT', 'UNSURE', undefined]);
      expect(await Promise.all(orders.map(timesPaid))).toEqual([1, 0, 1]);
    },
  );

  it("keeps one execution's error or rollback from affecting concurrent executions on the same database connection", async () => {
    const client = new Client(postgres.url);
    await client.connect();
    const store = await postgresStore(client);
    const slow = 'SELECT pg_sleep(0.05)';
    const orders = await Promise.all([order(slow), order(slow, 'SELECT 1 / 0'), order('ROLLBACK'), order(slow)]);
    const codes = orders.map(({ ticket, invoice, statements }) =>
      withTicket(payer, { kind: 'transfer', store }, async (_, { transaction }) => {
        for (const sql of statements) await transaction.query(sql);
      })(ticket, { invoice }).then(
        () => 'done',
        (thrown: unknown) => (thrown as { code?: string }).code,
      ),
    );
    expect(await Promise.all(codes).finally(() => client.end())).toEqual(['done', 'NO_EFFECT', 'UNSURE', 'done']);
    expect(await Promise.all(orders.map(timesPaid))).toEqual([1, 0, 0, 1]);
  });

  itSurvivesKills(40);
});

describe('the PostgreSQL ticket store and the connection that it shares with effects', () => {
  const DRIVERS = [
    ['TypeScript', 'pg pool of one'],
    ['Python', 'psycopg pool of one'],
    ['Python', 'psycopg2'],
  ] as const;
  const SETTINGS = [
    'search_path = tenant',
    'ROLE clerk',
    'SESSION AUTHORIZATION clerk',
    'statement_timeout = 1',
    'transaction_read_only = on',
    'default_transaction_read_only = on',
    'synchronous_commit = off',
    "client_encoding = 'LATIN1'",
  ];
  let pgBouncer: Postgres;
  beforeAll(async () => {
    pgBouncer = await postgres.startPgBouncer();
    await postgresStore(pool);
    await pool.query(`CREATE ROLE clerk; CREATE SCHEMA tenant; CREATE TABLE tenant.entries ();
      CREATE FUNCTION checked() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN EXECUTE TG_ARGV[0]; RETURN NULL; END $$;
      CREATE CONSTRAINT TRIGGER needs_search_path AFTER INSERT ON tenant.entries INITIALLY DEFERRED
        FOR EACH ROW EXECUTE FUNCTION checked('SELECT FROM entries');
      CREATE TRIGGER needs_settings AFTER UPDATE ON concordat_tickets EXECUTE FUNCTION checked($$ SELECT 1 / (
        concat(current_setting('synchronous_commit'), current_setting('statement_timeout'), pg_client_encoding())
        = 'on0UTF8')::int $$)`);
  });
  afterAll(() => pgBouncer.stop());

  it.each(DRIVERS)('retries only the failures of its own transaction (%s, %s)', async (language, driver) => {
    const executor = start(language, driver);
    for (const fault of [CONFLICT, DISCONNECT]) {
      const foreign = { ...(await order(fault)), via: 'another connection' } as const;
      expect([await executor.execute(foreign), await timesPaid(foreign)]).toEqual([{ code: 'NO_EFFECT' }, 1]);
    }
    const own = { ...(await order(await firstTime(CONFLICT))), via: 'savepoint' } as const;
    expect([(await executor.execute(own)).result, await timesPaid(own)]).toEqual([own.invoice, 1]);
    const forbidden = await order('SET TRANSACTION READ ONLY', 'INSERT INTO paid VALUES (0)');
    expect(await executor.execute(forbidden)).toEqual({ code: 'NO_EFFECT' });
  });

  it.each(DRIVERS)(
    'waits for the standbys although `synchronous_commit` is `local` (%s, %s)',
    async (language, driver) => {
      const url = new URL(postgres.url);
      url.search += `${url.search && '&'}options=-c%20synchronous_commit%3Dlocal`;
      const each = await order();
      expect(await start(language, driver, url.href).execute(each)).toEqual({ result: each.invoice, repeated: false });
    },
  );

  it.each(DRIVERS)('stores outcomes behind PgBouncer whatever the effects set (%s, %s)', async (language, driver) => {
    const pair = [start(language, driver, pgBouncer.url), start(language, driver, pgBouncer.url)] as const;
    const orders = await Promise.all([
      order('CREATE TEMP TABLE IF NOT EXISTS concordat_tickets (key text PRIMARY KEY, value text)'),
      order('SET LOCAL search_path = tenant', 'INSERT INTO entries DEFAULT VALUES'),
      ...SETTINGS.flatMap((setting) => [order(`SET LOCAL ${setting}`), order(`SET ${setting}`)]),
      // This effect needs PgBouncer's only connection, so it would block if the store held it.
      outsideOrder(),
    ]);
    for (const each of orders) {
      const answers = [await pair[0].execute(each), await pair[1].execute(each)];
      const expected = [false, true].map((repeated) => ({ result: each.invoice, repeated }));
      expect([each.statements, answers, await timesPaid(each)]).toEqual([each.statements, expected, 1]);
    }
  });
});

it('TypeScript and Python executors share a SQLite store, and one takes over when the other is killed', async () => {
  const file = join(swarm.folder, 'bank.db');
  const pair = [start('TypeScript', 'node:sqlite', file), start('Python', 'sqlite3', file)] as const;
  // The UNIQUE constraint makes a second payment of the same invoice fail.
  const create = 'CREATE TABLE IF NOT EXISTS paid (invoice UNIQUE)';
  const withTable = (each: Order): Order => ({ ...each, statements: [create, ...each.statements] });
  const orders = (await Promise.all([order(), order(), order(), order('SELECT * FROM missing')])).map(withTable);
  for (const answers of await Promise.all(pair.map((one) => Promise.all(orders.map((each) => one.execute(each))))))
    expect(answers.map(({ result, code }) => result ?? code)).toEqual([
      ...orders.slice(0, 3).map(({ invoice }) => invoice),
      'NO_EFFECT',
    ]);
  for (const one of pair) {
    const changing = await order('CREATE TEMP TABLE concordat_tickets (key, value)', 'PRAGMA query_only = ON');
    expect(await one.execute(changing)).toEqual({ result: changing.invoice, repeated: false });
  }
  const last = await order();
  expect(await pair[1].execute({ ...last, hangs: true })).toEqual({ hanging: true });
  const busy = pair[0].execute(last);
  await pair[1].kill();
  expect(await busy).toEqual({ result: last.invoice, repeated: false });
});

it.each([
  ['TypeScript', 'Python'],
  ['Python', 'TypeScript'],
] as const)(
  'while a %s client executes a ticket, a %s client sharing its execution records gets STILL_RUNNING, then "outcome unknown" once the first is killed',
  async (one, two) => {
    const running = start(one, 'files', join(swarm.folder, 'files'));
    const asking = start(two, 'files', join(swarm.folder, 'files'));
    const both = { ...(await order()), statements: [] };
    expect(await running.execute({ ...both, hangs: true })).toEqual({ hanging: true });
    expect(await asking.execute({ ...both, waitMs: 300 })).toEqual({ code: 'STILL_RUNNING' });
    const waiting = asking.execute(both);
    await running.kill();
    expect(await waiting).toEqual({ code: 'UNSURE' });
  },
);
