import { z } from 'zod';
import { COMMON_SETTINGS, integerSetting, readSettings } from './settings';

const SCHEMAS = { FOLDER: z.string(), PORT: integerSetting(1, 100) };

describe('settings from the environment', () => {
  it('are parsed, with defaults for missing or empty values', () => {
    const env = { FOLDER: 'here', PORT: '', OTHER: 'x' };
    expect(readSettings(SCHEMAS, { PORT: '7' }, env)).toEqual({ settings: { FOLDER: 'here', PORT: 7 }, problems: [] });
  });

  it('are all reported by name if they are missing or invalid', () => {
    const { problems } = readSettings(SCHEMAS, {}, { PORT: '101' });
    expect(problems).toEqual([
      { key: 'FOLDER', message: 'is missing' },
      { key: 'PORT', message: 'must be an integer from 1 to 100, not "101"' },
    ]);
  });

  it.each(['nats://me:hidden', 'me:hidden'])('hide an invalid broker URL in the error message: %s', (url) => {
    const { NATS_URL, CORS_ORIGINS } = COMMON_SETTINGS;
    const env = { NATS_URL: url, CORS_ORIGINS: 'http://a/b' };
    const [broker, origins] = readSettings({ NATS_URL, CORS_ORIGINS }, {}, env).problems;
    expect(broker).toMatchObject({
      key: 'NATS_URL',
      message: expect.stringMatching(/not the given value \(hidden\)$/) as string,
    });
    expect(origins?.message).toContain('not "http://a/b"');
  });
});
