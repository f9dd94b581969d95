import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@concordat/tooling/testing';
import { supersedesKeys } from './earlier-export';

const folder = temporaryFolder();
afterAll(() => folder.remove());

const a = { key: 'a', value: '1', revision: 5, created: 3, version: 2, lease: null };
const b = { ...a, key: 'b' };
const later = { ...a, value: '2', revision: 9, version: 3 };

function saved(name: string, entries: readonly object[]): string {
  writeFileSync(join(folder.path, name), entries.map((entry) => `${JSON.stringify(entry)}\n`).join(''));
  return join(folder.path, name);
}

it.each([
  ['more keys', [b], [a, b], true],
  ['a later version', [a, b], [later, b], true],
  ['no key whose lease has ended', [{ ...a, lease: 7 }, b], [b], true],
  ['an earlier version', [later], [a], false],
  ['no deleted key', [a, b], [b], false],
  ['another prefix', [a], [b], false],
  ['another value at the same revision', [a], [{ ...a, value: '2' }], false],
  ['a key that was created again', [a], [{ ...later, created: 8 }], false],
  ['the keys of a file that a person wrote', [{ key: 'a', value: '0' }], [a], false],
  ["the keys of an application's export", [{ app: 'x', sha256: '' }, a], [a], false],
])('an export of keys with %s supersedes only what it contains', (_, earlier, next, expected) => {
  expect(supersedesKeys(saved('earlier', earlier), saved('next', next), '')).toBe(expected);
});
