import { linkSync, mkdirSync, writeFileSync } from 'node:fs';
import { isSamePath, isWithin } from './paths';

afterEach(() => jest.restoreAllMocks());

it.each([
  ['win32', '/USERS/ZOË', true],
  ['darwin', '/users/zoë', true],
  ['darwin', '/Users/Zoë'.normalize('NFD'), true],
  ['darwin', '/Users/Zo', false],
  ['darwin', '/Users/Zoë/keys/below', false],
  ['linux', '/users/zoë', false],
] as const)("compares paths that do not exist by the system's default rules (%s, %s)", (platform, folder, expected) => {
  jest.replaceProperty(process, 'platform', platform);
  expect(isWithin('/Users/Zoë/keys', folder)).toBe(expected);
});

it('lets the file system decide whether existing paths are the same', () => {
  mkdirSync('other');
  writeFileSync('long name', '');
  linkSync('long name', 'LONGNA~1');
  expect(['LONGNA~1', 'other'].map((path) => isSamePath(path, 'long name'))).toEqual([true, false]);
});
