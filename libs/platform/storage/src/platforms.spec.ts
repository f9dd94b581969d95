import { asciiBytes } from '@concordat/protocol';
import type * as Fs from 'node:fs';
import type * as FsPromises from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { LogArchive } from './audit-log/log-archive';
import { readLogKey } from './audit-log/log-key';
import { FailureLatch } from './failure-latch';
import { KeptNumber } from './counters/kept-number';
import { openLevel } from './level';
import { nodeFileSystem } from './node-file-system';
import { removeTemporaryFolders, temporaryFolder } from './testing/temporary-folder';

const REAL_PLATFORM = process.platform;
const fs = jest.requireActual<typeof Fs>('node:fs');
const fsPromises = jest.requireActual<typeof FsPromises>('node:fs/promises');

// Load the native database module for the real platform first, before a test simulates another platform.
beforeAll(async () => (await openLevel(temporaryFolder(), 1 << 20, '')).close());
afterEach(() => {
  jest.restoreAllMocks();
  simulate(REAL_PLATFORM);
});
afterAll(removeTemporaryFolders);

const simulate = (platform: NodeJS.Platform): void =>
  void Object.defineProperty(process, 'platform', { value: platform });

function failSyncs(code: string): void {
  const { fsyncSync, fstatSync } = fs;
  jest.spyOn(fs, 'fsyncSync').mockImplementation((descriptor) => {
    if (fstatSync(descriptor).isDirectory()) throw Object.assign(new Error(code), { code });
    fsyncSync(descriptor);
  });
}

describe('an fsync of a directory', () => {
  it.each(['EPERM', 'EISDIR', 'EINVAL', 'ENOTSUP'])('is skipped if it is unsupported (%s)', (code) => {
    failSyncs(code);
    expect(() => nodeFileSystem.syncFolder(temporaryFolder())).not.toThrow();
  });

  it.each(['EIO', 'ENOSPC', 'EACCES'])('throws if the operating system returns the error %s', (code) => {
    failSyncs(code);
    expect(() => nodeFileSystem.syncFolder(temporaryFolder())).toThrow(code);
  });

  it("that fails with an I/O error makes the creation of the audit log's key file fail too", () => {
    failSyncs('EIO');
    expect(() => readLogKey(join(temporaryFolder(), 'key'))).toThrow('EIO');
  });
});

describe('durable storage on macOS', () => {
  /** Replaces the `sync` method of Node.js file handles, which uses F_FULLFSYNC on macOS. */
  function onFullSync(sync: () => Promise<void>): void {
    const { open } = fsPromises;
    jest.spyOn(fsPromises, 'open').mockImplementation(async (...args) => Object.assign(await open(...args), { sync }));
  }

  it("writing a counter also flushes the drive's cache", async () => {
    const level = await openLevel(temporaryFolder(), 1 << 20, '');
    const stored: boolean[] = [];
    simulate('darwin');
    onFullSync(async () => void stored.push((await level.get(asciiBytes('next'))) !== undefined));
    await new KeptNumber(new FailureLatch(), 'next', level).write(7n);
    await level.close();
    expect(stored).toEqual([true]);
  });

  it("a write to the audit log's archive fails if flushing the drive's cache fails", async () => {
    const archive = await LogArchive.open(temporaryFolder(), () => new Uint8Array(32));
    simulate('darwin');
    onFullSync(() => Promise.reject(new Error('EIO')));
    await expect(archive.begin()).rejects.toMatchObject({ name: 'StorageFailure' });
    await archive.close();
  });
});

describe('storage on Windows', () => {
  const refuse = (): never => {
    throw Object.assign(new Error('EPERM'), { code: 'EPERM' });
  };

  it('creates a database at a relative path, although errors name the absolute path', async () => {
    const { readdir } = fsPromises;
    jest.spyOn(fsPromises, 'readdir').mockImplementation((path) => readdir(resolve(String(path))) as never);
    const level = await openLevel('new', 1 << 20, '');
    expect(level.status).toBe('open');
    await level.close();
  });

  it('replaces a file once its reader has closed it', () => {
    simulate('win32');
    fs.writeFileSync('next', 'new');
    jest.spyOn(fs, 'renameSync').mockImplementationOnce(refuse).mockImplementationOnce(refuse);
    nodeFileSystem.rename('next', 'current');
    expect(fs.readFileSync('current', 'utf8')).toBe('new');
  });

  it('reports a file that stays open', () => {
    simulate('win32');
    jest.spyOn(Atomics, 'wait').mockReturnValue('timed-out');
    jest.spyOn(fs, 'renameSync').mockImplementation(refuse);
    expect(() => nodeFileSystem.rename('next', 'current')).toThrow('EPERM');
  });
});
