import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { timed } from '../testing/locking-table';
import { MemoryTable } from '../testing/ticket-scene';
import { fileStore } from './file-store';
import { heartbeatStore } from './heartbeat-store';
import { type StoredOutcome, STALE_FENCE, type TicketStore } from './ticket-store';
import { transactionStore } from './transaction-store';

const DONE: StoredOutcome = { outcome: 'done', cost: 1, result: '"paid"' };
const fenced = (value: number, resource = 'web') => ({ ticket: `t-${value}`, fence: { resource, value } });

let folder: string;
let table: MemoryTable;
let work: jest.Mock<Promise<StoredOutcome>>;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-store-'));
  table = new MemoryTable();
  work = jest.fn(() => Promise.resolve(DONE));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

// Each call of `open` opens the same store again, to simulate another process.
describe.each<[string, () => Promise<TicketStore<unknown>>]>([
  ['files', () => fileStore(join(folder, 'a', 'b'))],
  ['a database table', () => Promise.resolve(transactionStore(table))],
  ['a database table without transactions around actions', () => Promise.resolve(heartbeatStore(timed(table)))],
])('a store that records executed tickets in %s', (_, open) => {
  it("has the same id in every opened instance, and runs a ticket's action only once across all instances", async () => {
    const stores = await Promise.all([open(), open(), open()]);
    expect(new Set(stores.map(({ id }) => id)).size).toBe(1);
    await Promise.all(stores.map((store) => store.once({ ticket: 't' }, work)));
    expect(await (await open()).once({ ticket: 't' }, work)).toEqual(DONE);
    expect(work).toHaveBeenCalledTimes(1);
  });

  it("does not run a ticket's action if it has already seen a higher fencing token for the same resource", async () => {
    const ends = [];
    for (const leave of [fenced(9), fenced(10), fenced(8), fenced(7, 'db'), fenced(9), fenced(8)])
      ends.push(await (await open()).once(leave, work));
    expect(ends).toEqual([DONE, DONE, STALE_FENCE, DONE, DONE, STALE_FENCE]);
    expect(work).toHaveBeenCalledTimes(3);
  });

  it('remembers the highest fencing token among concurrent calls, and rejects a lower token afterwards', async () => {
    const store = await open();
    await Promise.all([5, 9, 3, 7].map((value) => store.once(fenced(value), work)));
    expect([await store.once(fenced(9), work), await store.once(fenced(8), work)]).toEqual([DONE, STALE_FENCE]);
  });
});

describe('the file store that records executed tickets', () => {
  it('reports an action that a crash interrupted as begun but unfinished, and does not run the action again', async () => {
    const crash = () => Promise.reject(new Error('crash'));
    await expect((await fileStore(folder)).once({ ticket: 't' }, crash)).rejects.toThrow('crash');
    expect(await (await fileStore(folder)).once({ ticket: 't' }, work)).toBe('begun');
    expect(work).not.toHaveBeenCalled();
  });

  it('leaves no temporary files, and makes the result file accessible only to its owner', async () => {
    await (await fileStore(folder)).once({ ticket: 't' }, work);
    expect(readdirSync(folder).sort()).toEqual(['.gitignore', 'store-id', 't.begun', 't.json']);
    expect(statSync(join(folder, 't.json')).mode & 0o077).toBe(0);
  });

  it('refuses to run a ticket if its directory was emptied after it was opened', async () => {
    const store = await fileStore(folder);
    await store.once({ ticket: 't' }, work);
    for (const file of readdirSync(folder)) rmSync(join(folder, file));
    await expect(store.once({ ticket: 't' }, work)).rejects.toThrow('is not the store that was opened');
    expect((await fileStore(folder)).id).not.toBe(store.id);
    await expect(store.once({ ticket: 't' }, work)).rejects.toThrow('is not the store that was opened');
    expect(work).toHaveBeenCalledTimes(1);
  });
});

describe('the database store that records executed tickets', () => {
  it('stores neither the ticket nor its fencing token if the transaction rolls back', async () => {
    table.fault = 'fails';
    await expect(transactionStore(table).once(fenced(9), work)).rejects.toThrow('the connection is lost');
    expect(table.rows.size).toBe(0);
  });

  it.each<[string, (text: string) => unknown]>([
    ['bytes', (text) => Buffer.from(text)],
    ['a row', (value) => ({ value })],
    ['parsed JSON', (text) => JSON.parse(text) as unknown],
  ])(
    'throws, and does not repeat the action, if a database read returns %s instead of the stored string',
    async (_, read) => {
      table.get = (rows, key) => (rows.has(key) ? (read(rows.get(key) ?? '') as string) : undefined);
      const store = transactionStore(table);
      await store.once(fenced(9), work);
      for (const leave of [fenced(9), fenced(8)])
        await expect(store.once(leave, work)).rejects.toThrow('must return the string that was passed to put');
      expect(work).toHaveBeenCalledTimes(1);
    },
  );
});
