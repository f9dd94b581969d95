import fs, { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SavedState } from './saved-state';

describe('the file that stores the protection level (strictness of threat response)', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-level-'));
  const damages: string[] = [];
  const open = (): SavedState => new SavedState(folder, (reason) => damages.push(reason));
  afterAll(() => rmSync(folder, { recursive: true }));

  it('is initially absent, and survives a restart', () => {
    expect(open().read()).toBeUndefined();
    open().write({ level: 'maximum', at: 1 });
    expect(open().read()).toEqual({ level: 'maximum', at: 1 });
    expect(damages).toEqual([]);
  });

  it('is written with an fsync before and after the rename', () => {
    const [sync, rename] = [jest.spyOn(fs, 'fsyncSync'), jest.spyOn(fs, 'renameSync')];
    open().write({ level: 'enhanced', at: 2 });
    const [synced, [renamed = 0]] = [sync.mock.invocationCallOrder, rename.mock.invocationCallOrder];
    jest.restoreAllMocks();
    // The file is synced before the rename, and its directory after the rename.
    expect(synced).toEqual([renamed - 1, renamed + 1]);
  });

  it.each(['{"level":"maxi', '{"level":"none","at":1}', ''])(
    'is reported as damaged if the file contains %j',
    (text) => {
      writeFileSync(join(folder, 'protection.json'), text);
      damages.length = 0;
      expect(open().read()).toBeUndefined();
      expect(damages).toHaveLength(1);
    },
  );
});
