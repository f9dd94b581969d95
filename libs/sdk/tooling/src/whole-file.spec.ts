import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from './testing/temporary-folder';
import { makeFile, replaceFile } from './whole-file';

describe('atomic file writes', () => {
  const temporary = temporaryFolder();
  afterAll(temporary.remove);

  it('makeFile never overwrites a file, replaceFile does, and neither leaves temporary files', () => {
    const path = join(temporary.path, 'key');
    expect([makeFile(path, 'first'), makeFile(path, 'second')]).toEqual([true, false]);
    expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777]).toEqual(['first', 0o600]);
    replaceFile(path, 'third');
    expect([readFileSync(path, 'utf8'), readdirSync(temporary.path)]).toEqual(['third', ['key']]);
    expect(() => makeFile(join(temporary.path, 'absent', 'key'), '')).toThrow('ENOENT');
  });

  it('copies a file that exceeds its buffer, and gives the copy its own mode', () => {
    const [original, copy] = [join(temporary.path, 'original'), join(temporary.path, 'copy')];
    const content = Buffer.alloc(2_500_000, 'abcdefg');
    writeFileSync(original, content, { mode: 0o644 });
    replaceFile(copy, { copyOf: original });
    expect([readFileSync(copy).equals(content), statSync(copy).mode & 0o777]).toEqual([true, 0o600]);
  });
});
