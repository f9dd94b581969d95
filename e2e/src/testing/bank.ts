import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { connect, type SwarmClient } from '@concordat/client';
import { createKeyFile } from '@concordat/crypto';
import { genesisToJson } from '@concordat/protocol';
import { Random } from '@concordat/simulator';
import { Pool } from 'pg';
import { DatabaseExecutor, type ExecutorPlan, type Order } from './database-executor';
import { ensuredPostgresPython, type PostgresPython } from './ensured';
import { Postgres } from './postgres';
import { SEED } from './seed';
import { sharedSwarm, type SwarmAccess } from './shared-swarm';

const SCHEMA = `
CREATE TABLE paid (invoice int);
CREATE TABLE own_tickets (key text PRIMARY KEY, value text);
CREATE SEQUENCE tries;
-- Runs a statement unless the sequence has passed last_try. A sequence is not rolled back.
CREATE FUNCTION until_try(last_try bigint, statement text) RETURNS void LANGUAGE plpgsql AS
  $$ BEGIN IF nextval('tries') <= last_try THEN EXECUTE statement; END IF; END $$`;
/** A statement that aborts its transaction with a serialization failure. */
export const CONFLICT = 'DO $do$ BEGIN RAISE serialization_failure; END $do$';
/** A statement that ends its own connection. */
export const DISCONNECT = 'SELECT pg_terminate_backend(pg_backend_pid())';

/** The database server. */
export let postgres: Postgres;
/** The Python that has the database drivers. */
export let python: PostgresPython;
/** The swarm that grants the tickets. */
export let swarm: SwarmAccess;
/** The connections to the database. */
export let pool: Pool;
/** A client with the executors' key. */
export let payer: SwarmClient;
let invoices = 0;
const executors: DatabaseExecutor[] = [];

/** Registers the hooks that start and stop the database, and that set the variables of this module. */
export function useBank(): void {
  beforeAll(async () => {
    python = ensuredPostgresPython();
    postgres = await Postgres.start();
    pool = new Pool({ connectionString: postgres.url }).on('error', () => undefined);
    await pool.query(SCHEMA);
    swarm = await sharedSwarm();
    const reach = { servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) };
    const { privateKey } = createKeyFile(join(swarm.folder, 'payer.json'), 'ed25519');
    payer = await connect({ ...reach, privateKey });
    const operator = await connect({ ...reach, privateKey: swarm.operator.privateKey });
    const terms = { requesters: 'anybody', rule: 0, executors: [payer.tickets.id!], receipt_ms: 600_000 } as const;
    await operator.tickets.setPolicy({ name: 'transfer', kinds: ['transfer'], ...terms });
    await operator.close();
  });
  afterEach(() => Promise.all(executors.splice(0).map((executor) => executor.kill())));
  afterAll(async () => {
    await Promise.all([payer.close(), pool.end()]);
    await postgres.stop();
  });
}

/** Starts an executor, which is killed after the test. */
export function start(language: ExecutorPlan['language'], driver: string, place = postgres.url): DatabaseExecutor {
  const executor = new DatabaseExecutor(swarm, python, { language, driver, place });
  executors.push(executor);
  return executor;
}

/**
 * Creates a granted ticket, and returns the request that makes an executor run it. The ticket's effect inserts the
 * invoice, and then runs the SQL statements in `more`.
 */
export async function order(...more: string[]): Promise<Order> {
  const invoice = ++invoices;
  // The payer's id keeps the key distinct from those of other suites on the shared swarm.
  const key = `${payer.tickets.id!}-${invoice}`;
  const { id } = await payer.tickets.request({ kind: 'transfer', key, arguments: { invoice } });
  return { ticket: id, invoice, statements: [`INSERT INTO paid VALUES (${invoice})`, ...more] };
}

/** Like {@link order}, for an effect that commits on its own connection, outside the store's transactions. */
export const outsideOrder = async (...more: string[]): Promise<Order> => ({
  ...(await order(...more)),
  via: 'another connection',
  withoutTransaction: true,
});

/** Returns how many times the invoice has been inserted. */
export const timesPaid = async ({ invoice }: Order): Promise<number> =>
  (await pool.query('SELECT FROM paid WHERE invoice = $1', [invoice])).rows.length;

/** Defines the test that kills executors at random. `count` is the number of tickets, a multiple of 20. */
export function itSurvivesKills(count: number): void {
  it(`pays each of ${count} tickets once while both executors are killed at random (CONCORDAT_SEED=${SEED})`, async () => {
    const random = new Random(SEED);
    await pool.query(`CREATE SEQUENCE draws START ${random.below(2 ** 30) + 1}`);
    // A number from 0 to 1. Unlike PostgreSQL's random(), all connections share one series, which the seed determines.
    const draw = "(hashint8(nextval('draws')) & 65535) / 65536.0";
    // One attempt in ten is rolled back, and one in fifty loses its connection.
    const unlucky = [
      `SELECT until_try(CASE WHEN ${draw} < 0.1 THEN 1e9::bigint ELSE 0 END, '${CONFLICT}')`,
      `${DISCONNECT} WHERE ${draw} < 0.02`,
      `SELECT pg_sleep(${draw} * 0.03)`,
    ];
    const orders: Order[] = [];
    while (orders.length < count)
      orders.push(...(await Promise.all(Array.from({ length: 20 }, () => order(...unlucky)))));
    const open = new Set(orders);
    const errors: string[] = [];
    let interrupted = 0;
    /**
     * Repeatedly starts an executor and kills it while its calls are in flight. The test runs this function twice
     * concurrently, for TypeScript and for Python. Both executors take the oldest unfinished tickets, so that they
     * compete for the same tickets.
     */
    async function work(language: ExecutorPlan['language'], driver: string): Promise<void> {
      const kills = new Random(random.below(2 ** 30));
      while (open.size > 0 && errors.length === 0) {
        const executor = start(language, driver);
        expect(await executor.ready).toEqual({ ready: true });
        const queue = [...open];
        let left = 1 + kills.below(15);
        // The first kill has no delay, so that it interrupts calls however fast the machine is.
        const delayMs = interrupted === 0 ? 0 : kills.below(50);
        const lane = async (): Promise<void> => {
          for (let next; (next = queue.shift()) !== undefined;) {
            const { code, result } = await executor.execute(next);
            if (code === 'GONE') {
              interrupted++;
              return;
            }
            if (result === next.invoice) open.delete(next);
            else errors.push(`${language}: ${code ?? String(result)}`);
            if (--left === 0) void pause(delayMs).then(() => executor.kill());
          }
        };
        await Promise.all([lane(), lane(), lane(), lane()]);
      }
    }
    await Promise.all([work('TypeScript', 'pg pool'), work('Python', 'psycopg pool')]);

    expect(errors).toEqual([]);
    expect(interrupted).toBeGreaterThan(0);
    expect(await Promise.all(orders.map(timesPaid))).toEqual(orders.map(() => 1));
    const states = await Promise.all(orders.map(async ({ ticket }) => (await payer.tickets.get(ticket)).state));
    expect(states).toEqual(orders.map(() => 'done'));
  });
}
