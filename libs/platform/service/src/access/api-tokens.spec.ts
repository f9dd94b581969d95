import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ACCESS_RELOAD_MS } from '@concordat/api';
import { type SettingProblem } from '../settings';
import { type Access } from './caller-check';
import { readApiTokens } from './api-tokens';

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
const entry = (name: string, role = 'reader', token = name) => ({ name, role, token_sha256: sha256(token) });

describe('API token authentication', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-tokens-'));
  const file = join(folder, 'tokens.json');
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  function read(content: unknown): { access: Access | undefined; problems: SettingProblem[] } {
    writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
    const problems: SettingProblem[] = [];
    return { access: readApiTokens(file, problems), problems };
  }

  it('returns the name and role for a valid bearer token', () => {
    const { access, problems } = read([entry('web', 'reader', 'abc.DEF_1~+/-=='), entry('ops', 'operator')]);
    expect(problems).toEqual([]);
    expect(access?.who('Bearer abc.DEF_1~+/-==')).toMatchObject({ name: 'web', role: 'reader' });
    expect(access?.who('bearer   ops')).toMatchObject({ name: 'ops', role: 'operator' });
  });

  it.each([
    undefined,
    '',
    'Bearer',
    'Bearer ',
    'ops',
    'Basic ops',
    'Bearer Ops',
    'Bearer ops ops',
    `Bearer ${sha256('ops')}`,
    `Bearer ${'x'.repeat(5_000_000)}`,
  ])('rejects a missing or invalid Authorization header (case %#)', (authorization) => {
    expect(read([entry('ops', 'operator')]).access?.who(authorization)).toBeUndefined();
  });

  it.each([
    ['{"web":', /^is not JSON: expected a value at line 1, column 8 \(/],
    [{}, /^must be a list/],
    [[{ ...entry('ops'), client: 'secret' }], /^\[0\]\.client must be a client id/],
    [['secret'], /^\[0\] must be an object/],
    [[entry('ops', 'root')], /^\[0\]\.role must be one of reader, proposer, operator/],
    [[entry('a b')], /^\[0\]\.name must match/],
    [[{ name: 'ops', role: 'reader', token_sha256: 'secret' }], /^\[0\]\.token_sha256 must be 64/],
    [[{ ...entry('ops'), token: 'secret' }], /^\[0\] has an unknown field/],
    [[entry('ops'), entry('ops', 'reader', 'other')], /^\[1\]\.name is a duplicate/],
    [[entry('ops'), entry('web', 'reader', 'ops')], /^\[1\]\.token_sha256 is a duplicate/],
  ])('rejects an invalid token file without revealing secrets: %j', (content, message) => {
    const { access, problems } = read(content);
    expect(access).toBeUndefined();
    expect(problems).toEqual([{ key: 'API_TOKENS_FILE', message: expect.stringMatching(message) as string }]);
    expect(JSON.stringify(problems)).not.toContain('secret');
  });

  describe('after a change of the file', () => {
    beforeEach(() => jest.useFakeTimers());
    afterEach(() => jest.useRealTimers());

    function change(content: unknown): void {
      if (content === undefined) rmSync(file);
      else writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
      jest.advanceTimersByTime(ACCESS_RELOAD_MS);
    }

    it('accepts 10,000 new tokens without a restart', () => {
      const { access } = read([]);
      jest.advanceTimersByTime(60_000);
      expect(access?.who('Bearer n9999')).toBeUndefined();
      change(Array.from({ length: 10_000 }, (_, index) => entry(`n${index}`)));
      expect(access?.who('Bearer n9999')).toMatchObject({ name: 'n9999' });
    });

    it('ends the access of tokens that were removed or have another role, and of no others', async () => {
      const { access } = read([entry('a'), entry('b', 'proposer'), entry('c')]);
      const callers = [await access?.who('Bearer a'), await access?.who('Bearer b'), await access?.who('Bearer c')];
      change([entry('b'), entry('c')]);
      expect(callers.map((caller) => caller?.isCurrent?.())).toEqual([false, false, true]);
    });

    it.each(['', '[{"name":', [{}], undefined])('keeps the last valid tokens and reports the content %j', (content) => {
      const { access } = read([entry('a')]);
      change(content);
      expect([access?.who('Bearer a'), access?.who(undefined)]).toMatchObject([{ name: 'a' }, undefined]);
      expect(access?.problems?.()).toMatchObject([{ code: 'tokens_file_invalid' }]);
      change([entry('a')]);
      expect(access?.problems?.()).toEqual([]);
    });
  });

  it('reports a missing token file', () => {
    const problems: SettingProblem[] = [];
    expect(readApiTokens(join(folder, 'nowhere'), problems)).toBeUndefined();
    expect(problems).toEqual([{ key: 'API_TOKENS_FILE', message: expect.stringContaining('ENOENT') as string }]);
  });
});
