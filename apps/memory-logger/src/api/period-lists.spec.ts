import { createHash } from 'node:crypto';
import { LISTED_NAMES_MAX, type TicketQuery } from '@concordat/audit-log';
import { type ListedTicket } from '@concordat/client/internal';
import { DAY_MS } from '@concordat/protocol';
import { type Ticket } from '@concordat/shared-state';
import { idOf } from '@concordat/shared-state/testing';
import { FIRST_DAY, TicketLog, verified } from '../testing/ticket-log';

const day = (count: number): number => FIRST_DAY + count * DAY_MS;
const period = (since: number, until: number): TicketQuery => ({ since: day(since), until: day(until) });
const keysOf = (tickets: readonly ListedTicket[]): string => tickets.map(({ ticket }) => ticket?.key).join(' ');
const LATE = { id: 900, key: 'late', started_at: day(0) };

let log: TicketLog;
beforeEach(async () => {
  log = await TicketLog.create();
  jest.spyOn(Date, 'now').mockImplementation(() => log.now);
  await log.finish({ ...LATE, state: 'started' }, { key: 'plain' }, { ...LATE, state: 'unsure' });
});
afterEach(() => {
  jest.restoreAllMocks();
  return log.remove();
});

/** Returns the keys of the finished, open and earlier tickets. */
async function listed(...list: Parameters<TicketLog['list']>): Promise<string[]> {
  const { tickets, open, earlier } = verified(await log.list(...list));
  return [tickets, open, earlier].map(keysOf);
}

describe('an unsure ticket', () => {
  it('is open in each period from its start on, and is listed in the period in which it is settled', async () => {
    await log.pruneOnDay(65);
    expect(verified(await log.list(period(0, 30))).open).toMatchObject([{ ticket: { state: 'unsure' } }]);
    expect(await listed(period(-30, 0))).toEqual(['', '', '']);
    expect(await listed(period(30, 60))).toEqual(['', 'late', '']);
    await log.finish(LATE);
    expect(await listed(period(0, 30))).toEqual(['plain late', '', '']);
    expect(await listed(period(30, 65))).toEqual(['', '', '']);
    expect(await listed(period(65, 90))).toEqual(['', '', 'late']);
    expect(await listed(period(66, 90))).toEqual(['', '', '']);
  });

  it.each<[TicketQuery, string]>([
    [{ key: 'late', kind: 'pay', approver: 'ann', agent: 'n0/payer' }, 'late'],
    [{ key: 'plain' }, ''],
    [{ kind: 'tip' }, ''],
    [{ agent: 'ann' }, ''],
  ])('is filtered by %j like a finished one', async (query, keys) => expect((await listed(query))[1]).toBe(keys));

  it('outlasts every retention time, a full archive and a restart', async () => {
    await log.pruneOnDay(8, { ARCHIVE_MEBIBYTES_MAX: 0.001 });
    await log.pruneOnDay(500);
    await log.restart();
    expect([await listed(), log.files.archive.usage.count]).toEqual([['', 'late', ''], 1]);
  });

  it.each([400, 7])('leaves the archive when it is settled, with a retention of %i days', async (days) => {
    await log.pruneOnDay(8, { AUDIT_RETENTION_DAYS: days });
    await log.finish(LATE);
    await log.pruneOnDay(20, { AUDIT_RETENTION_DAYS: days });
    expect(await listed()).toEqual([days === 7 ? '' : 'plain late', '', '']);
    expect(await log.files.index.find(({ topic }) => topic === 'running')).toEqual([]);
  });

  it('stays in a list during whose export it is settled and the log is pruned', async () => {
    await log.pruneOnDay(8);
    const size = log.files.durableSize;
    await log.finish(LATE);
    await log.pruneOnDay(9);
    const { entries } = await log.api().tickets({ from: 2, size, with_open: true, with_names: false });
    expect(entries).toMatchObject([{ entry: { event: { note: { state: 'unsure' } } } }]);
  });

  it('cannot be removed from a list', async () => {
    const values = await log.list();
    expect(JSON.stringify(values.at(-1))).toContain('"state":"unsure"');
    expect(() => verified(values.slice(0, -1))).toThrow('the end of the list is missing');
  });

  it('is not sent without `with_open`, and neither are the times of the list', async () => {
    const { page, entries } = await log.api().tickets({ from: 0, with_open: false, with_names: false });
    expect([entries.length, Object.keys(page.value).sort()]).toEqual([1, ['from', 'indexes', 'next', 'query', 'root']]);
  });

  it('is found without reading the entries of other periods', async () => {
    for (let id = 1_000; id < 1_050; id++) await log.finish({ id, state: 'started' }, { id });
    await log.pruneOnDay(2);
    await log.files.index.update();
    const read = jest.spyOn(log.files, 'read');
    expect(await listed(period(1, 2))).toEqual(['', 'late', '']);
    expect(read.mock.calls).toEqual([[2, 1]]);
  });
});

it('a ticket belongs to the period of its start, which includes its first millisecond and not the next one', async () => {
  const times = (start: number): Partial<Ticket> => ({ asked_at: day(0), started_at: start, ended_at: start });
  await log.finish({ key: 'last', ...times(day(30) - 1) }, { key: 'first', ...times(day(30)) });
  await log.finish({ key: 'across', started_at: day(30) - 1, ended_at: day(30) });
  expect(await listed(period(1, 30))).toEqual(['last across', 'late', '']);
  expect(await listed(period(30, 60))).toEqual(['first', 'late', 'across']);
});

it('a ticket that is logged late ends at the time of the members, or before protocol 6 at that of its entry', async () => {
  await log.pruneOnDay(3);
  const times = { started_at: day(1), ended_at: day(1) };
  await log.finish({ key: 'new', ...times }, { key: 'old', ...times, ended_at: undefined as never });
  expect((await listed(period(2, 4)))[2]).toBe('old');
});

it('a list reports that a ticket which ended in its period is deleted', async () => {
  await log.pruneOnDay(40);
  await log.finish(LATE);
  await log.pruneOnDay(441);
  expect(verified(await log.list(period(30, 60))).gaps).toMatchObject([{ event: { note: { before: day(41) } } }]);
});

describe('a list states that it covers', () => {
  const stated = async (until: number, isCurrent: boolean) =>
    verified(await log.list({}, { coverage: { catchUp: () => Promise.resolve({ until, isCurrent }) } }));

  it("the members' time, although the logger's clock is ahead", async () => {
    log.now = day(9);
    expect(await stated(day(2), true)).toMatchObject({ made_at: day(9), covers_until: day(2) });
  });

  it('only the time of its newest ticket, or of an earlier list, if the logger cannot catch up', async () => {
    log.now = day(9);
    expect(await stated(0, false)).toMatchObject({ behind: true, covers_until: day(0) });
    expect(await stated(day(1), false)).toMatchObject({ behind: true, covers_until: day(1) });
  });

  it('no future time if log time is ahead, and says how far', async () => {
    await log.finish({ started_at: day(900) });
    expect(await stated(0, false)).toMatchObject({ covers_until: day(0), ahead_until: day(900) });
  });
});

describe('the names of a list', () => {
  const withNames = async (query: TicketQuery, names?: string[]) =>
    verified(await log.list(query, names && { membersNames: () => Promise.resolve(names) }, { with_names: true }));

  it.each<[TicketQuery, string]>([
    [
      { approver: 'Bob' },
      'the approver "Bob" matches nobody in the audit log or at the members: the closest name is "n0/bob".',
    ],
    [{ approver: 'ann', agent: 'payre' }, 'the agent "payre" matches nobody'],
    [{ agent: idOf('payer').slice(0, 8) }, 'a whole client id'],
  ])('reject %j', (query, text) => expect(withNames(query)).rejects.toThrow(text));

  it('include a client without tickets, a label in a policy, and a client that only the log knows', async () => {
    await log.record({ about: 'terms', revision: 9, name: 'policy/pay', terms: { approvers: [{ name: 'Dr. Lee' }] } });
    for (const [approver, count] of [
      ['ann-2', 0],
      ['Dr. Lee', 0],
      ['operator-1', 0],
      [idOf('eve'), 0],
    ] as const)
      expect(await withNames({ approver })).toMatchObject({ count });
    expect(await withNames({ approver: 'n0/bob' }, [])).toMatchObject({ count: 1 });
  });

  it('are omitted from a list for one key or client, and if there are too many', async () => {
    const names = Array.from({ length: LISTED_NAMES_MAX + 1 }, (_, at) => `n0/agent-${at}`);
    expect((await withNames({ kind: 'pay' }, names.slice(1))).names).toHaveLength(LISTED_NAMES_MAX);
    expect((await withNames({}, names)).names).toBeUndefined();
    for (const query of [{ key: 'late' }, { agent: 'payer' }, { approver: 'ann' }])
      expect((await withNames(query)).names).toBeUndefined();
  });
});

it.each([1, 2, 3, 4])('lists of consecutive periods name every ticket and its end (seed %i)', async (seed) => {
  let draws = 0;
  const below = (count: number): number =>
    createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32BE() % count;
  const running = new Map<number, Partial<Ticket>>([[LATE.id, LATE]]);
  const started = new Map([[LATE.id, 0]]);
  const ended = new Map<number, number>();
  const lists: ReturnType<typeof verified>[] = [];
  for (let today = 1, delay = below(5); today < 70; today++) {
    await log.pruneOnDay(today, below(3) === 0 ? { RETENTION_DAYS: 0 } : {});
    if (below(15) === 0) await log.restart();
    if (today < 50) running.set(1_000 + today, { id: 1_000 + today, key: `day-${today}`, started_at: log.now });
    for (const [id, ticket] of running) {
      const isNew = !started.has(id);
      if (isNew) started.set(id, today);
      if (isNew || below(9) === 0) await log.finish({ ...ticket, state: isNew ? 'started' : 'unsure' });
      if (below(isNew ? 2 : 12) > 0) continue;
      await log.finish(ticket);
      running.delete(id);
      ended.set(id, today);
    }
    if (today !== 10 * (lists.length + 1) + delay) continue;
    lists.push(verified(await log.list(period(10 * lists.length, 10 * lists.length + 10))));
    delay = below(5);
  }
  const periodsWith = (id: number, ...parts: ('tickets' | 'open' | 'earlier')[]): number[] =>
    lists.flatMap((list, at) => parts.flatMap((part) => list[part].filter(({ note }) => note.id === id).map(() => at)));
  expect(lists.flatMap(({ earlier }) => earlier).length).toBeGreaterThan(5);
  for (const [id, start] of started) {
    const first = Math.floor(start / 10);
    const last = Math.floor((ended.get(id) ?? Infinity) / 10);
    expect(periodsWith(id, 'tickets', 'open')[0]).toBe(first);
    expect(periodsWith(id, 'earlier')).toEqual(last > first && last < lists.length ? [last] : []);
    if (last === first) expect(periodsWith(id, 'tickets', 'open')).toEqual([first]);
    if (last === Infinity) expect(periodsWith(id, 'open')).toHaveLength(lists.length - first);
  }
});
