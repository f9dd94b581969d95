import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { memberIndex, NULL_DIGEST, portableHash as hash, sequence } from '@concordat/protocol';
import { encodeDurableRecord, type LogRecord } from '@concordat/records';
import { DataFolder } from './data-folder';
import { FolderInUse } from './errors';
import { pruneDecisions } from './prune';
import { sketchDecision } from './testing/decisions';
import { MemoryFileSystem, platformError } from './testing/memory-file-system';
import { removeTemporaryFolders, temporaryFolder } from './testing/temporary-folder';

afterAll(removeTemporaryFolders);

const state = (at: number): LogRecord =>
  encodeDurableRecord({ kind: 'state', sequence: sequence(at), state: Uint8Array.of(1) });
const stable = (at: number): LogRecord => {
  const content = { stateDigest: NULL_DIGEST, boundary: sequence(0), nextTableHash: NULL_DIGEST };
  const signatures = [{ sender: memberIndex(0), signature: new Uint8Array(64) }];
  return encodeDurableRecord({
    kind: 'stable',
    certificate: { sequence: sequence(at), content, signatures },
  });
};

/** Opens a data directory in which each decision has its own file. */
const open = (folder: string, fileSystem: MemoryFileSystem): Promise<DataFolder> =>
  DataFolder.open(folder, { hash, fileSystem, decisions: { segmentBytesMax: 200 } });

/** Creates a closed directory with ten decisions. The vote log does not show that the record `last` was synced. */
async function stopped(durable = [state(8), stable(8)], last = state(1)) {
  const folder = temporaryFolder();
  const fileSystem = new MemoryFileSystem();
  const data = await open(folder, fileSystem);
  for (let at = 1; at <= 10; at++) data.decisions.append(sketchDecision(at));
  for (const record of durable) data.voteLog.append(record);
  data.voteLog.syncNow();
  data.voteLog.append(last);
  await data.close();
  return { folder, fileSystem };
}

async function restart(folder: string, fileSystem: MemoryFileSystem) {
  const data = await open(folder, fileSystem);
  const { oldestSequence } = data.decisions;
  const stored = (await data.decisions.recent(20)).map((decision) => decision.sequence).reverse();
  await data.close();
  return { oldestSequence, stored, repairs: data.repairs };
}

describe('pruning the decisions of a stopped member', () => {
  it('needs no free disk space, and leaves the vote log unchanged', async () => {
    const { folder, fileSystem } = await stopped();
    const votes = fileSystem.contents(join(folder, 'votes-1.log')).slice();
    const usedBytes = (): number =>
      fileSystem.list(folder).reduce((sum, name) => sum + fileSystem.contents(join(folder, name)).length, 0);
    const before = usedBytes();
    fileSystem.fault = (operation) => (['write', 'create'].includes(operation) ? platformError('ENOSPC') : undefined);
    const planned = await pruneDecisions(folder, { keep: 2, dryRun: true, fileSystem });
    expect(usedBytes()).toBe(before);
    expect(await pruneDecisions(folder, { keep: 2, fileSystem })).toEqual(planned);
    expect(planned).toEqual({ files: 6, bytes: before - usedBytes(), oldestSequence: 7, checkpoint: 8 });
    expect(fileSystem.contents(join(folder, 'votes-1.log'))).toEqual(votes);
    expect(await restart(folder, fileSystem.crash())).toEqual({
      oldestSequence: 7,
      stored: [7, 8, 9, 10],
      repairs: [],
    });
  });

  it.each([
    ['the decisions after the saved state', [state(4), stable(8)], state(1), 4],
    ['the decisions after the stable checkpoint', [state(8), stable(4)], state(1), 4],
    ['the decisions after the last synced state', [state(4), stable(8)], state(8), 4],
    ['all decisions if there is no stable checkpoint', [state(8)], state(1), 1],
  ])('keeps %s', async (_, durable, last, oldestSequence) => {
    const { folder, fileSystem } = await stopped(durable, last);
    await pruneDecisions(folder, { keep: 1, fileSystem });
    expect(await restart(folder, fileSystem)).toMatchObject({ oldestSequence, repairs: [] });
  });

  it('deletes the temporary file of a repair that found the disk full', async () => {
    const { folder, fileSystem } = await stopped();
    fileSystem.put(join(folder, 'decisions-2.log.mended'), new Uint8Array(100));
    await pruneDecisions(folder, { keep: 100, fileSystem });
    expect(fileSystem.list(folder)).not.toContain('decisions-2.log.mended');
  });

  it('refuses while the member runs', async () => {
    const { folder, fileSystem } = await stopped();
    const running = await open(folder, fileSystem);
    const pruning = pruneDecisions(folder, { keep: 1, fileSystem }).finally(() => running.close());
    await expect(pruning).rejects.toThrow(FolderInUse);
  });

  it('can be interrupted at every step, and repeated', async () => {
    const { folder, fileSystem: original } = await stopped();
    for (let steps = 0, isDone = false; !isDone; steps++) {
      const fileSystem = original.copy();
      let left = steps;
      fileSystem.fault = (operation) =>
        !['open', 'read'].includes(operation) && left-- <= 0 ? platformError('EIO') : undefined;
      isDone = await pruneDecisions(folder, { keep: 5, fileSystem }).then(
        () => true,
        () => false,
      );
      for (const disk of [fileSystem.crash(), fileSystem.copy()]) {
        const { stored, repairs } = await restart(folder, disk.copy());
        expect([stored.slice(-7), repairs]).toEqual([[4, 5, 6, 7, 8, 9, 10], []]);
        await pruneDecisions(folder, { keep: 1, fileSystem: disk });
        expect(disk.list(folder).toSorted()).toEqual([
          'decisions-10.log',
          'decisions-8.log',
          'decisions-9.log',
          'ends',
          'pruned-below-8.log',
          'votes-1.log',
        ]);
      }
    }
  });

  it('keeps the newest non-empty log file, even if an empty file left by a full disk is newer', async () => {
    const { folder, fileSystem } = await stopped([state(12), stable(12)]);
    fileSystem.put(join(folder, 'decisions-11.log'), new Uint8Array(0));
    await pruneDecisions(folder, { keep: 1, fileSystem });
    expect(await restart(folder, fileSystem)).toEqual({ oldestSequence: 10, stored: [10], repairs: [] });
  });

  it('leaves the remaining decisions readable after a restart, even if their index is out of date or deleted', async () => {
    const { folder, fileSystem } = await stopped([state(12), stable(12)]);
    const data = await open(folder, fileSystem);
    for (const at of [11, 12, 13]) data.decisions.append(sketchDecision(at));
    fileSystem.fault = (operation) => (operation === 'sync' ? platformError('ENOSPC') : undefined);
    await expect(data.close()).rejects.toThrow('ENOSPC');
    const disk = fileSystem.copy();
    await pruneDecisions(folder, { keep: 1, fileSystem: disk });
    const expected = { oldestSequence: 12, stored: [12, 13], repairs: [] };
    expect(await restart(folder, disk)).toEqual(expected);
    rmSync(join(folder, 'index'), { recursive: true });
    expect(await restart(folder, disk)).toEqual(expected);
  });

  it('does not hide data loss: if a remaining log file disappears, the member reports it at the next start', async () => {
    const { folder, fileSystem } = await stopped();
    await pruneDecisions(folder, { keep: 3, fileSystem });
    fileSystem.remove(join(folder, 'decisions-7.log'));
    expect((await restart(folder, fileSystem)).repairs).toEqual([expect.stringContaining('has lost decisions 7 and')]);
  });
});
