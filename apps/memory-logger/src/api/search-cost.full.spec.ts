import { type LogQuery, type TicketQuery } from '@concordat/audit-log';
import { DAY_MS } from '@concordat/protocol';
import { ClassicLevel } from 'classic-level';
import { FIRST_DAY, TicketLog } from '../testing/ticket-log';
import { type LogApi } from './log-api';

// The cost is counted in entries read from disk. The benchmark `audit-year` measures the time.

const DAYS = 40;
const TICKETS_A_DAY = 250;
const ENTRIES_A_DAY = 10_000;
const DECISION = { kind: 'decision', epoch: 0, sequence: 1, view: 0, batch: 'b'.repeat(64), time: 0 } as const;
const periodOf = (day: number) => ({ since: FIRST_DAY + day * DAY_MS, until: FIRST_DAY + (day + 1) * DAY_MS });

let log: TicketLog;
let api: LogApi;

beforeAll(async () => {
  log = await TicketLog.create(1 << 20);
  for (let day = 0; day < DAYS; day++) {
    log.now = periodOf(day).since;
    // The first days move to the archive, and the others stay in the files.
    if (day === 20) await log.pruneOnDay(day);
    for (let done = 0; done < TICKETS_A_DAY; done += 10) {
      for (let count = 10; count < (10 * ENTRIES_A_DAY) / TICKETS_A_DAY; count++)
        log.files.append(DECISION, log.now, false);
      await log.finish(...Array.from({ length: 10 }, (_, at) => ({ key: `invoice-${day}-${done + at}` })));
    }
  }
  await log.restart();
  // A logger does this when it starts.
  await log.files.index.update();
  api = log.api();
}, 600_000);
afterAll(() => log.remove());
afterEach(() => jest.restoreAllMocks());

async function entriesReadBy(search: () => Promise<{ entries: readonly unknown[] }>): Promise<number> {
  const read = jest.spyOn(log.files, 'read');
  const archived = jest.spyOn(ClassicLevel.prototype, 'getMany');
  expect((await search()).entries.length).toBeGreaterThan(0);
  const lists = await Promise.all(
    [...read.mock.results, ...archived.mock.results].map(({ value }) => value as Promise<[]>),
  );
  return lists.flat().length;
}

it('the log has 400,000 entries, in the files and the archive', () => {
  expect(log.files.durableSize).toBeGreaterThanOrEqual(400_000);
  expect(log.files.archive.usage.count).toBeGreaterThan(TICKETS_A_DAY);
});

describe.each([
  ['archived', 0],
  ['recent', 25],
])('of %s entries, the first page of a search reads less than a tenth of the log', (_, day) => {
  const key = `invoice-${day}-7`;
  const tenth = (): number => (log.files.durableSize - log.files.chain.tree.base.size) / 10;

  it.each<LogQuery>([
    { kind: 'all', ...periodOf(day) },
    { kind: 'finished', ...periodOf(day) },
    { kind: 'finished', key },
  ])('entries by %j', async (query) => {
    expect(await entriesReadBy(() => api.search({ ...query, limit: 50 }))).toBeLessThan(tenth());
  });

  it.each<TicketQuery>([periodOf(day), { key }])('tickets with proofs by %j', async (query) => {
    expect(
      await entriesReadBy(() => api.tickets({ ...query, from: 0, with_open: true, with_names: true })),
    ).toBeLessThan(tenth());
  });
});
