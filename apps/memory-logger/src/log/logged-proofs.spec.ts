import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { digest } from '@concordat/protocol';
import { AuditLogFiles } from '@concordat/storage';
import { loggedProofs } from './logged-proofs';

const folder = mkdtempSync(join(tmpdir(), 'concordat-proofs-'));
afterAll(() => rmSync(folder, { recursive: true }));

const signer = {
  ...{ swarmId: digest('a'.repeat(64)), log: 'logger', now: 99 },
  signer: { publicKey: new Uint8Array(32), sign: (bytes: Uint8Array) => nativeHash(bytes) },
};

it('the audit logger finds logged evidence both in the log files and in the archive of pruned entries', async () => {
  const files = await AuditLogFiles.open({ folder, hash: nativeHash, key: new Uint8Array(32), segmentBytesMax: 500 });
  const ids = Array.from({ length: 9 }, (_, at) => `${at}`.repeat(64));
  for (const [at, proof] of ids.entries()) {
    files.append({ kind: 'proof', proof, member: 'n1', fault: 'equivocation', epoch: at }, at, true);
    await files.flush();
  }
  await files.prune({ before: 5, criticalBefore: 0, bytesMax: 1 << 20, witnessed: 9 }, signer);
  const found = await loggedProofs(files);
  const { size } = files.chain.tree.base;
  await files.close();
  expect(size).toBeGreaterThan(0);
  expect([...found].sort()).toEqual(ids);
});
