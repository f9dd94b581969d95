import { join } from 'node:path';
import { openLevel, type Level } from '../level';
import { MessageNumbers } from './message-numbers';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';

afterAll(removeTemporaryFolders);

let level: Level;
beforeEach(async () => {
  const folder = temporaryFolder();
  level = await openLevel(join(folder, 'state'), 1 << 20, folder);
});
afterEach(() => level.close());

it("a member's message serial numbers keep increasing across restarts, even if it restarts with a lower initial value", async () => {
  const first = await MessageNumbers.open(level, 7_000n);
  const second = await MessageNumbers.open(level, 1n);
  const third = await MessageNumbers.open(level, 9_000n);
  const fourth = await MessageNumbers.open(level, 1n << 60n);
  expect(first.first).toBe(7_000n);
  expect(second.first - first.first).toBe(1n << 32n);
  expect(third.first - second.first).toBe(1n << 32n);
  expect(fourth.first).toBe(1n << 60n);
});

it('restores the last received message number of each peer after a restart', async () => {
  const numbers = await MessageNumbers.open(level);
  expect(numbers.received).toEqual([]);
  void numbers.save([['aa', 3n]]);
  void numbers.save([['aa', 4n]]);
  await numbers.save([
    ['aa', 5n],
    ['bb', 1n << 61n],
  ]);
  await numbers.settle();
  expect((await MessageNumbers.open(level)).received).toEqual([
    ['aa', 5n],
    ['bb', 1n << 61n],
  ]);
});
