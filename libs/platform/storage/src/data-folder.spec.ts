import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { portableHash } from '@concordat/protocol';
import { DataFolder } from './data-folder';
import { sketchDecision } from './testing/decisions';
import { Child, bundleChild } from './testing/child';
import { removeTemporaryFolders, temporaryFolder } from './testing/temporary-folder';

// These tests use real disks and processes, so allow a long timeout for busy machines.
jest.setTimeout(120_000);

afterAll(removeTemporaryFolders);

const open = (folder: string): Promise<DataFolder> => DataFolder.open(folder, { hash: portableHash });

describe("a member's data directory", () => {
  let folder: string;
  beforeEach(() => {
    folder = join(temporaryFolder(), 'a', 'data');
  });

  it('is created with owner-only permissions, and keeps its data when reopened', async () => {
    const first = await open(folder);
    expect(statSync(folder).mode & 0o777).toBe(0o700);
    for (const name of readdirSync(folder).filter((file) => file.endsWith('.log'))) {
      expect(statSync(join(folder, name)).mode & 0o777).toBe(0o600);
    }
    expect(first.voteLog.isNew).toBe(true);
    first.voteLog.append({ kind: 1, sequence: 4, payload: Uint8Array.of(9) });
    first.decisions.append(sketchDecision(1));
    expect(await first.gatewayCounter.next()).toBe(1n);
    await first.close();
    const second = await open(folder);
    expect(second.voteLog.isNew).toBe(false);
    expect(second.voteLog.takeRecords()).toMatchObject([{ kind: 1, sequence: 4 }]);
    expect(second.decisions.lastSequence).toBe(1);
    expect(await second.gatewayCounter.next()).toBeGreaterThan(1n);
    await second.close();
  });

  async function used(): Promise<DataFolder> {
    const opened = await open(folder);
    opened.voteLog.append({ kind: 1, sequence: 4, payload: Uint8Array.of(9) });
    opened.decisions.append(sketchDecision(1));
    return opened;
  }
  function lose(gone: RegExp): void {
    for (const name of readdirSync(folder).filter((file) => gone.test(file)))
      rmSync(join(folder, name), { recursive: true });
  }

  it.each([/^votes-/, /^(votes-.*|state)$/])(
    'fails to open, with recovery advice, if its vote log is lost (deleted files: %p)',
    async (gone) => {
      await (await used()).close();
      lose(gone);
      const refusal = {
        name: 'StorageCorruption',
        message: expect.stringContaining('a new key and an empty data directory') as string,
      };
      await expect(open(folder)).rejects.toMatchObject(refusal);
      // The next attempt fails too, because the failed start has not created a new vote log.
      await expect(open(folder)).rejects.toMatchObject(refusal);
    },
  );

  it('still opens if the files of its decision log were deleted, and reports the lost decisions', async () => {
    await (await used()).close();
    lose(/^decisions-/);
    const opened = await open(folder);
    expect(opened.decisions.lastSequence).toBe(0);
    expect(opened.repairs).toEqual([expect.stringMatching(/decisions-1\.log.*has lost/)]);
    await opened.close();
  });

  it.each([/^state$/, /^(state|index)$/])(
    'never reuses a request nonce after its counter database is lost (deleted directories: %p)',
    async (gone) => {
      const first = await used();
      const last = await first.gatewayCounter.next(1000);
      await first.close();
      lose(gone);
      const opened = await DataFolder.open(folder, { hash: portableHash, gatewayNumberAfterLoss: 1_000_000n });
      const next = await opened.gatewayCounter.next();
      expect(next).toBeGreaterThan(last + 999n);
      // If the index still has a copy of the nonce counter, the counter continues from there. Otherwise it jumps to
      // `gatewayNumberAfterLoss`.
      expect(next >= 1_000_000n).toBe(gone.test('index'));
      expect(opened.repairs).toEqual([expect.stringContaining('state was lost')]);
      await opened.close();
    },
  );

  it('stays locked if its `state` directory is deleted while it is open', async () => {
    const first = await used();
    lose(/^state$/);
    await expect(open(folder)).rejects.toMatchObject({ name: 'FolderInUse' });
    await first.close().catch(() => undefined);
  });

  it('rebuilds a deleted index', async () => {
    const first = await open(folder);
    first.decisions.append(sketchDecision(1));
    await first.close();
    rmSync(join(folder, 'index'), { recursive: true });
    const second = await open(folder);
    expect((await second.decisions.get(1))?.sequence).toBe(1);
    await second.close();
  });

  it('throws a StorageFailure if the directory cannot be created', async () => {
    const file = join(temporaryFolder(), 'file');
    writeFileSync(file, '');
    await expect(open(join(file, 'data'))).rejects.toMatchObject({ name: 'StorageFailure', operation: 'create' });
  });

  it('cannot be opened twice in one process', async () => {
    const first = await open(folder);
    await expect(open(folder)).rejects.toMatchObject({
      name: 'FolderInUse',
      message: `data folder ${folder} is in use by another process`,
    });
    await first.close();
    await (await open(folder)).close();
  });
});

describe("a member's data directory used by several processes", () => {
  let file: string;
  let folder: string;
  beforeAll(() => {
    file = bundleChild(temporaryFolder());
  });
  beforeEach(() => {
    folder = join(temporaryFolder(), 'data');
  });

  it('can be opened by only one process at a time', async () => {
    const owner = new Child(file, 'hold', folder);
    expect(await owner.nextReport()).toEqual({ opened: folder });
    await expect(open(folder)).rejects.toMatchObject({ name: 'FolderInUse', folder });
    const rival = new Child(file, 'hold', folder);
    expect(await rival.nextReport()).toEqual({ error: `data folder ${folder} is in use by another process` });
    await rival.end();
    await owner.end();
    await (await open(folder)).close();
  });

  it('can be opened immediately after the owning process is killed', async () => {
    const owner = new Child(file, 'hold', folder);
    await owner.nextReport();
    await owner.kill();
    await (await open(folder)).close();
  });

  it('keeps all durable data when the process is killed while writing', async () => {
    let nonce = 0;
    for (let life = 0; life < 5; life++) {
      const child = new Child(file, 'work', folder);
      expect(await child.nextReport()).toEqual({ opened: folder });
      let last = await child.nextReport();
      for (let i = 0; i < 20 + 7 * life; i++) {
        expect(last?.['nonce']).toBeGreaterThan(nonce);
        nonce = Number(last?.['nonce']) + 99;
        last = await child.nextReport();
      }
      await child.kill();
      for (let more: typeof last; (more = await child.nextReport()) !== undefined;) last = more;
      nonce = Number(last?.['nonce']) + 99;

      const opened = await open(folder);
      const { voteLog, decisions, gatewayCounter } = opened;
      const votes = voteLog.takeRecords();
      const sequences = new Set(votes.map(({ sequence }) => sequence));
      const vote = Number(last?.['vote']);
      for (let n = Math.max(1, vote - 100); n <= vote; n++) expect(sequences).toContain(n);
      for (const { kind, sequence, payload } of votes) {
        if (kind === 1) expect(payload).toEqual(new Uint8Array(500).fill(sequence));
      }
      expect(decisions.lastSequence).toBeGreaterThanOrEqual(Number(last?.['decided']));
      expect(decisions.statistics.requests.decided).toBe(decisions.lastSequence);
      expect((await decisions.recent(50)).map(({ sequence }) => sequence)).toEqual(
        Array.from({ length: Math.min(50, decisions.lastSequence) }, (_, i) => decisions.lastSequence - i),
      );
      expect(Number(await gatewayCounter.next())).toBeGreaterThan(nonce);
      await opened.close();
    }
  });
});
