import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { DAY_MS } from '@concordat/protocol';
import { type Policy, type QuotaReport, type Ticket } from '@concordat/shared-state';
import { loggedNotes } from '../log/logged-losses';
import { retentionBounds, type RetentionSettings } from '../log/retention-bounds';
import { findRevision } from '../log/ticket-position';
import { FIRST_DAY, IDENTITY, PAID, SETTINGS, TicketLog, verified } from '../testing/ticket-log';
import { TicketRecovery, type TicketRecoveryOptions } from './ticket-recovery';

const GAP = { about: 'gap', from: 10, through: 90 } as const;
const POLICY = { name: 'pay', version: 1, keep_ms: 30 * DAY_MS } as Policy;

let log: TicketLog;
/** The members' state. They list two tickets at a time. */
let members: { tickets: Ticket[]; policies: Policy[]; shrunk: number; revision: number; isAway: boolean };
beforeEach(async () => {
  log = await TicketLog.create();
  members = { tickets: [], policies: [POLICY], shrunk: 0, revision: 100, isAway: false };
});
afterEach(() => log.remove());

/** Gives the members a ticket, whose last change is now. */
function stored(id: number, revision = id, state: Ticket['state'] = 'done'): Ticket {
  const ticket = { ...PAID, id, revision, state, key: `k${id}`, started_at: log.now, ended_at: log.now };
  members.tickets.push(ticket);
  return ticket;
}

const client: TicketRecoveryOptions['client'] = {
  tickets: {
    list({ before = Infinity } = {}) {
      if (members.isAway) return Promise.reject(new Error('away'));
      const all = members.tickets.filter(({ id }) => id < before).sort((a, b) => b.id - a.id);
      const next = all.length > 2 ? all[1]!.id : null;
      return Promise.resolve({ tickets: all.slice(0, 2), next, revision: members.revision });
    },
    policies: () => Promise.resolve(members.policies.slice(-1)),
    policy: (_, { version = 0 } = {}) => Promise.resolve(members.policies[version - 1]!),
  },
  clients: {
    quotas() {
      const forecast = {
        remembered_keys: members.tickets.filter(({ state }) => state === 'done').length + members.shrunk,
      };
      const quotas = [{ forecast } as QuotaReport];
      return Promise.resolve({ closed: false, default_shares: 'off', quotas, revision: members.revision } as never);
    },
  },
};

function begun({
  isSuccessor = false,
  settings = {},
}: { isSuccessor?: boolean; settings?: Partial<RetentionSettings> } = {}): TicketRecovery {
  const { files, details } = log;
  const retention = retentionBounds({ ...SETTINGS, ...settings });
  const recovery = new TicketRecovery({ files, details, client, isSuccessor, retention, now: () => log.now });
  recovery.request();
  return recovery;
}

async function step(recovery: TicketRecovery, logged = 100): Promise<void> {
  for (const note of await recovery.step(logged)) await log.record(note);
}

/** Runs a whole pass, and returns the number of new entries. */
async function recover(recovery = begun()): Promise<number> {
  const size = log.files.durableSize;
  for (let steps = 0; recovery.isBusy && steps < 20; steps++) await step(recovery);
  expect(recovery.isBusy).toBe(false);
  return log.files.durableSize - size;
}

function logDecision(): Promise<void> {
  const { now: time, files } = log;
  files.append({ kind: 'decision', epoch: 0, sequence: 1, view: 0, batch: IDENTITY.swarmId, time }, time, false);
  return files.flush();
}

const gapsSince = async (since = 0): Promise<number> => verified(await log.list({ since })).gaps.length;
const searchedGaps = async (kind: 'finished' | 'events'): Promise<number> =>
  (await log.api().search({ kind, limit: 1 })).gaps;

it('logs the tickets of a gap with their receipts and policies, once, and no longer reports the gap', async () => {
  await log.finish(stored(1));
  await log.record(GAP);
  await log.finish(stored(92));
  for (const [id, revision] of [
    [2, 20],
    [30, 31],
    [40, 90],
    [50, 101],
  ])
    stored(id!, revision);
  stored(60, 60, 'asked');
  expect([await gapsSince(), await searchedGaps('finished')]).toEqual([1, 1]);
  expect([await recover(), await recover()]).toEqual([6, 0]);
  expect(verified(await log.list())).toMatchObject({ count: 5, unsigned: 0, gaps: [] });
  expect((await log.keys()).sort()).toEqual(['k1', 'k2', 'k30', 'k40', 'k92']);
  expect(await loggedNotes(log.files, ({ kind }) => kind === 'change')).toMatchObject([[{ terms: POLICY }, {}]]);
  expect([await findRevision(log.files), await searchedGaps('finished'), await searchedGaps('events')]).toEqual([
    92, 0, 1,
  ]);
});

it('continues after a failed request and after a crash, and reports the gap until it has finished', async () => {
  await log.finish(stored(1));
  await log.record(GAP);
  for (const id of [20, 30, 40, 50, 60]) stored(id);
  const first = begun();
  await step(first);
  members.isAway = true;
  await expect(step(first)).rejects.toThrow('away');
  members.isAway = false;
  await step(first);
  expect([first.isClosingGaps, await gapsSince(), (await log.keys()).length]).toEqual([true, 1, 5]);
  await log.restart();
  await recover();
  const finished = await log.files.index.find(({ kind }) => kind === 'finished');
  expect([finished.length, await gapsSince()]).toEqual([6, 0]);
});

it('leaves a gap open that was logged during the pass', async () => {
  await log.finish(stored(1));
  await log.record(GAP);
  const recovery = begun();
  await step(recovery);
  await log.record({ about: 'gap', from: 101, through: 120 });
  await recover(recovery);
  expect(verified(await log.list()).gaps).toMatchObject([{ event: { note: { from: 101 } } }]);
});

it('reports an old gap only for the time whose tickets the members may have deleted', async () => {
  await log.finish(stored(1));
  await log.pruneOnDay(35);
  stored(20);
  await log.record(GAP);
  await log.pruneOnDay(45);
  await recover();
  await log.pruneOnDay(60);
  const gaps = [await gapsSince(), await gapsSince(FIRST_DAY + 15 * DAY_MS), await gapsSince(FIRST_DAY + 16 * DAY_MS)];
  expect([await log.keys(), gaps]).toEqual([
    ['k1', 'k20'],
    [1, 1, 0],
  ]);
});

it.each([
  [5, 0],
  [10, 1],
])('after 40 days without tickets, a log that was up to date at revision %i has %i gaps', async (revision, gaps) => {
  await log.finish(stored(1));
  await log.pruneOnDay(40);
  members.revision = revision;
  const recovery = begun();
  await recover(recovery);
  await step(recovery);
  await log.record(GAP);
  await recover();
  expect(await gapsSince()).toBe(gaps);
});

it.each<[string, Partial<Policy>, number, number]>([
  ['a policy has kept tickets for a second', { keep_ms: 1_000 }, 0, 1],
  ['a ticket has shrunk early', { shrink_early: true }, 1, 1],
  ['tickets may shrink early, and none has', { shrink_early: true }, 0, 0],
])('if %s, a recent gap is reported accordingly', async (_, terms, shrunk, gaps) => {
  Object.assign(members, {
    shrunk,
    policies: [
      { ...POLICY, ...terms },
      { ...POLICY, version: 2 },
    ],
  });
  await log.finish(stored(1));
  await log.record(GAP);
  stored(20);
  await recover();
  expect([await log.keys(), await gapsSince()]).toEqual([['k1', 'k20'], gaps]);
});

it.each([
  ['a swarm of one day', 1, false, 0],
  ['a swarm of 31 days', 31, false, 1],
  ['a successor', 1, true, 1],
])('at its first start on %s, the logger fetches all stored tickets', async (_, days, isSuccessor, gaps) => {
  await log.record({ ...GAP, from: 1 });
  stored(20);
  const recovery = begun({ isSuccessor });
  await step(recovery);
  await logDecision();
  log.now += days * DAY_MS;
  await recover(recovery);
  expect([await log.keys(), await gapsSince()]).toEqual([['k20'], gaps]);
});

it('fetches a ticket again whose entry is damaged', async () => {
  await log.finish(stored(1));
  await log.finish(stored(2));
  await log.keys();
  rmSync(join(log.folder, 'entries-1.log'));
  await log.files.verify();
  await recover();
  expect(await log.keys()).toEqual(['k2', 'k1']);
});

it.each<[Partial<RetentionSettings>, string[]]>([
  [{ AUDIT_RETENTION_DAYS: 7 }, []],
  [{ ARCHIVE_MEBIBYTES_MAX: 4 }, []],
  [{}, ['k1']],
])('with %j, the tickets that the log has deleted come back as %j', async (settings, keys) => {
  await log.finish(stored(1));
  await log.pruneOnDay(8, { AUDIT_RETENTION_DAYS: 7 });
  await recover(begun({ settings }));
  expect(await log.keys()).toEqual(keys);
});
