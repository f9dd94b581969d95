import { type TicketPage, type TicketQuery } from '@concordat/audit-log';
import { type Signed, signValue } from '@concordat/guards';
import { DAY_MS } from '@concordat/protocol';
import { idOf } from '@concordat/shared-state/testing';
import { ticketNoteOf } from '../feeds/ticket-note';
import { FIRST_DAY, IDENTITY, newSigner, PAID, receiptOf, TicketLog, verified } from '../testing/ticket-log';

const day = (count: number): number => FIRST_DAY + count * DAY_MS;
const rejection = { voter: idOf('ann'), key: idOf('ann-2'), name: 'Ann Lee', approve: false, reason: '' };

let log: TicketLog;
beforeEach(async () => {
  log = await TicketLog.create();
  await log.finish({ key: 'old' }, { key: 'open', state: 'started' }, { key: 'small', votes: [], kind: 'tip' });
  await log.pruneOnDay(10);
  await log.finish({
    key: 'refused',
    state: 'refused',
    votes: [rejection],
    executor: null,
    started_at: null,
    asked_at: day(9),
  });
});
afterEach(() => log.remove());

it('a list selects finished tickets from the archive and the files', async () => {
  const cases: [TicketQuery, string][] = [
    [{}, 'old small refused'],
    [{ since: day(9) }, 'refused'],
    [{ since: day(0), until: day(9) }, 'old small'],
    [{ kind: 'tip' }, 'small'],
    [{ key: 'old' }, 'old'],
    [{ approver: 'n0/ann' }, 'old refused'],
    [{ approver: 'ann-2' }, 'refused'],
    [{ approver: 'Ann Lee' }, 'refused'],
    [{ approver: idOf('bob') }, 'old'],
    [{ approver: 'n1/ann' }, ''],
    [{ agent: 'payer' }, 'old small'],
    [{ agent: 'n0/agent', kind: 'pay' }, 'old refused'],
  ];
  expect(log.files.archive.usage.count).toBe(3);
  for (const [query, keys] of cases) expect([query, (await log.keys(query)).join(' ')]).toEqual([query, keys]);
});

it("an approver's name finds the votes of her second device if a policy lists only that", async () => {
  await log.finish({ key: 'second', votes: [{ voter: idOf('ann-2'), name: '', approve: true, reason: '' }] });
  expect(await log.keys({ approver: 'ann' })).toEqual(['old', 'refused', 'second']);
});

it("an operator's name finds her votes, with or without its prefix", async () => {
  const note = ticketNoteOf({ kind: 'ticket', key: '', revision: 9, value: JSON.stringify(PAID) });
  await log.record({ ...note, names: { [idOf('bob')]: 'operator:olga' } });
  for (const approver of ['operator:olga', 'olga']) expect(await log.keys({ approver })).toHaveLength(1);
});

it('a list says if its logger was behind', async () => {
  expect(verified(await log.list({}, { isBehind: true }, { with_open: false })).behind).toBe(true);
  expect(verified(await log.list({}, { isBehind: false }, { with_open: false })).behind).toBeUndefined();
});

it('a list has the tickets that an earlier release logged, and counts them as unsigned', async () => {
  await log.record(ticketNoteOf({ kind: 'ticket', key: '', revision: 9, value: JSON.stringify(PAID) }));
  expect(verified(await log.list({ since: day(10) }))).toMatchObject({ unsigned: 1, tickets: [{ arguments: null }] });
});

it('a list reports a gap that may hide tickets of its period, also after a year', async () => {
  await log.record({ about: 'gap', from: 5, through: 9 });
  await log.pruneOnDay(399);
  expect(verified(await log.list({ until: day(5), approver: 'eve' })).gaps).toHaveLength(1);
  expect(verified(await log.list({ since: day(11) })).gaps).toEqual([]);
});

it('a list is complete if the logger prunes during the search', async () => {
  const read = log.files.read.bind(log.files);
  await log.pruneOnDay(11);
  jest.spyOn(log.files, 'read').mockImplementationOnce((...range) => log.pruneOnDay(18).then(() => read(...range)));
  expect(await log.keys()).toEqual(['old', 'small', 'refused']);
  expect(log.files.archive.usage.count).toBe(4);
});

describe('an exported list is invalid', () => {
  it('if any one digit is changed', async () => {
    const text = JSON.stringify(await log.list({ key: 'old', since: day(0) }));
    const digits = [...text.matchAll(/\d/g)];
    expect(digits.length).toBeGreaterThan(500);
    for (const { index, 0: digit } of digits) {
      const changed = JSON.parse(`${text.slice(0, index)}${(Number(digit) % 9) + 1}${text.slice(index + 1)}`) as [];
      expect(() => verified(changed)).toThrow();
    }
  }, 60_000);

  it('if a line is removed or repeated', async () => {
    const values = await log.list();
    for (const [at, value] of values.entries()) {
      expect(() => verified(values.toSpliced(at, 1))).toThrow();
      expect(() => verified(values.toSpliced(at, 0, value))).toThrow();
    }
  });

  it('if a page is removed, or is from another query', async () => {
    await log.finish(...Array.from({ length: 70 }, () => ({ arguments: 'x'.repeat(16_000) })));
    const values = await log.list();
    const second = values.findLastIndex((value) => 'signature' in (value as object));
    expect([verified(values).count, second > 1]).toEqual([73, true]);
    expect(() => verified(values.toSpliced(1, second - 1))).toThrow('from entry 0 is missing');
    expect(() => verified(values.slice(0, second))).toThrow('the end of the list is missing');
    const page = { ...(values[second] as Signed<TicketPage>).value, query: { kind: 'none' }, indexes: [] };
    const empty = signValue('log-tickets', IDENTITY.swarmId, page, IDENTITY.signer);
    expect(() => verified([...values.slice(0, second), empty])).toThrow('belongs to another list');
  });

  it('if another key signs a shorter page', async () => {
    const [header, page] = await log.list();
    const empty = { ...(page as Signed<TicketPage>).value, indexes: [] };
    expect(() => verified([header, signValue('log-tickets', IDENTITY.swarmId, empty, newSigner())])).toThrow(
      'another key',
    );
  });

  it('if the logger has invented a vote', async () => {
    log.client.tickets.receipt = (ticket) =>
      Promise.resolve({ ...receiptOf({ ...(ticket as typeof PAID), votes: [] }), ticket: ticket as typeof PAID });
    await log.finish({});
    await expect(log.keys()).rejects.toThrow('the signatures do not match');
  });

  it('if the logger has invented large arguments', async () => {
    log.client.tickets.argumentsOf = () => Promise.resolve('"invented"');
    await log.finish({ arguments: null, arguments_bytes: 10 });
    await expect(log.keys()).rejects.toThrow('do not match its digest');
  });
});
