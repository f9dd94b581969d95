import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type LogEvent, ticketEvent } from '@concordat/audit-log';
import { nativeHash } from '@concordat/crypto';
import { createEpochTable, nodeId } from '@concordat/protocol';
import { AuditLogFiles } from '@concordat/storage';
import { Gate } from './gate';
import { findPosition, savePosition } from './decision-position';
import { findRevision, initChangesBookmark, rememberRevision } from './ticket-position';

let folder: string;
let files: AuditLogFiles;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-place-'));
  files = await AuditLogFiles.open({ folder, hash: nativeHash, key: new Uint8Array(32) });
});
afterEach(async () => {
  await files.close();
  rmSync(folder, { recursive: true });
});

const resumed = (revision: number): LogEvent =>
  ticketEvent({ about: 'terms', revision, name: 'halt/all/', terms: null });
async function write(...events: LogEvent[]): Promise<void> {
  for (const event of events) files.append(event, 1, false);
  await files.flush();
}

it('a restarted audit logger resumes reading ticket changes from its last logged change or its saved position, whichever is later', async () => {
  expect(await findRevision(files)).toBe(0);
  await write(resumed(2));
  await rememberRevision(files, 7);
  expect(await findRevision(files)).toBe(7);
  await write(
    resumed(8),
    resumed(9),
    ...Array.from({ length: 300 }, () => ({ kind: 'gap', from: 1, through: 99 }) as const),
  );
  expect(await findRevision(files)).toBe(9);
  await write(ticketEvent({ about: 'gap', from: 10, through: 20 }));
  expect(await findRevision(files)).toBe(20);
});

it('the audit logger ignores its saved resume position for ticket changes if the audit log was since truncated to an earlier point', async () => {
  await write(resumed(2));
  await files.setBookmark(JSON.stringify({ revision: 9, size: 5, root: 'b'.repeat(64) }), 'tickets');
  expect(await findRevision(files)).toBe(2);
});

it('a log entry that falsely claims to come from the members does not affect where the audit logger resumes reading ticket changes', async () => {
  const note = { value: { about: 'gap', from: 1, through: 99 }, key: 'k', signature: 's' };
  await write(resumed(2), { kind: 'note', subject: 'response', speaker: 'members', note });
  expect(await findRevision(files)).toBe(2);
});

it('the audit logger saves separate resume positions for decisions and tickets', async () => {
  await savePosition(files, { next: 4, time: 3 });
  await rememberRevision(files, 7);
  await write(ticketEvent({ about: 'gap', from: 8, through: 20 }));
  expect([await findPosition(files), await findRevision(files)]).toEqual([{ next: 4, time: 3 }, 20]);
});

describe("the position in the operators' changes, in a swarm that was founded on protocol 2,", () => {
  const members = [{ nodeId: nodeId('n0'), publicKey: new Uint8Array(32) }];
  async function positionAfterStart(protocol = 2): Promise<number> {
    await initChangesBookmark(files, { table: createEpochTable({ members, protocol }) });
    return findRevision(files, 'changes');
  }

  it('is that of the tickets in a log of release 0.2.0, and does not follow them afterwards', async () => {
    await rememberRevision(files, 7);
    await write(resumed(8));
    expect([await positionAfterStart(3), await positionAfterStart()]).toEqual([0, 8]);
    await rememberRevision(files, 20);
    expect(await positionAfterStart()).toBe(8);
  });

  it('stays at the beginning if a new logger has read only tickets before its restart', async () => {
    await positionAfterStart();
    await rememberRevision(files, 7);
    expect(await positionAfterStart()).toBe(0);
  });

  it('stays at the beginning in an imported log, which may be from any release', async () => {
    await write(resumed(8));
    expect(await positionAfterStart()).toBe(0);
  });

  it('is that of the last logged change if only its bookmark is lost', async () => {
    await write(ticketEvent({ about: 'change-gap', from: 1, through: 3 }));
    await rememberRevision(files, 7);
    expect(await positionAfterStart()).toBe(3);
  });
});

it('the audit logger writes all ticket changes that it has already fetched, even if the log reaches its size limit partway', () => {
  const written: LogEvent[] = [];
  const gate = new Gate(
    (event) => written.push(event),
    () => written.length,
  );
  gate.open();
  for (const revision of [1, 2]) gate.pass(resumed(revision), false);
  expect([written, gate.isOpen]).toEqual([[resumed(1), resumed(2)], false]);
});
