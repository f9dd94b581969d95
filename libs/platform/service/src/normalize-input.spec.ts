import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { normalizePath, normalizeSetting } from './normalize-input';

describe('normalisation of setting values', () => {
  const home = process.cwd();
  const folder = mkdtempSync(join(tmpdir(), 'concordat-given-'));
  beforeAll(() => process.chdir(folder));
  afterAll(() => {
    process.chdir(home);
    rmSync(folder, { recursive: true });
  });

  it.each([
    ['double quotes', '"/data"', '/data'],
    ['single quotes', "'/data'", '/data'],
    ['a trailing space', '/data ', '/data'],
    ['a trailing carriage return', '/data\r', '/data'],
    ['quotes, spaces and a line break', ' "/data" \r\n', '/data'],
    ['spaces inside', '"/my data/a b"', '/my data/a b'],
    ['non-ASCII letters', '/Büro/データ', '/Büro/データ'],
    ['a quotation mark inside', '/data/3" disk/votes', '/data/3" disk/votes'],
    ['a number sign inside', '/data/#1', '/data/#1'],
    ['a tilde inside', '/data/~old', '/data/~old'],
    ['nothing but quotation marks', '""', ''],
  ])('accepts a path with %s', (_, given, text) => {
    expect(normalizeSetting('DATA_DIR', given)).toEqual({ text });
  });

  it.each([
    ['an unmatched quote', '"/data', 'quotation marks'],
    ['an unexpanded ~', '~/data', '~'],
    ['an unexpanded variable in braces', '${HOME}/data', 'expands variables'],
    ['an unexpanded variable at the start', '$HOME/data', 'expands variables'],
    ['a comment', '/data # votes', 'comment'],
  ])('rejects a path with %s', (_, given, says) => {
    expect(normalizeSetting('DATA_DIR', given).error).toContain(says);
  });

  it('leaves quotes, a trailing space, ~ and # in a path untouched if a directory with that literal name exists', () => {
    for (const name of ['a ', '"b"', '~', 'c # d']) mkdirSync(name);
    for (const given of ['a ', '"b"', '~/new', 'c # d/new'])
      expect(normalizeSetting('KEY_FILE', given)).toEqual({ text: given });
  });

  it('strips quotes and white space from settings that are not paths, and does not validate them as paths', () => {
    expect(normalizeSetting('HTTP_PORT', ' "80"\r')).toEqual({ text: '80' });
    expect(normalizeSetting('CONCORDAT_TOKEN', '~/')).toEqual({ text: '~/' });
  });

  it('does not treat # as a comment in a command-line path', () => {
    expect(normalizePath('votes # 1')).toEqual({ text: 'votes # 1' });
  });
});
