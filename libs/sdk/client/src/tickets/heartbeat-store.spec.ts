import { TIMEOUT_MS } from '../swarm/waiting';
import { deferred, ReadCommitted, timed } from '../testing/locking-table';
import { heartbeatStore, LATE_OUTCOME_MS, SILENCE_MS } from './heartbeat-store';
import type { StoredOutcome, TicketStore } from './ticket-store';

const DONE: StoredOutcome = { outcome: 'done', cost: 1, result: '"paid"' };
const GRANT = { ticket: 't' };

let database: ReadCommitted;
let work: jest.Mock<Promise<StoredOutcome>>;
let processes = 0;
beforeEach(() => {
  jest.useFakeTimers();
  database = new ReadCommitted();
  work = jest.fn(() => Promise.resolve(DONE));
});
afterEach(() => jest.useRealTimers());

const open = (startedMs = 0): TicketStore => heartbeatStore(timed(database.table(String(++processes)), startedMs));

function failCommits(): void {
  database.beforeCommit = () => {
    throw new Error('the connection is lost');
  };
}

/** Begins an action, and returns a function that ends it and resolves with the call's outcome or error message. */
async function begin(): Promise<() => Promise<unknown>> {
  const mayEnd = deferred();
  const call = open().once(GRANT, () => mayEnd.promise.then(() => DONE));
  await jest.advanceTimersByTimeAsync(0);
  return () => {
    mayEnd.resolve();
    return call.catch(String);
  };
}

describe('a database store that runs actions outside transactions', () => {
  it('runs the action once if two processes begin at the same time', async () => {
    const calls = Promise.all([open().once(GRANT, work), open().once(GRANT, work)]);
    await jest.advanceTimersByTimeAsync(1000);
    expect([await calls, work.mock.calls.length]).toEqual([[DONE, DONE], 1]);
  });

  it('makes another process wait as long as heartbeats arrive, and leaves no timer', async () => {
    expect([await open().inspect?.(GRANT), database.rows.size]).toEqual([undefined, 0]);
    const end = await begin();
    const other = open().once(GRANT, work);
    await jest.advanceTimersByTimeAsync(3 * SILENCE_MS);
    await end();
    await jest.advanceTimersByTimeAsync(1000);
    expect([await other, work.mock.calls.length, jest.getTimerCount()]).toEqual([DONE, 0, 0]);
  });

  it('never repeats a run whose heartbeats have stopped, and stores its late outcome', async () => {
    const end = await begin();
    failCommits();
    await jest.advanceTimersByTimeAsync(SILENCE_MS);
    database.beforeCommit = () => undefined;
    expect(await open().once(GRANT, work)).toBe('begun');
    expect([await end(), await open().inspect?.(GRANT), work.mock.calls.length]).toEqual([DONE, DONE, 0]);
  });

  it('counts missing heartbeats only from the start of the database', async () => {
    await begin();
    failCommits();
    await jest.advanceTimersByTimeAsync(3 * SILENCE_MS);
    const restarted = open(performance.now());
    expect(await restarted.inspect?.(GRANT)).toBe('running');
    await jest.advanceTimersByTimeAsync(SILENCE_MS);
    expect(await restarted.inspect?.(GRANT)).toBe('begun');
  });

  it.each([
    [TIMEOUT_MS, DONE],
    [LATE_OUTCOME_MS + 1000, 'begun'],
  ])(
    'stops waiting during an outage of %d ms after the action, and then has the record %j',
    async (outageMs, record) => {
      const end = await begin();
      failCommits();
      const call = end();
      await jest.advanceTimersByTimeAsync(outageMs);
      expect(await call).toContain('did not commit within');
      database.beforeCommit = () => undefined;
      await jest.advanceTimersByTimeAsync(1000);
      expect([await open().inspect?.(GRANT), jest.getTimerCount()]).toEqual([record, 0]);
    },
  );

  it('stores the outcome without its result if the database rejects the result', async () => {
    database.beforeCommit = ({ writes }) => {
      if (writes.get('ticket-t')?.includes('paid')) throw Object.assign(new Error('encoding'), { code: '22P05' });
    };
    await open().once(GRANT, work);
    const reason = 'the result was not stored: the store failed with 22P05';
    expect(await open().inspect?.(GRANT)).toEqual({ outcome: 'done', cost: 1, reason });
  });
});
