import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { COMMON_DEFAULTS, COMMON_SETTINGS, type Environment, readSettings, type SettingProblem } from '../settings';
import { createAccessPolicy } from './access-policy';
import { byMethod } from './caller-check';

/** Returns the problems of the settings, and the role of a caller with this token. */
async function outcomeOf(env: Environment, token?: string): Promise<{ problems: string[]; role: string | undefined }> {
  const { settings } = readSettings(COMMON_SETTINGS, COMMON_DEFAULTS, env);
  const problems: SettingProblem[] = [];
  const caller = await createAccessPolicy(settings, byMethod, problems).access.who(token && `Bearer ${token}`);
  return { problems: problems.map(({ key, message }) => `${key} ${message}`), role: caller?.role };
}

beforeAll(() => {
  for (const role of ['reader', 'operator']) {
    const digest = createHash('sha256').update(role).digest('hex');
    writeFileSync(`${role}.json`, JSON.stringify([{ name: role, role, token_sha256: digest }]));
  }
});

it.each([
  { HTTP_HOST: '0.0.0.0' },
  { HTTP_HOST: '::' },
  { HTTP_HOST: '192.0.2.1' },
  { HTTP_HOST: '127.0.0.1.example.org' },
  { HTTP_HOST: 'node-0', ALLOW_ANONYMOUS: 'false' },
  { HTTP_HOST: '0.0.0.0', API_TOKENS_FILE: '""' },
  { HTTP_NAMES: 'localhost,swarm.example.org' },
])('requires a tokens file beyond loopback: %j', async (env) => {
  expect(await outcomeOf(env)).toEqual({
    problems: [expect.stringMatching(/^API_TOKENS_FILE is missing, but HTTP_.* ALLOW_ANONYMOUS=true/)],
    role: undefined,
  });
});

it.each([
  {},
  { HTTP_HOST: 'localhost' },
  { HTTP_HOST: '::1' },
  { HTTP_HOST: '127.0.0.2', HTTP_NAMES: 'swarm.localhost' },
  { HTTP_HOST: '0.0.0.0', ALLOW_ANONYMOUS: 'true' },
])('serves anonymous callers with %j', async (env) => {
  expect(await outcomeOf(env)).toEqual({ problems: [], role: 'proposer' });
});

it('requires a token of one of the listed files, even with ALLOW_ANONYMOUS', async () => {
  const env = { HTTP_HOST: '0.0.0.0', ALLOW_ANONYMOUS: 'true', API_TOKENS_FILE: 'reader.json, operator.json,' };
  for (const role of [undefined, 'reader', 'operator'])
    expect(await outcomeOf(env, role)).toEqual({ problems: [], role });
});

it.each([
  [',', 'names no file'],
  ['reader.json,absent.json', '(absent.json)'],
])('admits no caller if API_TOKENS_FILE is %j', async (files, message) => {
  expect(await outcomeOf({ API_TOKENS_FILE: files }, 'reader')).toEqual({
    problems: [expect.stringContaining(message)],
    role: undefined,
  });
});
