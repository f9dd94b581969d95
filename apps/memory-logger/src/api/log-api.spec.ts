import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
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

it('the audit logger never signs two different Merkle roots for one log size, even if a power loss drops an entry', async () => {
  for (const through of [2, 3]) {
    const files = await open();
    if (files.durableSize === 0) files.append({ kind: 'gap', from: 1, through: 1 }, 0, false);
    await files.flush();
    // This entry is only buffered. It can take up to a second to reach the disk.
    files.append({ kind: 'gap', from: 2, through }, 0, false);
    const api = new LogApi({ identity, logName: 'logger', files, damage: undefined } as unknown as LoggerPort);
    await expect(api.prove({ index: 0, size: 2 })).rejects.toThrow('a log size of 2 entries');
    expect(await api.prove({ index: 0, size: 1 })).toMatchObject({ head: { value: { size: 1 } } });
    // Simulate a power failure by closing the archive without a flush.
    await files.archive.close();
  }
});

it('a paginated read of the audit log returns no entries at the end of the log, and the error FUTURE_CURSOR beyond the end', async () => {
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
