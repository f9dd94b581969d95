import fs, { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { removeTemporaryFolders, temporaryFolder } from '../testing/temporary-folder';
import { readLogKey } from './log-key';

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
