import fs, { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeFile, replaceFile } from './whole-file';

describe('atomic file writes', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'concordat-files-'));
  });
  afterEach(() => {
    jest.restoreAllMocks();
    rmSync(folder, { recursive: true });
  });

  it('makeFile never overwrites a file, replaceFile does, and neither leaves temporary files', () => {
    const path = join(folder, 'key');
    expect([makeFile(path, 'first'), makeFile(path, 'second')]).toEqual([true, false]);
    expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777]).toEqual(['first', 0o600]);
    replaceFile(path, 'third');
    expect([readFileSync(path, 'utf8'), readdirSync(folder)]).toEqual(['third', ['key']]);
    expect(() => makeFile(join(folder, 'absent', 'key'), '')).toThrow('ENOENT');
  });

  it('copies a file that exceeds its buffer, and gives the copy its own mode', () => {
    const [original, copy] = [join(folder, 'original'), join(folder, 'copy')];
    const content = Buffer.alloc(2_500_000, 'abcdefg');
    writeFileSync(original, content, { mode: 0o644 });
    replaceFile(copy, { copyOf: original });
    expect([readFileSync(copy).equals(content), statSync(copy).mode & 0o777]).toEqual([true, 0o600]);
  });

  it('replaces a symbolic link, and leaves its target unchanged', () => {
    const target = join(folder, 'target');
    const link = join(folder, 'link');
    writeFileSync(target, 'old');
    symlinkSync(target, link);
    expect(makeFile(link, 'new')).toBe(false);
    replaceFile(link, 'new');
    expect([readFileSync(target, 'utf8'), readFileSync(link, 'utf8')]).toEqual(['old', 'new']);
  });

  it('removes the file that a crash left under a fixed temporary name', () => {
    const path = join(folder, 'state');
    writeFileSync(`${path}.tmp`, 'an interrupted write');
    replaceFile(path, 'new', { temporary: `${path}.tmp` });
    expect([readFileSync(path, 'utf8'), readdirSync(folder)]).toEqual(['new', ['state']]);
  });

  it.each(['writeFileSync', 'fsyncSync', 'renameSync'] as const)('leaves only the old file if %s fails', (step) => {
    const path = join(folder, 'state');
    writeFileSync(path, 'old');
    jest.spyOn(fs, step).mockImplementationOnce(() => {
      throw new Error('ENOSPC');
    });
    expect(() => replaceFile(path, 'new')).toThrow('ENOSPC');
    expect([readFileSync(path, 'utf8'), readdirSync(folder)]).toEqual(['old', ['state']]);
  });

  it('retries a rename that Windows refuses while another process has the file open', () => {
    const path = join(folder, 'state');
    const { platform } = process;
    jest.spyOn(fs, 'renameSync').mockImplementationOnce(() => {
      throw Object.assign(new Error('busy'), { code: 'EPERM' });
    });
    Object.defineProperty(process, 'platform', { value: 'win32' });
    try {
      replaceFile(path, 'new');
    } finally {
      Object.defineProperty(process, 'platform', { value: platform });
    }
    expect(readFileSync(path, 'utf8')).toBe('new');
  });

  it('syncs the file and its directory, unless the file is a cache', () => {
    const sync = jest.spyOn(fs, 'fsyncSync');
    replaceFile(join(folder, 'cache'), '', { isCache: true });
    expect(sync).not.toHaveBeenCalled();
    makeFile(join(folder, 'key'), '');
    expect(sync).toHaveBeenCalledTimes(2);
  });
});
