import { join } from 'node:path';
import { type LogEvent, type LogQuery } from '@concordat/audit-log';
import { DAY_MS } from '@concordat/protocol';
import { idOf } from '@concordat/shared-state/testing';
import { ClassicLevel } from 'classic-level';
import { FIRST_DAY, IDENTITY, TicketLog } from '../testing/ticket-log';
import { countGaps, searchEntries } from './entry-search';

const PROOF = 'ab'.repeat(32);
const day = (count: number): number => FIRST_DAY + count * DAY_MS;
const guardNote = (subject: 'threat' | 'response', speaker: string, content: object): LogEvent => ({
  kind: 'note',
  subject,
  speaker,
  note: { value: { content } },
});
const THREAT = guardNote('threat', 'monitor', { id: 't1', level: 'critical', members: ['n3'], proofs: [PROOF] });

let log: TicketLog;
beforeEach(async () => {
  log = await TicketLog.create();
});
afterEach(() => log.remove());

async function append(...events: readonly LogEvent[]): Promise<void> {
  for (const event of events) log.files.append(event, log.now, true);
  await log.files.flush();
}

const page = (query: LogQuery, limit = 256, before?: number, bytesMax = 1 << 20) =>
  searchEntries(log.files, query, { before, limit, bytesMax });
const indexes = async (query: LogQuery): Promise<number[]> => (await page(query)).entries.map(({ index }) => index);

/** Appends the entries 0 to 8. */
async function appendOneOfEach(): Promise<void> {
  await append(THREAT, THREAT, { kind: 'proof', proof: PROOF, member: 'n3', fault: 'equivocation', epoch: 0 });
  await append(guardNote('response', 'orchestrator', { action: 'isolate', members: ['n3'], proof: PROOF }));
  await append(guardNote('response', 'orchestrator', { action: 'level', members: [], operator: 'olga, omar' }));
  await log.record({ about: 'epoch', epoch: 1, first_sequence: 9, table_hash: PROOF, changed: { 'member/n3': {} } });
  const change = { kind: 'together', changes: [{ kind: 'leave', node_id: 'n2' }] };
  await log.record({ about: 'change', revision: 7, id: PROOF, time: 0, role: 'operator', approvers: ['olga'], change });
  await log.finish({ key: 'invoice-1', started_at: day(-3) });
  const names = { [idOf('ann')]: 'n0/ann' };
  await log.record({
    about: 'access',
    revision: 9,
    time: 0,
    by: 'x',
    party: 'n0',
    request: {},
    client: idOf('ann'),
    names,
  });
}

const CASES: [LogQuery, number[]][] = [
  [{ kind: 'events', until: day(1) }, [8, 7, 6, 5, 4, 3, 2, 0]],
  [{ kind: 'threat' }, [0]],
  [{ kind: 'response' }, [4, 3]],
  [{ kind: 'change' }, [8, 6, 5]],
  [{ kind: 'events', member: 'n3' }, [5, 3, 2, 0]],
  [{ kind: 'events', member: 'n2' }, [6]],
  [{ kind: 'events', member: 'monitor' }, [0]],
  [{ kind: 'events', person: 'olga' }, [6, 4]],
  [{ kind: 'events', person: 'ann' }, [8, 7]],
  [{ kind: 'events', person: 'n0/ann', member: 'n0' }, [8]],
  [{ kind: 'events', person: idOf('bob') }, [7]],
  [{ kind: 'events', person: 'n3' }, []],
  [{ kind: 'events', cause: 't1' }, [0]],
  [{ kind: 'events', cause: PROOF }, [3, 2, 0]],
  [{ kind: 'ticket', ticket: 1 }, [7]],
  [{ kind: 'finished', key: 'invoice-1' }, [7]],
  [{ kind: 'finished', key: 'invoice' }, []],
  [{ kind: 'finished', since: day(0) }, []],
  [{ kind: 'finished', since: day(-3), until: day(-3) + 1 }, [7]],
  [{ kind: 'events', key: 'invoice-1', since: day(0) }, [7]],
  [{ kind: 'events', until: day(0) }, []],
];

it('a search finds the same entries in the files, in the archive and after a restart', async () => {
  await appendOneOfEach();
  expect(await indexes({ kind: 'all', cause: 't1' })).toEqual([1, 0]);
  for (const step of [() => undefined, () => log.pruneOnDay(8), () => log.restart()]) {
    await step();
    for (const [query, expected] of CASES) expect([query, await indexes(query)]).toEqual([query, expected]);
  }
  expect(log.files.chain.tree.base.size).toBe(9);
  expect(await indexes({ kind: 'decision', since: day(8) })).toEqual([9]);
});

it('a start adds the search terms to the summaries that release 0.5.0 has archived, and stores them', async () => {
  await appendOneOfEach();
  await log.pruneOnDay(8);
  const { bytes } = log.files.archive.usage;
  /** Replaces the stored summaries, and returns those from before. */
  const rewrite = async (change: (item: Record<string, unknown>) => object): Promise<string[]> => {
    let items: [string, string][] = [];
    await log.restart(async () => {
      const level = new ClassicLevel(join(log.folder, 'archive'));
      items = await level.iterator({ gte: 'item/', lt: 'item0' }).all();
      for (const [key, text] of items) await level.put(key, JSON.stringify(change(JSON.parse(text) as never)));
      await level.close();
    });
    return items.map(([, text]) => text);
  };
  const current = await rewrite((item) => ({
    ...item,
    kind: undefined,
    ticket: undefined,
    key: undefined,
    tags: undefined,
  }));
  for (const [query, expected] of CASES) expect([query, await indexes(query)]).toEqual([query, expected]);
  expect(log.files.archive.usage.bytes).toBe(bytes);
  expect(await rewrite((item) => item)).toEqual(current);
});

it('pages neither omit nor repeat an entry while the log grows and is pruned', async () => {
  const finish = (count: number) => log.finish(...Array.from({ length: count }, () => ({})));
  await finish(150);
  await log.pruneOnDay(10);
  await finish(150);
  const expected = await indexes({ kind: 'finished', since: day(10) });
  expected.push(...(await indexes({ kind: 'finished', until: day(10) })));
  const found: number[] = [];
  for (let before: number | null | undefined, days = 20; before !== null; days += 10) {
    const { entries, next } = await page({ kind: 'finished' }, 75, before);
    expect(entries).toHaveLength(75);
    found.push(...entries.map(({ index }) => index));
    before = next;
    await finish(1);
    await log.pruneOnDay(days);
  }
  expect(found).toEqual(expected);
});

it('a search that overlaps a pruning omits nothing', async () => {
  await log.finish({}, {}, {});
  await log.files.index.update();
  const read = log.files.read.bind(log.files);
  jest.spyOn(log.files, 'read').mockImplementationOnce(async (...range) => {
    await log.pruneOnDay(10);
    return read(...range);
  });
  expect(await indexes({ kind: 'finished' })).toEqual([2, 1, 0]);
  expect(log.files.archive.usage.count).toBe(3);
});

it('a page ends at its size limit, and the next page continues there', async () => {
  await log.finish({}, {}, {});
  const bytes = JSON.stringify((await page({ kind: 'finished' }, 1)).entries[0]).length;
  expect(await page({ kind: 'finished' }, 9, undefined, 2.5 * bytes)).toMatchObject({ entries: [{}, {}], next: 1 });
  expect(await page({ kind: 'finished' }, 9, 1, 2.5 * bytes)).toMatchObject({ entries: [{ index: 0 }], next: null });
});

it('a search distinguishes two keys with the same hash', async () => {
  await log.finish({ key: 'invoice-84877' }, { key: 'invoice-204298' });
  const [first, second] = await log.files.index.find(() => true);
  expect(first!.key).toBe(second!.key);
  expect(await indexes({ kind: 'finished', key: 'invoice-84877' })).toEqual([0]);
  expect(await log.keys({ key: 'invoice-204298' })).toEqual(['invoice-204298']);
});

it('a search by key finds an unsure ticket, but not as a finished one', async () => {
  await log.finish({ key: 'invoice-1', state: 'unsure' });
  expect(await indexes({ kind: 'ticket', key: 'invoice-1', person: 'ann' })).toEqual([0]);
  expect(await indexes({ kind: 'finished', key: 'invoice-1' })).toEqual([]);
});

it.each([
  [{ member: 'n-3' }, 'the member "n-3" matches nobody in the audit log or at the members: the closest name is "n3".'],
  [{ member: 'somebody' }, 'pass the node id of a member or guard'],
  [
    { member: 'n3', person: 'Bob' },
    'the person "Bob" matches nobody in the audit log or at the members: the closest name is "n0/bob".',
  ],
])('a search for %j is an error', async (terms, message) => {
  await appendOneOfEach();
  await expect(log.api().search({ kind: 'events', limit: 9, ...terms })).rejects.toMatchObject({
    code: 'UNKNOWN_NAME',
    message: expect.stringContaining(message) as unknown,
  });
});

it.each([
  { member: 'n1' },
  { member: 'logger' },
  { member: 'monitor' },
  { person: 'ann-2' },
  { person: 'omar' },
  { person: idOf('new') },
])('a search for %j, who is known but has no matching entry, is empty', async (terms) => {
  await appendOneOfEach();
  expect(await log.api().search({ kind: 'finished', limit: 9, ...terms })).toMatchObject({ entries: [] });
});

it('the logger of a local swarm knows the other guards, although no table has them', async () => {
  const api = log.api({ identity: { ...IDENTITY, nodeId: 'memory-logger' } });
  expect(await api.search({ kind: 'all', limit: 9, member: 'validator' })).toMatchObject({ entries: [] });
});

it('a search counts the gaps that may affect its period', async () => {
  await log.record({ about: 'gap', from: 5, through: 9 });
  await log.pruneOnDay(10);
  expect(await countGaps(log.files, { kind: 'finished', until: day(-5) })).toBe(1);
  expect(await countGaps(log.files, { kind: 'finished', since: day(1) })).toBe(0);
  expect(await indexes({ kind: 'gap' })).toEqual([0]);
});
