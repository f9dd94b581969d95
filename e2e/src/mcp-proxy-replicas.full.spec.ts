import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { type AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { type SwarmClient, type Ticket } from '@concordat/client';
import { Random } from '@concordat/simulator';
import { Pool } from 'pg';
import { Postgres } from './testing/postgres';
import { permitProxy, ProxyReplica } from './testing/proxy-replica';
import { SEED } from './testing/seed';
import { sharedSwarm, type SwarmAccess } from './testing/shared-swarm';

const ACTIONS = 200;
const CONCURRENT_CALLS = 8;

let postgres: Postgres;
let pool: Pool;
let swarm: SwarmAccess;
let executor: SwarmClient;
const started: ProxyReplica[] = [];
/** The receipt of each payment that the bank has made. */
let paid: string[];
/** Runs after a payment and before its response. */
let onPayment: ((receipt: string) => Promise<void>) | undefined;

const receiptOf = (token: string, invoice: number): string => `receipt-${token}-${invoice}.`;
const fingerprintOf = (ticket: Ticket): string => /"fingerprint":"(\w+)"/.exec(ticket.arguments ?? '')![1]!;

const newestTicket = async (): Promise<Ticket> => (await executor.tickets.list({ kind: 'mcp.pay' })).tickets[0]!;

async function respond(request: IncomingMessage): Promise<object> {
  const { id, params } = (await json(request)) as { id: unknown; params?: { arguments?: { invoice: number } } };
  const invoice = params?.arguments?.invoice;
  if (invoice === undefined) return { id, result: { tools: [{ name: 'pay' }] } };
  const text = receiptOf(request.headers.authorization ?? '', invoice);
  paid.push(text);
  await onPayment?.(text);
  return { id, result: { content: [{ type: 'text', text }] } };
}

const bank = createServer((request, response) => {
  respond(request).then(
    (body) => response.setHeader('content-type', 'application/json').end(JSON.stringify({ jsonrpc: '2.0', ...body })),
    () => response.destroy(),
  );
});

function start(token = 'alice', store = postgres.url): ProxyReplica {
  const replica = new ProxyReplica(swarm, `http://127.0.0.1:${(bank.address() as AddressInfo).port}/`, store, token);
  started.push(replica);
  return replica;
}

async function payAndLose(replica: ProxyReplica, invoice: number): Promise<void> {
  expect(await replica.pay(invoice)).toMatchObject({ status: 'ran' });
  await replica.loseResponse();
}

beforeAll(async () => {
  postgres = await Postgres.start();
  pool = new Pool({ connectionString: postgres.url }).on('error', () => undefined);
  await once(bank.listen(0, '127.0.0.1'), 'listening');
  swarm = await sharedSwarm();
  executor = await permitProxy(swarm, 'pay');
});
beforeEach(() => {
  paid = [];
  onPayment = undefined;
});
afterEach(() => Promise.all(started.splice(0).map((replica) => replica.kill())));
afterAll(async () => {
  bank.close();
  await Promise.all([executor.close(), pool.end()]);
  await postgres.stop();
});

describe('MCP proxies that share a PostgreSQL store and start with empty disks', () => {
  it('return a lost result only to its caller, behind PgBouncer', async () => {
    const bouncer = await postgres.startPgBouncer();
    try {
      await payAndLose(start('alice', bouncer.url), 1001);
      const other = await start('bob', bouncer.url).pay(1001);
      expect([other.status, other.text.includes('receipt')]).toEqual(['blocked', false]);
      const replica = start('alice', bouncer.url);
      expect((await replica.pay(1001)).text).toMatch(/receipt-alice-1001.*"stored"/);
      expect(paid).toHaveLength(1);
      expect((await replica.pay(1001)).status).toBe('ran');
    } finally {
      await bouncer.stop();
    }
  });

  it('refuse calls while the database is down, without showing its password, and then recover', async () => {
    await pool.query("CREATE ROLE proxy LOGIN SUPERUSER PASSWORD 'hunter2'");
    const [{ hba_file: rules }] = (await pool.query('SHOW hba_file')).rows as [{ hba_file: string }];
    writeFileSync(rules, 'host all proxy 127.0.0.1/32 scram-sha-256\nhost all bank 127.0.0.1/32 trust\n');
    await pool.query('SELECT pg_reload_conf()');
    const replica = start('alice', postgres.url.replace('bank@', 'proxy:hunter2@'));
    await replica.pay(1002);
    await postgres.crash();
    const { text } = await replica.pay(1003).finally(() => postgres.run());
    expect(text).toContain('cannot use its PostgreSQL store');
    const mistyped = start('alice', postgres.url.replace('bank@', 'proxy:hunter22@'));
    expect((await mistyped.pay(1003)).text).toContain('password authentication failed');
    expect(text + replica.log + mistyped.log).not.toContain('hunter2');
    expect((await replica.pay(1003)).status).toBe('ran');
    await pool.query('TRUNCATE concordat_tickets');
    expect((await replica.pay(1003)).status).toBe('settled');
    expect(paid).toHaveLength(2);
  });

  it('delete their old notes, but no undelivered call and no record of a ticket', async () => {
    await payAndLose(start(), 1004);
    await pool.query(`
      UPDATE concordat_tickets SET value = regexp_replace(value, '^\\d+', '0') WHERE key LIKE 'mcp-%';
      INSERT INTO concordat_tickets SELECT 'mcp-note-' || n, '0 old' FROM generate_series(1, 2500) AS n;
      INSERT INTO concordat_tickets VALUES ('ticket-a', '"begun"'), ('mcp-result-a', '0'), ('ticket-b', '{}');
      CREATE TABLE earlier AS SELECT * FROM concordat_tickets WHERE key ~ '^(mcp-(note|result)-|ticket-.$)'`);
    await payAndLose(start(), 1005);
    const { rows } = await pool.query('SELECT key FROM earlier NATURAL JOIN concordat_tickets ORDER BY key');
    expect(rows).toEqual([{ key: 'ticket-a' }, { key: 'ticket-b' }]);
    for (const invoice of [1004, 1005]) expect((await start().pay(invoice)).status).toBe('stored');
  });

  it("make fingerprints with the client's stored secret, and not with that of its current key", async () => {
    await start().pay(1009);
    const before = fingerprintOf(await newestTicket());
    await pool.query("UPDATE concordat_tickets SET value = 'abcd' WHERE key LIKE 'secret-%'");
    await start().pay(1010);
    expect(fingerprintOf(await newestTicket())).not.toBe(before);
  });

  it(`run each of ${ACTIONS} actions once under random kill -9 (CONCORDAT_SEED=${SEED})`, async () => {
    await payAndLose(start('alice'), 1006);
    const alice = fingerprintOf(await newestTicket());
    paid = [];
    const random = new Random(SEED);
    const counts: Record<string, number> = {};
    const count = (event: string): void => void (counts[event] = (counts[event] ?? 0) + 1);
    // Two tenants with two proxies each pay equal invoices, with the same key and store.
    const replicas = new Map<string, ProxyReplica>();
    const plans = Array.from({ length: ACTIONS }, (_, index) => ({
      token: index % 2 === 0 ? 'alice' : 'bob',
      invoice: Math.floor(index / 2),
      slot: random.below(2),
      killAt: ['request', 'tool', 'result'][random.below(15)],
      delayMs: random.below(200),
    }));
    type Plan = (typeof plans)[number];
    const placeOf = ({ token, slot }: Plan): string => `${token}/${slot}`;

    async function kill(plan: Plan): Promise<void> {
      const replica = replicas.get(placeOf(plan));
      if (replicas.delete(placeOf(plan))) count(`kills at the ${plan.killAt ?? ''}`);
      await replica?.kill();
    }

    const kills: Promise<void>[] = [];
    onPayment = async (receipt) => {
      const plan = plans.find(({ token, invoice }) => receiptOf(token, invoice) === receipt)!;
      await pause(plan.delayMs);
      if (plan.killAt === 'tool') await kill(plan);
      if (plan.killAt === 'result') kills.push(pause(plan.delayMs / 5).then(() => kill(plan)));
    };

    const settled = new Set<number>();
    /** Settles a ticket as a person would, from the bank's books. */
    async function settle(id: number, invoice: number): Promise<void> {
      const token = fingerprintOf(await executor.tickets.get(id)) === alice ? 'alice' : 'bob';
      const outcome = paid.includes(receiptOf(token, invoice)) ? 'done' : 'no_effect';
      if (settled.has(id)) return;
      settled.add(id);
      await executor.tickets.finish(id, { outcome });
      count(`tickets settled as ${outcome}`);
    }

    async function perform(plan: Plan): Promise<void> {
      const { token, invoice } = plan;
      if (plan.killAt === 'request') kills.push(pause(plan.delayMs).then(() => kill(plan)));
      for (let attempt = 0; attempt < 50; attempt++, plan.slot = 1 - plan.slot) {
        if (!replicas.has(placeOf(plan))) replicas.set(placeOf(plan), start(token));
        const { status, text, ticket } = await replicas.get(placeOf(plan))!.pay(invoice);
        count(status);
        const hasResult = status === 'ran' || status === 'stored';
        expect(text.match(/receipt-[\w-]+\./g)).toEqual(hasResult ? [receiptOf(token, invoice)] : null);
        if (hasResult || status === 'settled') return;
        if (status === 'unsure') await settle(ticket!, invoice);
      }
      throw new Error(`${token} could not pay invoice ${invoice}: ${JSON.stringify(counts)}`);
    }

    const open = [...plans];
    await Promise.all(
      Array.from({ length: CONCURRENT_CALLS }, async () => {
        for (let plan = open.shift(); plan !== undefined; plan = open.shift()) await perform(plan);
      }),
    );
    await Promise.all(kills);
    process.stdout.write(`${JSON.stringify(counts)}\n`);
    expect(paid.sort()).toEqual(plans.map(({ token, invoice }) => receiptOf(token, invoice)).sort());
    expect(counts['kills at the tool']).toBeGreaterThan(0);
    expect(counts['tickets settled as done']).toBeGreaterThan(0);
  }, 900_000);
});
