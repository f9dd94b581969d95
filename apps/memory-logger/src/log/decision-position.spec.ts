import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { digest, utf8Bytes, utf8Text } from '@concordat/protocol';
import { AuditLogFiles } from '@concordat/storage';
import { findPosition, savePosition } from './decision-position';

const folders = mkdtempSync(join(tmpdir(), 'concordat-place-'));
afterAll(() => rmSync(folders, { recursive: true }));

const batch = 'b'.repeat(64);
const signer = {
  ...{ swarmId: digest('a'.repeat(64)), log: 'logger', now: 99 },
  signer: { publicKey: new Uint8Array(32), sign: (bytes: Uint8Array) => nativeHash(bytes) },
};

let files: AuditLogFiles;
beforeEach(async () => {
  const folder = mkdtempSync(join(folders, 'log-'));
  files = await AuditLogFiles.open({ folder, hash: nativeHash, key: new Uint8Array(32), segmentBytesMax: 500 });
  for (let sequence = 1; sequence <= 3; sequence++)
    files.append({ kind: 'decision', epoch: 0, sequence, view: 0, batch, time: sequence }, sequence, false);
  await files.flush();
});
afterEach(() => files.close());

it('after a restart, the audit logger resumes logging after the last log entry or the saved read position, whichever is later', async () => {
  expect(await findPosition(files)).toEqual({ next: 4, time: 3 });
  await savePosition(files, { next: 9, time: 8 });
  expect(await findPosition(files)).toEqual({ next: 9, time: 8 });
  files.append({ kind: 'gap', from: 9, through: 11 }, 4, false);
  await files.flush();
  expect(await findPosition(files)).toEqual({ next: 12, time: 8 });
});

it('after a restart, the audit logger resumes logging at the saved read position although the last logged decision was pruned', async () => {
  await savePosition(files, { next: 4, time: 3 });
  // Simulate a week with reports from the guards but no decisions.
  for (let at = 10; at < 20; at++) {
    files.append({ kind: 'proof', proof: batch, member: 'n1', fault: 'equivocation', epoch: at }, at, false);
    await files.flush();
  }
  await files.prune({ before: 12, criticalBefore: 12, bytesMax: 1 << 20, witnessed: files.durableSize }, signer);
  expect(files.chain.tree.base.size).toBeGreaterThanOrEqual(3);
  expect(await findPosition(files)).toEqual({ next: 4, time: 3 });
});

it('after a restart, the audit logger ignores a saved read position that lies beyond the end of a truncated log', async () => {
  await files.setBookmark(JSON.stringify({ next: 9, time: 8, size: 5, root: batch }));
  expect(await findPosition(files)).toEqual({ next: 4, time: 3 });
});

it("after a restart, the audit logger ignores a saved read position that was modified without the log's key", async () => {
  await savePosition(files, { next: 4, time: 3 });
  const sealed = utf8Text((await files.archive.bookmark())!);
  await files.archive.setBookmark(utf8Bytes(sealed.replace('"next":4', '"next":9')));
  expect(await findPosition(files)).toEqual({ next: 4, time: 3 });
});
