import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { temporaryFolder } from '@concordat/tooling/testing';
import { Files } from './files';
import { withLock } from './presence';

const root = temporaryFolder();
const files = new Files();
afterAll(root.remove);

describe('the lock of a directory', () => {
  it('runs concurrent commands one at a time', async () => {
    let count = 0;
    const increment = async (): Promise<void> => {
      const before = count;
      await nextTurn();
      count = before + 1;
    };
    await Promise.all(Array.from({ length: 8 }, () => withLock(files, root.path, increment)));
    expect(count).toBe(8);
  });

  it('is released when a command fails, also in a directory whose path is too long for a socket', async () => {
    const dir = join(root.path, 'long'.repeat(40));
    await expect(withLock(files, dir, () => Promise.reject(new Error('failed')))).rejects.toThrow('failed');
    expect(readdirSync(join(dir, '.lock'))).toEqual([]);
  });

  it('times out while another process holds it, and is free once that process is killed', async () => {
    const cwd = join(root.path, '.lock', 'holder');
    files.folder(cwd);
    const script = "require('net').createServer().listen('up.sock', () => console.log('held'))";
    const holder = spawn(process.execPath, ['-e', script], { cwd });
    await once(holder.stdout, 'data');
    const ended = once(holder, 'exit');
    const attempt = withLock(files, root.path, () => 'ran', 0).finally(() => holder.kill('SIGKILL'));
    await expect(attempt).rejects.toMatchObject({ code: 'BUSY' });
    await ended;
    expect(await withLock(files, root.path, () => 'ran', 0)).toBe('ran');
  });
});
