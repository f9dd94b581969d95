import { join } from 'node:path';
import { DAY_MS } from '@concordat/protocol';
import { readSettings } from '@concordat/service';
import { ClassicLevel } from 'classic-level';
import { DEFAULTS, SCHEMAS } from '../config';
import { FIRST_DAY, IDENTITY, SETTINGS, TicketLog, verified } from '../testing/ticket-log';
import { retentionBounds } from './retention-bounds';
import { RetentionClock } from './retention-clock';

const ADMISSION = { about: 'access', revision: 1, time: 0, by: '', party: 'n0', request: {}, client: null } as const;
const SMALL = { ARCHIVE_MEBIBYTES_MAX: 0.05 };

let log: TicketLog;
beforeEach(async () => {
  log = await TicketLog.create();
  await log.finish({ key: 'approved' });
  await log.record({ ...ADMISSION, party: null });
});
afterEach(() => log.remove());

const archived = async () => (await log.files.archive.kept(0, 999)).map(({ index }) => index);
const DELETED = [{ event: { note: { about: 'deleted', before: FIRST_DAY + DAY_MS } } }];

it('a new log keeps finished tickets and changes for 400 days, and then reports their deletion', async () => {
  await log.pruneOnDay(400);
  await log.restart();
  expect([await log.keys(), await archived()]).toEqual([['approved'], [0, 1]]);
  await log.pruneOnDay(401);
  expect(await archived()).toEqual([]);
  expect(verified(await log.list())).toMatchObject({ count: 0, gaps: DELETED });
  expect(verified(await log.list({ since: FIRST_DAY + DAY_MS })).gaps).toEqual([]);
});

it('B7: by default, a routine entry is kept for seven days, and a critical entry longer', async () => {
  const { settings: defaults } = readSettings(SCHEMAS, DEFAULTS, {});
  const decision = {
    kind: 'decision',
    epoch: 0,
    sequence: 1,
    view: 0,
    batch: IDENTITY.swarmId,
    time: log.now,
  } as const;
  const routine = log.files.durableSize;
  log.files.append(decision, log.now, false);
  log.files.append(
    { kind: 'proof', proof: IDENTITY.swarmId, member: 'n1', fault: 'equivocation', epoch: 0 },
    log.now,
    true,
  );
  await log.files.flush();
  await log.pruneOnDay(6, defaults);
  expect([log.files.chain.tree.base.size, await archived()]).toEqual([0, []]);
  await log.pruneOnDay(8, defaults);
  expect(log.files.chain.tree.base.size).toBeGreaterThan(routine);
  expect(await archived()).toEqual([0, 1, routine + 1]);
});

it('a log reports the deletion of tickets that never reached the archive', async () => {
  await log.pruneOnDay(8, { AUDIT_RETENTION_DAYS: 7 });
  expect(verified(await log.list())).toMatchObject({ count: 0, gaps: DELETED });
});

it('a date that is years ahead on all machines deletes no finished ticket', async () => {
  await log.pruneOnDay(0, {}, true);
  await log.restart();
  await log.pruneOnDay(3_000, {}, true);
  expect(await archived()).toEqual([0, 1]);
});

it('the retention clock catches up at ten times the real speed, and ignores an earlier date', async () => {
  let ms = 0;
  const clock = new RetentionClock(log.files, () => (ms += 5));
  const times = [];
  for (const date of [1000, 1120, 1, 1120, 1120]) times.push(await clock.follow(date));
  expect(times).toEqual([1000, 1050, 1, 1100, 1120]);
});

it('tickets without a vote do not displace an approved ticket from a full archive', async () => {
  await log.finish(...Array.from({ length: 50 }, () => ({ votes: [] })));
  await log.pruneOnDay(8, SMALL);
  const { count, gaps, tickets } = verified(await log.list());
  expect([count < 30, gaps, tickets[0]?.ticket?.key]).toMatchObject([true, DELETED, 'approved']);
});

it("a party's admissions do not displace an operator's change from a full archive", async () => {
  await Promise.all(Array.from({ length: 100 }, () => log.record(ADMISSION)));
  await log.pruneOnDay(8, SMALL);
  const left = await archived();
  expect([left.length < 100, ...left.slice(0, 2)]).toEqual([true, 0, 1]);
});

it('the archive of an earlier release opens whole, and keeps its tickets for 400 days', async () => {
  await log.pruneOnDay(8);
  const { bytes } = log.files.archive.usage;
  await log.restart(async () => {
    const level = new ClassicLevel(join(log.folder, 'archive'));
    await level.clear({ gte: 'item/', lt: 'item0' });
    await level.put('begun', 'begun');
    await level.close();
  });
  await log.pruneOnDay(400);
  expect([await log.keys(), log.files.archive.usage.bytes]).toEqual([['approved'], bytes]);
});

it('a list of a period that an earlier release logged has the time of the upgrade', async () => {
  expect(verified(await log.list()).upgraded_at).toBeUndefined();
  await log.restart(async () => {
    const level = new ClassicLevel(join(log.folder, 'archive'));
    await level.put('begun', 'begun');
    await level.close();
  });
  await log.pruneOnDay(1);
  await log.restart();
  await log.pruneOnDay(2);
  expect(verified(await log.list()).upgraded_at).toBe(FIRST_DAY + DAY_MS);
  expect(verified(await log.list({ since: FIRST_DAY + DAY_MS })).upgraded_at).toBeUndefined();
});

it.each([
  [{}, Infinity],
  [{ LOG_MEBIBYTES_MAX: 16 }, Infinity],
  [{ ARCHIVE_MEBIBYTES_MAX: 999 }, 999],
])('with %j, the archive may have %d MiB', (settings, mebibytes) => {
  expect(retentionBounds({ ...SETTINGS, ...settings }).archiveBytesMax).toBe(mebibytes * 2 ** 20);
});

it('a small limit of the files deletes no ticket', async () => {
  await log.finish(...Array.from({ length: 50 }, () => ({ votes: [] })));
  await log.pruneOnDay(8, { LOG_MEBIBYTES_MAX: 0.05 });
  expect(verified(await log.list())).toMatchObject({ count: 51, gaps: [] });
});
