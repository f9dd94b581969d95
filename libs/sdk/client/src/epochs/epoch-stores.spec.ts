import {
  chmodSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BROWSER_RECORDS_MAX, browserEpochStore } from './browser-epoch-store';
import type { EpochStore } from './epoch-cache';
import { FILE_RECORDS_MAX, fileEpochStore } from './file-epoch-store';

describe("the epoch records in the user's cache directory", () => {
  let home: string;
  let folder: string;
  let file: string;
  let store: EpochStore;
  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'home-'));
    folder = join(home, '.cache/concordat/epochs');
    file = join(folder, 'a');
    store = fileEpochStore({ HOME: home, TMPDIR: home })!;
    store.write('a', 'first');
  });

  it('are replaced by a new private file', () => {
    const before = statSync(file).ino;
    store.write('a', 'second');
    expect([store.read('a'), readdirSync(folder), statSync(file).mode & 0o777]).toEqual(['second', ['a'], 0o600]);
    expect(statSync(file).ino).not.toBe(before);
  });

  it.each(['concordat/epochs/a', 'concordat/epochs', 'concordat', '.'])(
    'are ignored if others can write to %s',
    (path) => {
      chmodSync(join(home, '.cache', path), 0o777);
      expect(store.read('a')).toBeUndefined();
    },
  );

  it('are ignored if they are links or too large', () => {
    renameSync(file, join(home, 'target'));
    symlinkSync(join(home, 'target'), file);
    store.write('b', 'x'.repeat(101));
    expect([store.read('a'), store.read('b')]).toEqual([undefined, undefined]);
  });

  it('are kept in the temporary directory if the home directory is unusable', () => {
    const homeless = fileEpochStore({ HOME: file, TMPDIR: home });
    homeless?.write('a', 'second');
    expect(homeless?.read('a')).toBe('second');
  });

  it('are limited in number, and the oldest is deleted', () => {
    for (let count = 1; count < FILE_RECORDS_MAX; count++) writeFileSync(join(folder, `${count}.tmp`), '');
    utimesSync(file, 1, 1);
    store.write('b', 'new');
    expect([readdirSync(folder).length, store.read('a'), store.read('b')]).toEqual([
      FILE_RECORDS_MAX,
      undefined,
      'new',
    ]);
  });

  it('are turned off by CONCORDAT_NO_EPOCH_CACHE', () => {
    expect(fileEpochStore({ HOME: home, CONCORDAT_NO_EPOCH_CACHE: '1' })).toBeUndefined();
  });
});

describe("the epoch records in a browser's local storage", () => {
  it('are limited in number, and the oldest is dropped', () => {
    const items = new Map<string, string>();
    const value = { getItem: items.get.bind(items), setItem: items.set.bind(items) };
    Object.defineProperty(globalThis, 'localStorage', { value });
    for (let count = 0; count <= BROWSER_RECORDS_MAX; count++) browserEpochStore.write(`${count}.`, '2 a');
    browserEpochStore.write('2.', '3 b');
    expect(['0.', '1.', '2.'].map((name) => browserEpochStore.read(name))).toEqual([undefined, '2 a', '3 b']);
  });
});
