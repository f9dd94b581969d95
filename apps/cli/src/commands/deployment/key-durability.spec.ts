import fs, { fstatSync } from 'node:fs';
import { join } from 'node:path';
import { readKeyFile } from '@concordat/crypto';
import { EXIT } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';

describe('creating a key file', () => {
  const folder = temporaryFolder();
  afterEach(() => jest.restoreAllMocks());
  afterAll(folder.remove);

  function failDirectorySyncs(code: string): void {
    jest.spyOn(fs, 'fsyncSync').mockImplementation((descriptor) => {
      if (fstatSync(descriptor).isDirectory()) throw Object.assign(new Error(code), { code });
    });
  }

  it('succeeds on a file system that cannot sync a directory', async () => {
    const file = join(folder.path, 'unsupported.json');
    failDirectorySyncs('EINVAL');
    expect((await run(['setup', 'key', file])).exitCode).toBe(EXIT.done);
    expect(readKeyFile(file).scheme).toBe('ed25519');
  });

  it('fails if the disk cannot store the name of the file', async () => {
    failDirectorySyncs('EIO');
    const { exitCode, err } = await run(['setup', 'key', join(folder.path, 'lost.json')]);
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain('cannot be written (EIO)');
  });
});
