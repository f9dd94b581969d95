import { z } from 'zod';
import { choiceSetting, flagSetting, integerSetting } from '../settings';
import { type DeclaredSettings, profilesTable, settingsTables } from './settings-tables';

const SHARED = '  /** Shared port. */\n  PORT: 0,\n  /** A wait. */\n  WAIT_MS: 0,\n';
const shared = { PORT: integerSetting(0, 9), WAIT_MS: integerSetting(1, 50).default(5) };
const member: DeclaredSettings = {
  schemas: { ...shared, FILE: z.string(), MODE: choiceSetting('a', 'b'), PRETTY: flagSetting },
  defaults: { PORT: '1', MODE: 'a', PRETTY: 'false' },
  sources: ['/** A file. */\nFILE: 0,\n/** A mode. */\nMODE: 0,\n/** A flag. */\nPRETTY: 0,', SHARED],
};
const guard: DeclaredSettings = {
  schemas: shared,
  defaults: { PORT: '2' },
  sources: ['/** Own port. */\nPORT: 0,', SHARED],
};

const rowsIn = (table = ''): string[] => table.split('\n').slice(2);

describe('the generated reference tables of settings', () => {
  it('list a setting once if all services share it with the same default', () => {
    const tables = settingsTables({ member, guard });
    expect(rowsIn(tables['common'])).toEqual(['| `WAIT_MS` | `5` | 1 to 50 | A wait. |']);
    expect(rowsIn(tables['guard'])).toEqual(['| `PORT` | `2` | 0 to 9 | Own port. |']);
  });

  it('show required settings and allowed values', () => {
    expect(rowsIn(settingsTables({ member, guard })['member'])).toEqual([
      '| `PORT` | `1` | 0 to 9 | Shared port. |',
      '| `FILE` | required |  | A file. |',
      '| `MODE` | `a` | `a`, `b` | A mode. |',
      '| `PRETTY` | `false` | `true`, `false` | A flag. |',
    ]);
  });

  it('join the lines of a wrapped comment', () => {
    const wrapped = { ...guard, sources: ['/** Other. */\n  /**\n   * Own\n   * port.\n   */\n  PORT: 0,', SHARED] };
    expect(rowsIn(settingsTables({ member, wrapped })['wrapped'])).toEqual(['| `PORT` | `2` | 0 to 9 | Own port. |']);
  });

  it('refuse a setting without a comment', () => {
    const uncommented = { ...guard, schemas: { ...shared, NEW: z.string() } };
    expect(() => settingsTables({ member, uncommented })).toThrow('the setting NEW needs a doc comment');
  });

  it('show which defaults each profile (a named preset of settings) overrides', () => {
    const table = profilesTable({ fast: { PORT: '3' }, slow: { MODE: 'b' } }, member.defaults);
    expect(rowsIn(table)).toEqual(['| `PORT` | `1` | `3` |  |', '| `MODE` | `a` |  | `b` |']);
  });
});
