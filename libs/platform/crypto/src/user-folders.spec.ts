import { homedir } from 'node:os';
import { configFolder, expandHome, stateFolder } from './user-folders';

afterEach(() => jest.restoreAllMocks());

it.each([
  ['win32', { USERPROFILE: '/profile' }, '/profile'],
  ['win32', { USERPROFILE: '/profile', HOME: '' }, '/profile'],
  ['win32', { USERPROFILE: '/profile', HOME: '%USERPROFILE%' }, '/profile'],
  ['win32', { USERPROFILE: '/profile', HOME: '/home' }, '/home'],
  ['win32', {}, homedir()],
  ['linux', { USERPROFILE: '/profile' }, undefined],
] as const)("finds the user's directories on %s with the variables %j", (platform, env, home) => {
  jest.replaceProperty(process, 'platform', platform);
  expect([configFolder(env), stateFolder(env), expandHome('~/key', env), expandHome('~\\key', env)]).toEqual(
    ['.config/concordat', '.local/state/concordat', 'key', 'key'].map((path) => home && `${home}/${path}`),
  );
});
