import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { itSurvivesKills, order, outsideOrder, pool, postgres, start, swarm, timesPaid, useBank } from './testing/bank';
import type { DatabaseExecutor } from './testing/database-executor';

useBank();

const startIn = (language: 'TypeScript' | 'Python'): DatabaseExecutor =>
  start(language, language === 'Python' ? 'psycopg pool of one' : 'pg pool of one');

describe('the built-in PostgreSQL ticket store', () => {
  itSurvivesKills(200);

  it.each(['TypeScript', 'Python'] as const)('retries the loser of a deadlock between %s effects', async (language) => {
    const lock = (key: number): string => `SELECT pg_advisory_xact_lock(${key})`;
    const meet = 'SELECT pg_advisory_xact_lock_shared(3)';
    const orders = await Promise.all([order(lock(1), meet, lock(2)), order(lock(2), meet, lock(1))]);
    const gate = await pool.connect();
    await gate.query('SELECT pg_advisory_lock(3)');
    const answers = Promise.all(orders.map((each) => startIn(language).execute(each)));
    await until(
      'both effects have their first lock',
      async () => (await pool.query('SELECT FROM pg_locks WHERE NOT granted')).rowCount === 2,
    ).finally(() => gate.release(true));
    expect(await answers).toEqual(orders.map(({ invoice }) => ({ result: invoice, repeated: false })));
    expect(await Promise.all(orders.map(timesPaid))).toEqual([1, 1]);
  });
});

describe.each([
  ['TypeScript', 'Python'],
  ['Python', 'TypeScript'],
] as const)(
  'the PostgreSQL ticket store without a transaction, with an effect in %s and a repeat in %s',
  (one, two) => {
    it('reports a long effect as running, and as unsure after its process is killed', async () => {
      const running = startIn(one);
      const asking = startIn(two);
      const both = await outsideOrder();
      expect(await running.execute({ ...both, hangs: true })).toEqual({ hanging: true });
      // The pool's only connection is free for another ticket.
      expect(await running.execute(await outsideOrder())).toMatchObject({ repeated: false });
      expect(await asking.execute({ ...both, waitMs: 12_000 })).toEqual({ code: 'STILL_RUNNING' });
      await running.kill();
      expect([await asking.execute(both), await timesPaid(both)]).toEqual([{ code: 'UNSURE' }, 1]);
    });

    it('stores the result of an effect that ends while the database is down', async () => {
      const running = startIn(one);
      const both = await outsideOrder();
      const hangsUntil = join(swarm.folder, `end-${both.invoice}`);
      expect(await running.execute({ ...both, hangs: true, hangsUntil })).toEqual({ hanging: true });
      const answer = running.answerFor(both.ticket);
      await postgres.crash();
      writeFileSync(hangsUntil, '');
      await postgres.run();
      expect(await answer).toEqual({ result: both.invoice, repeated: false });
      expect(await startIn(two).execute(both)).toEqual({ result: both.invoice, repeated: true });
      expect(await timesPaid(both)).toBe(1);
    });

    it('does not repeat an effect after the table was emptied', async () => {
      const asking = startIn(two);
      const both = await outsideOrder();
      await Promise.all([asking.ready, startIn(one).execute({ ...both, hangs: true })]);
      await pool.query('TRUNCATE concordat_tickets');
      expect((await asking.execute(both)).code).toContain('is not the store that was opened');
      expect([await startIn(two).execute(both), await timesPaid(both)]).toEqual([{ code: 'WRONG_STATE' }, 1]);
    });
  },
);
