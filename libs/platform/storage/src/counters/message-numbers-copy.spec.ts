import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { openLevel } from '../level';
import { MessageNumbers } from './message-numbers';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';

afterAll(removeTemporaryFolders);

const HOUR_MS = 3_600_000;

/** Returns the number that the node's `firstMessageNumber` would compute for a start at this hour. */
const firstAt = (hour: number): bigint => BigInt(1_700_000_000_000 + hour * HOUR_MS) << 20n;

it('a member does not reuse the serial numbers of its messages after its data directory is restored from a backup', async () => {
  const folder = temporaryFolder();
  const start = async (name: string, hour: number): Promise<bigint> => {
    const level = await openLevel(join(folder, name), 1 << 20, folder);
    const { first } = await MessageNumbers.open(level, firstAt(hour));
    await level.close();
    return first;
  };
  await start('state', 0);
  cpSync(join(folder, 'state'), join(folder, 'copy'), { recursive: true });
  await start('state', 1);
  const last = await start('state', 2);
  expect(await start('copy', 3)).toBeGreaterThan(last);
});
