import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { connect, type PolicyTerms, postgresStore, requireApproval } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { payer, pool, postgres, python, start, swarm, useBank } from './testing/bank';
import { spawnExecutor } from './testing/database-executor';

useBank();

/** With these terms, the members delete an ended ticket and its key within seconds. */
const FORGETFUL = { keep_ms: 500, remember_ms: 0 };

async function setPolicy(terms: Partial<PolicyTerms> = {}): Promise<void> {
  const reach = { servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) };
  const operator = await connect({ ...reach, privateKey: swarm.operator.privateKey });
  const parties = { requesters: 'anybody', rule: 0, executors: [payer.tickets.id!] } as const;
  await operator.tickets.setPolicy({ name: 'transfer', kinds: ['transfer'], ...parties, ...terms }, { replace: true });
  await operator.close();
}

/** Waits until the members have forgotten the key, and then lets the policy forbid its reuse. */
async function forget(key: string): Promise<void> {
  await until(`the members forget ${key}`, async () => {
    await payer.state.put('time', String(Date.now()));
    return (await payer.tickets.find('transfer', key)) === null;
  });
  await setPolicy();
}

type Language = 'TypeScript' | 'Python';
const ORDERS: [Language, Language][] = [
  ['TypeScript', 'Python'],
  ['Python', 'TypeScript'],
];

describe.each([
  ['files', { TypeScript: 'files', Python: 'files' }, false],
  ['SQLite', { TypeScript: 'node:sqlite', Python: 'sqlite3' }, false],
  ['PostgreSQL', { TypeScript: 'pg pool', Python: 'psycopg pool' }, false],
  ['PostgreSQL without a transaction', { TypeScript: 'pg pool', Python: 'psycopg2 pool' }, true],
])('a new ticket for a forgotten key, with a store in %s', (name, drivers, withoutTransaction) => {
  it.each(ORDERS)('does not run in the second language after a run in %s', async (first, second) => {
    const place = name.startsWith('PostgreSQL') ? postgres.url : resolve(mkdtempSync('store'), 'tickets');
    const key = `${name}/${first}`;
    async function pay(language: Language): Promise<unknown> {
      const { id } = await payer.tickets.request({ kind: 'transfer', key, arguments: { invoice: 17 } });
      const order = { ticket: id, invoice: 17, statements: [], withoutTransaction };
      return start(language, drivers[language], place).execute(order);
    }
    await setPolicy(FORGETFUL);
    expect(await pay(first)).toEqual({ result: 17, repeated: false });
    await forget(key);
    expect(await pay(second)).toEqual({ result: 17, repeated: true });
    expect(await payer.tickets.find('transfer', key)).toMatchObject({ state: 'no_effect', cost: 0 });
  });
});

describe("a protected function's store in PostgreSQL", () => {
  const args = { customer: 'ada', invoice: 1 };

  /** Resolves with the result of a call. */
  async function pay(language: Language, key: string): Promise<unknown> {
    const options = { kind: 'transfer', key };
    if (language === 'TypeScript')
      return requireApproval((_: typeof args) => 'paid', {
        ...options,
        swarm: payer,
        store: await postgresStore(pool),
      })(args).catch((thrown: unknown) => thrown);
    const child = spawnExecutor('approval-replica', swarm, python, { language, driver: '', place: postgres.url });
    child.stdin.write(`${JSON.stringify({ action: key, args, options })}\n`);
    let last: { event?: string; receipt?: unknown } = {};
    for await (const line of createInterface({ input: child.stdout })) {
      last = JSON.parse(line) as typeof last;
      if (last.event === 'returned' || last.event === 'threw') child.stdin.end();
    }
    if (child.exitCode === null) await once(child, 'exit');
    return last.event === 'returned' ? last.receipt : last;
  }

  it.each(ORDERS)(
    'is pruned to two rows of markers by the second language after a run in %s',
    async (first, second) => {
      await pool.query('DROP TABLE IF EXISTS concordat_tickets');
      await setPolicy({ ...FORGETFUL, receipt_ms: 10_000 });
      expect(await pay(first, `${first}-1`)).toEqual(expect.any(String));
      const { use_by: useBy } = (await payer.tickets.find('transfer', `${first}-1`)) ?? {};
      const { rows: before } = await pool.query<{ key: string }>('SELECT key FROM concordat_tickets ORDER BY key');
      const dueMs = useBy ?? Date.now() + 10_000;
      await forget(`${first}-1`);
      await until('the receipt expires', () => Date.now() > dueMs + 1000);
      await pay(second, `${first}-2`);
      const keys = before.map(({ key }) => key);
      const { rows } = await pool.query('SELECT key FROM concordat_tickets WHERE key = ANY ($1) ORDER BY key', [keys]);
      const names = [/^key-\w+-0$/, /^key-\w+-0-end$/, /^scan-/, /^store-id$/];
      expect(rows).toEqual(names.map((name) => ({ key: expect.stringMatching(name) as unknown })));
      for (const language of [first, second])
        expect(await pay(language, `${first}-1`)).toMatchObject({ code: 'RESULT_UNAVAILABLE' });
    },
  );
});
