import type { Ticket } from '@concordat/shared-state';
import { deferred, ReadCommitted, type Session } from '../testing/locking-table';
import { type Payment, PAYMENT, TicketScene, unavailable } from '../testing/ticket-scene';
import { type EffectContext, withTicket } from './with-ticket';
import { type StoredOutcome, STALE_FENCE, type StoredGrant } from './ticket-store';
import { type TicketTable, transactionStore } from './transaction-store';

const DONE: StoredOutcome = { outcome: 'done', cost: 1, result: '"paid"' };
const coded = (code: string): Error => Object.assign(new Error('refused'), { code });

let database: ReadCommitted;
beforeEach(() => void (database = new ReadCommitted()));

describe('the database store for ticket results at the isolation level READ COMMITTED', () => {
  /**
   * Runs two overlapping calls. The second call starts while the first call's effect is running. That effect ends once
   * the second call waits for a lock or returns.
   */
  async function overlap(first: StoredGrant, second: StoredGrant): Promise<unknown[]> {
    const inEffect = deferred();
    const mayEnd = deferred();
    database.onWait = mayEnd.resolve;
    const running = transactionStore(database.table('one')).once(first, async () => {
      inEffect.resolve();
      await mayEnd.promise;
      return DONE;
    });
    await inEffect.promise;
    const other = transactionStore(database.table('two')).once(second, () => Promise.resolve({ ...DONE, cost: 2 }));
    return Promise.all([running, other.finally(mayEnd.resolve)]);
  }

  it('runs a ticket once when two processes overlap', async () => {
    expect(await overlap({ ticket: 't' }, { ticket: 't' })).toEqual([DONE, DONE]);
  });

  it("rolls back an action's writes if another writer ignored the database lock and first committed a result for the same ticket", async () => {
    const ended = await transactionStore(database.table('one')).once({ ticket: 't' }, ({ writes }) => {
      writes.set('paid', 'again');
      database.rows.set('ticket-t', JSON.stringify(DONE));
      return Promise.resolve({ ...DONE, cost: 2 });
    });
    expect([ended, database.rows.has('paid')]).toEqual([DONE, false]);
  });

  it('rejects a call while another call with a higher fencing token is running on the same resource', async () => {
    const fenced = (value: number): StoredGrant => ({ ticket: `t-${value}`, fence: { resource: 'web', value } });
    expect(await overlap(fenced(9), fenced(8))).toEqual([DONE, STALE_FENCE]);
  });

  it('runs different tickets concurrently', async () => {
    const store = transactionStore(database.table('one'));
    const inner = (): Promise<StoredOutcome> =>
      store.once({ ticket: 'b' }, () => Promise.resolve(DONE)) as Promise<StoredOutcome>;
    expect(await store.once({ ticket: 'a' }, inner)).toEqual(DONE);
  });

  it('runs a ticket once within a process, even if the table has no locks', async () => {
    const { rows } = database;
    const table: TicketTable<undefined> = {
      id: 'one',
      transaction: (work) => work(undefined),
      get: (_, key) => rows.get(key),
      put: (_, key, value) => rows.set(key, value),
    };
    const work = jest.fn(() => Promise.resolve(DONE));
    await Promise.all([1, 2].map(() => transactionStore(table).once({ ticket: 't' }, work)));
    expect(work).toHaveBeenCalledTimes(1);
  });

  it('reads rows written by version 0.2.0', async () => {
    database.rows.set('ticket-t', '{"outcome":"done","result":"\\"paid\\"","cost":1}').set('fence-web', '9');
    const store = transactionStore(database.table('one'));
    const work = jest.fn();
    expect(await store.once({ ticket: 't' }, work)).toEqual(DONE);
    expect(await store.once({ ticket: 'u', fence: { resource: 'web', value: 8 } }, work)).toEqual(STALE_FENCE);
  });

  it('returns the first result to a repeated call, even if the SQL table allows only inserts', async () => {
    const table = database.table('one');
    const put: typeof table.put = (session, key, value) =>
      database.rows.has(key) ? Promise.reject(coded('23505')) : table.put(session, key, value);
    const store = transactionStore({ ...table, put });
    await store.once({ ticket: 't' }, () => Promise.resolve(DONE));
    expect(await store.once({ ticket: 't' }, jest.fn())).toEqual(DONE);
  });
});

describe('the database store for ticket results with one shared connection', () => {
  it.each(['merges', 'refuses'])(
    'keeps the transactions of concurrent calls separate, even on a database that %s nested transactions',
    async (manner) => {
      let committed = new Map<string, string>();
      let open: Map<string, string> | undefined;
      const connection = { rows: (): Map<string, string> => open ?? committed };
      const store = transactionStore<typeof connection>({
        id: manner,
        async transaction(work) {
          if (open !== undefined && manner === 'refuses')
            throw new Error('cannot start a transaction within a transaction');
          open ??= new Map(committed);
          try {
            const result = await work(connection);
            committed = connection.rows();
            return result;
          } finally {
            open = undefined;
          }
        },
        get: ({ rows }, key) => rows().get(key),
        put: ({ rows }, key, value) => rows().set(key, value),
      });
      const pay = (ticket: string): Promise<unknown> =>
        store.once({ ticket }, async ({ rows }) => {
          rows().set(`paid-${ticket}`, '90');
          await new Promise(setImmediate);
          if (ticket === 'b') throw new Error('declined');
          return DONE;
        });
      const ends = await Promise.all(['a', 'b', 'c'].map((ticket) => pay(ticket).catch(String)));
      expect(ends).toEqual([DONE, 'Error: declined', DONE]);
      expect([...committed.keys()].filter((key) => key.startsWith('paid')).sort()).toEqual(['paid-a', 'paid-c']);
    },
  );
});

describe('an approved action whose database transaction is rolled back', () => {
  let scene: TicketScene;
  let ticket: Ticket;
  let table: TicketTable<Session>;
  let effect: jest.Mock<unknown, [Payment, EffectContext<Session>]>;
  beforeEach(async () => {
    scene = new TicketScene();
    ticket = await scene.ask();
    table = database.table('bank');
    effect = jest.fn<unknown, [Payment, EffectContext<Session>]>(() => 'paid');
  });
  afterEach(() => jest.restoreAllMocks());

  const pay = (timeoutMs?: number) =>
    withTicket(scene.payer, { kind: 'pay', store: transactionStore(table) }, effect)(ticket, PAYMENT, { timeoutMs });
  const failing = (error: Error) => (): never => {
    throw error;
  };
  const aborting =
    (error: Error) =>
    (_: Payment, { transaction }: EffectContext<Session>): never => {
      transaction.writes.clear();
      throw error;
    };

  it.each<[string, Error]>([
    ['a reset connection', new Error('fetch failed', { cause: coded('ECONNRESET') })],
    ['a refused connection', coded('ECONNREFUSED')],
    ['a message like that of a database', new Error('bank: connection closed')],
    ['a deadlock in another database', coded('40P01')],
    ['another SQLite file that is locked', coded('SQLITE_BUSY')],
  ])('is not retried if its transaction was intact when it failed with %s', async (_, cause) => {
    effect.mockImplementationOnce(failing(cause));
    await expect(pay()).rejects.toMatchObject({ code: 'NO_EFFECT', cause });
  });

  it("is not retried after a bank's timeout, even if the database ended the idle transaction meanwhile", async () => {
    effect.mockImplementationOnce(aborting(coded('ETIMEDOUT')));
    await expect(pay()).rejects.toMatchObject({ code: 'NO_EFFECT' });
  });

  it('is not retried if it made the transaction read-only', async () => {
    database.beforeCommit = jest.fn().mockImplementationOnce(failing(coded('25006')));
    await expect(pay()).rejects.toMatchObject({ code: 'STORE_FAILED' });
  });

  it.each<[string, Error]>([
    ['a serialization failure', coded('40001')],
    ['a deadlock', coded('40P01')],
    ['a lock timeout', coded('55P03')],
    ['a server that shuts down', coded('57P01')],
    ['a lost connection', new Error('Connection terminated unexpectedly')],
    ['SQLITE_BUSY', coded('SQLITE_BUSY_SNAPSHOT')],
    ['SQLITE_BUSY of node:sqlite', Object.assign(new Error('database is locked'), { code: 'ERR_SQLITE_ERROR' })],
    ['an error that an ORM has wrapped', new Error('query failed', { cause: coded('40001') })],
  ])('is retried after %s, during the action or the commit', async (_, error) => {
    effect.mockImplementationOnce(aborting(error));
    database.beforeCommit = jest.fn().mockImplementationOnce(failing(error));
    expect(await pay()).toMatchObject({ result: 'paid', repeated: false, ticket: { state: 'done' } });
    expect(effect).toHaveBeenCalledTimes(3);
  });

  it('is retried with the original arguments and cost, even if the failed attempt changed them', async () => {
    effect.mockImplementationOnce((payment, { charge, transaction }) => {
      Object.assign(payment, { amount: 9000 });
      charge(1);
      transaction.writes.clear();
      throw coded('40001');
    });
    expect((await pay()).ticket.cost).toBe(100);
    expect(effect.mock.calls[1]?.[0]).toEqual(PAYMENT);
  });

  it.each<[string, Error]>([
    ['for longer than its timeout', coded('40001')],
    ['with an unknown error', new Error('what now')],
  ])("succeeds in a later call with the same ticket, after the first call's commits failed %s", async (_, cause) => {
    const now = performance.now.bind(performance);
    let aheadMs = 0;
    jest.spyOn(performance, 'now').mockImplementation(() => now() + aheadMs);
    database.beforeCommit = () => {
      aheadMs += 10_000;
      throw cause;
    };
    await expect(pay(15_000)).rejects.toMatchObject({ code: 'STORE_FAILED', cause });
    expect([effect.mock.calls.length, scene.now(ticket)?.state]).toEqual([3, 'started']);
    database.beforeCommit = () => undefined;
    expect(await pay()).toMatchObject({ result: 'paid', repeated: false });
  });

  it('leaves its ticket approved and unused if the database is unreachable', async () => {
    table = { ...table, transaction: () => Promise.reject(coded('ECONNREFUSED')) };
    await expect(pay(50)).rejects.toMatchObject({ code: 'STORE_FAILED' });
    expect(scene.now(ticket)?.state).toBe('granted');
  });

  it('returns the result of a concurrent call that committed the same ticket first', async () => {
    database.beforeCommit = ({ writes }) => {
      database.beforeCommit = () => undefined;
      for (const key of writes.keys()) database.rows.set(key, JSON.stringify({ ...DONE, result: '"other"', run: 'x' }));
      throw coded('40001');
    };
    expect(await pay()).toMatchObject({ result: 'other', repeated: true });
  });

  it('has no effect if a deferred constraint rejects the commit', async () => {
    database.beforeCommit = jest.fn().mockImplementationOnce(failing(coded('23503')));
    await expect(pay()).rejects.toMatchObject({ code: 'NO_EFFECT', cause: { code: '23503' } });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('is reported as having an unknown outcome, and is not repeated, if it returns normally despite the rollback', async () => {
    effect.mockImplementation((_, { transaction }) => transaction.writes.clear());
    await expect(pay()).rejects.toMatchObject({ code: 'UNSURE', ticket: { state: 'unsure' } });
    await expect(pay()).rejects.toMatchObject({ code: 'UNSURE' });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('is committed without a stored result, with a warning, if its result was too long for the database column', async () => {
    const { put } = database.table('bank');
    table = { ...table, put: (...row) => (row[2].length > 255 ? Promise.reject(coded('22001')) : put(...row)) };
    jest.spyOn(process, 'emitWarning').mockImplementation();
    effect.mockReturnValue('x'.repeat(300));
    const warning = 'the result was not stored: the store failed with 22001';
    expect(await pay()).toMatchObject({ result: 'x'.repeat(300), warning, ticket: { state: 'done' } });
    await expect(pay()).rejects.toMatchObject(unavailable(warning));
  });
});
