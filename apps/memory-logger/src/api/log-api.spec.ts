import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { type LogHead } from '@concordat/audit-log';
import { type Signed } from '@concordat/guards';
import { digest } from '@concordat/protocol';
import { AuditLogFiles } from '@concordat/storage';
import { LogApi, type LoggerPort } from './log-api';

const folder = mkdtempSync(join(tmpdir(), 'concordat-log-api-'));
afterAll(() => rmSync(folder, { recursive: true }));

const identity = {
  nodeId: 'logger',
  swarmId: digest('a'.repeat(64)),
  signer: { publicKey: new Uint8Array(32), sign: (bytes: Uint8Array) => nativeHash(bytes) },
} as unknown as LoggerPort['identity'];
const open = (): Promise<AuditLogFiles> =>
  AuditLogFiles.open({ folder, hash: nativeHash, key: new Uint8Array(32).fill(7) });

/**
 * Requests a proof for a log of two entries. Returns the Merkle root that the logger signed in the proof, or undefined
 * if the logger refuses the request.
 */
async function signedRootOfTwo(files: AuditLogFiles): Promise<string | undefined> {
  const api = new LogApi({ identity, logName: 'logger', files, damage: undefined } as unknown as LoggerPort);
  const proof = await api.prove({ index: 0, size: 2 }).catch(() => undefined);
  return (proof as { readonly head: Signed<LogHead> } | undefined)?.head.value.root;
}

it('never signs two different Merkle roots for one log size, even if a power loss drops an entry', async () => {
  const roots: (string | undefined)[] = [];
  for (const through of [2, 3]) {
    const files = await open();
    if (files.durableSize === 0) files.append({ kind: 'gap', from: 1, through: 1 }, 0, false);
    await files.flush();
    // This entry is only buffered. It can take up to a second to reach the disk.
    files.append({ kind: 'gap', from: 2, through }, 0, false);
    roots.push(await signedRootOfTwo(files));
    // Simulate a power failure by closing the archive without a flush.
    await files.archive.close();
  }
  expect(new Set(roots.filter((root) => root !== undefined)).size).toBeLessThanOrEqual(1);
});

it('returns an empty page at the end of the log, and FUTURE_CURSOR beyond the end', async () => {
  const files = await open();
  files.append({ kind: 'gap', from: 4, through: 4 }, 0, false);
  await files.flush();
  const api = new LogApi({ identity, files, damage: undefined } as unknown as LoggerPort);
  const atEnd = { from: files.durableSize, limit: 10, kept: false };
  const beyond = { ...atEnd, from: atEnd.from + 1 };
  const refusal = { status: 400, code: 'FUTURE_CURSOR', details: { size: atEnd.from } };
  try {
    expect(await api.entries(atEnd)).toMatchObject({ entries: [], next: null });
    await expect(api.entries(beyond)).rejects.toMatchObject(refusal);
    await expect(api.export(beyond)).rejects.toMatchObject(refusal);
  } finally {
    await files.archive.close();
  }
});
