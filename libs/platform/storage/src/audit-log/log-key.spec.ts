import fs, { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hash, LogOnDisk } from '../testing/audit-log-on-disk';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';
import { LogFolder } from './log-folder';
import { openLogKey, readLogKey, storeLogKey } from './log-key';
import { rekeyLog } from './rekey';

afterAll(removeTemporaryFolders);

it('the audit log leaves no partial key file on a full disk, and creates its key at the next start', () => {
  const folder = temporaryFolder();
  const path = join(folder, 'log-key');
  const write = fs.writeFileSync;
  const full = jest.spyOn(fs, 'writeFileSync').mockImplementationOnce((file, _, options) => {
    write(file, '', options);
    throw new Error('ENOSPC');
  });
  expect(() => readLogKey(path)).toThrow('ENOSPC');
  full.mockRestore();
  expect(readdirSync(folder)).toEqual([]);
  const key = readLogKey(path);
  expect([key.length, Buffer.from(readLogKey(path))]).toEqual([32, Buffer.from(key)]);
  expect(readdirSync(folder)).toEqual(['log-key']);
});

describe("a log's key", () => {
  let disk: LogOnDisk;
  beforeEach(async () => {
    disk = await LogOnDisk.with(30);
    await disk.prune(10);
    await disk.log.close();
    writeFileSync(disk.path('log-key'), `${disk.key.toHex()}\n`);
  });

  const location = () => ({ folder: disk.folder, keyFile: disk.path('log-key'), hash });
  const opened = async () => {
    const { key, ...rest } = await openLogKey(location());
    return { key: key.toHex(), ...rest };
  };
  const headAt = (size: number) => ({ size, root: disk.log.chain.tree.root(size).toHex() });
  const keyFiles = () => ['log-key', 'log-key.copy'].map((name) => readFileSync(disk.path(name), 'utf8'));

  async function rekey(head = headAt(25), afterStoring = (): void => undefined): Promise<void> {
    const { key, isLost } = await openLogKey(location());
    expect(isLost).toBe(true);
    const storeKey = (): void => {
      storeLogKey(disk.path('log-key'), key);
      afterStoring();
    };
    await rekeyLog({ ...location(), key, storeKey }, head);
    ({ key: disk.key } = await openLogKey(location()));
  }

  it.each(['log-key', 'log-key.copy'])(
    'gets a copy at the first start, which outlasts a flipped bit in %s',
    async (name) => {
      expect(await opened()).toEqual({ key: disk.key.toHex(), isLost: false, warnings: [] });
      const before = keyFiles();
      disk.flip(name, 1);
      expect(await opened()).toEqual({
        key: disk.key.toHex(),
        isLost: false,
        warnings: [expect.stringContaining(name)],
      });
      expect([keyFiles(), statSync(disk.path(name)).mode & 0o077]).toEqual([before, 0]);
    },
  );

  it('is not replaced by the copy of another key', async () => {
    const other = temporaryFolder();
    await openLogKey({ ...location(), folder: other, keyFile: join(other, 'log-key') });
    cpSync(join(other, 'log-key.copy'), disk.path('log-key.copy'));
    expect(await opened()).toMatchObject({ key: disk.key.toHex(), isLost: false });
  });

  it('does not come back from its copy once the log and the key were deleted', async () => {
    await opened();
    rmSync(disk.path('log-key'));
    expect((await openLogKey({ ...location(), folder: temporaryFolder() })).key.toHex()).not.toBe(disk.key.toHex());
  });

  it('does not overwrite a file of another kind', async () => {
    writeFileSync(disk.path('log-key'), 'x'.repeat(200));
    await expect(opened()).rejects.toThrow('correct LOG_KEY_FILE');
  });

  it.each<[string, () => void]>([
    ['has a flipped bit', () => disk.flip('log-key', 1)],
    ['is no longer hex', () => disk.flip('log-key', 1, 6)],
    ['is deleted', () => rmSync(disk.path('log-key'))],
  ])('that %s and has no copy is replaced, and the witnessed entries remain', async (_, damage) => {
    const { root } = headAt(25);
    damage();
    await rekey();
    await disk.open();
    expect([disk.root, disk.ranges, (await disk.served()).length]).toEqual([root, [], 25]);
    expect(disk.keptFiles).toEqual([expect.stringMatching(/^entries-19/), expect.stringMatching(/^entries-28/)]);
    await disk.write(3);
    await disk.log.close();
  });

  it('is replaced after an interruption too, and an altered entry then counts as damaged', async () => {
    const head = headAt(25);
    rmSync(disk.path('log-key'));
    disk.edit('entries-10.log', (bytes) => Buffer.from(bytes.toString().replace('"n1"', '"n2"')));
    const replace = jest.spyOn(LogFolder.prototype, 'keepCopy');
    const failLater = (): void => void replace.mockResolvedValueOnce().mockRejectedValueOnce(new Error('power loss'));
    await expect(rekey(head, failLater)).rejects.toThrow('power loss');
    replace.mockRestore();
    await rekey(head);
    await disk.open();
    expect([disk.root, disk.ranges, (await disk.served()).length]).toEqual([head.root, [[9, 9]], 24]);
    await disk.log.close();
  });

  it.each([25, 31])('is not replaced if the entries do not match the witnessed head of %i', async (size) => {
    rmSync(disk.path('log-key'));
    const before = [readdirSync(disk.folder), readFileSync(disk.path('entries-19.log'))];
    await expect(rekey({ size, root: 'a'.repeat(64) })).rejects.toThrow('do not match the witnessed head');
    expect([readdirSync(disk.folder), readFileSync(disk.path('entries-19.log'))]).toEqual(before);
  });
});
