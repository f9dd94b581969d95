import { join } from 'node:path';
import { asciiBytes, Writer } from '@concordat/protocol';
import { FailureLatch } from '../failure-latch';
import { copyKey } from '../decisions/index-layout';
import { KeptNumber } from './kept-number';
import { openLevel, type Level } from '../level';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';

afterAll(removeTemporaryFolders);

describe('a monotonic number stored in two databases', () => {
  const KEY = asciiBytes('number');
  let first: Level;
  let second: Level;
  let number: KeptNumber;
  beforeEach(async () => {
    const folder = temporaryFolder();
    first = await openLevel(join(folder, 'first'), 1 << 20, folder);
    second = await openLevel(join(folder, 'second'), 1 << 20, folder);
    number = new KeptNumber(new FailureLatch(), 'number', first, second);
  });
  afterEach(async () => {
    await first.close();
    await second.close();
  });

  it('returns the higher copy if one database has lost the last write', async () => {
    await number.write(5n);
    const older = (await first.get(KEY))!;
    await number.write(9n);
    await first.put(KEY, older);
    expect(await number.read()).toBe(9n);
    await first.del(KEY);
    expect(await number.read()).toBe(9n);
    await number.write(12n);
    await second.put(copyKey('number'), older);
    expect(await number.read()).toBe(12n);
  });

  it('ignores a corrupted copy', async () => {
    await number.write(9n);
    for (let at = 0; at < 12; at++) {
      const value = Uint8Array.from((await second.get(copyKey('number')))!);
      value[at]! ^= 0x40;
      await first.put(KEY, value);
      expect(await number.read()).toBe(9n);
    }
    await second.del(copyKey('number'));
    expect(await number.read()).toBeUndefined();
  });

  it("is raised to the caller's minimum when read, if it was stored in the legacy format without a checksum", async () => {
    await first.put(KEY, new Writer(8).bigU64(7n).bytes());
    expect([await number.read(), await number.read(1_000n)]).toEqual([7n, 1_000n]);
  });
});
