import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ticketNoteIn } from '@concordat/audit-log';
import { DAY_MS } from '@concordat/protocol';
import { noteDamage } from '../log/damage-notes';
import { FIRST_DAY, TicketLog, verified } from '../testing/ticket-log';

const RANGE = { from: 1, through: 1, since: FIRST_DAY, until: FIRST_DAY, accepted: false };

/** Three tickets, each in its own file. The second file is deleted after the logger has indexed it. */
let log: TicketLog;
beforeEach(async () => {
  log = await TicketLog.create();
  for (const key of ['a', 'b', 'c']) await log.finish({ key });
  await log.files.index.update();
  rmSync(join(log.folder, 'entries-2.log'));
});
afterEach(() => log.remove());

it('a list has the other tickets, and states damage that its own search has found', async () => {
  const { tickets, damaged_ranges: ranges } = verified(await log.list());
  expect([tickets.map(({ ticket }) => ticket?.key), ranges]).toEqual([['a', 'c'], [RANGE]]);
});

it('a list names a ticket once if the log has its last change twice', async () => {
  await log.record(ticketNoteIn((await log.api().prove({ index: 2 })).entry.event)!);
  expect(await log.keys()).toEqual(['a', 'c']);
});

it('a list from which the damaged range was removed is invalid', async () => {
  const text = JSON.stringify(await log.list()).replace(/,"damaged_ranges":\[.*?\]/, '');
  expect(() => verified(JSON.parse(text) as unknown[])).toThrow('was changed');
});

it('a list states the range after its file is pruned, unless its period begins later', async () => {
  await log.pruneOnDay(30);
  expect(verified(await log.list({ key: 'b' }))).toMatchObject({ count: 0, damaged_ranges: [RANGE] });
  expect(verified(await log.list({ since: FIRST_DAY + DAY_MS }))).not.toHaveProperty('damaged_ranges');
});

it("no list is made from a log that contradicts the members' head", async () => {
  const stoppage = { status: 'damaged', reason: 'an old copy' } as const;
  await expect(log.list({}, { stoppage })).rejects.toMatchObject({ code: 'LOG_DAMAGED' });
});

it('pages and searches omit a damaged entry, exports have its placeholder, and only its own proof fails', async () => {
  const api = log.api();
  const stated = { damaged_ranges: [RANGE] };
  const page = { from: 0, limit: 9, kept: false };
  expect(await api.entries(page)).toMatchObject({ entries: [{ index: 0 }, { index: 2 }], next: null, ...stated });
  expect(await api.search({ kind: 'all', limit: 9 })).toMatchObject({
    entries: [{ index: 2 }, { index: 0 }],
    ...stated,
  });
  expect(await api.export(page)).toMatchObject({
    entries: [{ index: 0 }, { index: 2 }],
    placeholders: [{ index: 1 }],
    head: { value: { size: 3 } },
    damage: { value: { ranges: [RANGE] } },
  });
  expect(await api.prove({ index: 2 })).toMatchObject({ entry: { index: 2 } });
  await expect(api.prove({ index: 1 })).rejects.toThrow('cannot read entry 1 (logged after 2027-01-01T');
});

it('the log records a damaged range once', async () => {
  const notes: unknown[] = [];
  await log.files.check();
  for (let run = 0; run < 2; run++)
    await noteDamage(log.files, (events) => Promise.resolve(void notes.push(...events)));
  expect(notes).toMatchObject([{ note: { about: 'damage', from: 1, through: 1 } }]);
});
