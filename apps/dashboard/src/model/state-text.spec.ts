import type { Claim, StateAnswer } from './answers';
import { bytesText, ownerText, queueText, sharesOf, timeText, valueText, visible } from './state-text';

describe("the dashboard's formatting of keys, locks and leases", () => {
  it.each([
    ['<b>größe</b> 🙂', '<b>größe</b> 🙂'],
    ['a\nb\tc', 'a\\nb\\tc'],
    ['\u001b[31m', '\\u{1b}[31m'],
    ['pay\u202egnp.exe', 'pay\\u{202e}gnp.exe'],
    ['con\u200bfig\u2028\u{e0041}', 'con\\u{200b}fig\\u{2028}\\u{e0041}'],
  ])('escapes only the invisible characters in %j', (text, shown) => {
    expect(visible(text)).toBe(shown);
  });

  it('marks a truncated value with an ellipsis', () => {
    expect([valueText({ value: 'ä', bytes: 2 }), valueText({ value: 'ä', bytes: 3 })]).toEqual(['ä', 'ä…']);
  });

  it('formats sizes, durations and owners', () => {
    expect([0, 1_023, 1_536, 65_536, 2 ** 28].map(bytesText)).toEqual([
      '0 B',
      '1023 B',
      '1.5 KiB',
      '64 KiB',
      '256 MiB',
    ]);
    expect([0, 9_999, 119_999, 120_000, 86_400_000].map(timeText)).toEqual(['0 s', '9.9 s', '119 s', '2 min', '24 h']);
    expect(['', 'abcdefghijklmnop'].map((owner) => ownerText(owner))).toEqual(['no client key', 'abcdefghij']);
  });

  it.each([
    [{ permits: 1, held: 1, waiting: 1 }, ''],
    [{ permits: 1, held: 1, waiting: 2 }, '1 more waiting'],
    [{ permits: 3, held: 3, waiting: 9 }, '3 of 3 permits taken, 2 more holders, 8 more waiting'],
  ])('summarises a lock\'s unlisted holders and waiters as "N more" (lock totals: %j)', (counts, text) => {
    const named = [{} as Claim];
    expect(queueText({ name: 'a', ...counts, holders: named, waiters: named })).toBe(text);
  });

  it.each([
    [0, 200, 0, '0 %', 'good'],
    [1, 200, 0.5, 'below 1 %', 'good'],
    [160, 200, 80, '80 %', 'good'],
    [199, 200, 99.5, '99 %, nearly full', 'care'],
    [300, 200, 100, 'full', 'bad'],
    [0, 0, 100, 'full', 'bad'],
  ])(
    "shows how much of the store's key limit is used (%d keys, limit %d)",
    (used, limit, percent, percentText, tone) => {
      const answer = { usage: { bytes: 0, keys: used, leases: 0 }, limits: { bytes: 1, keys: limit, leases: 1 } };
      const [, keys] = sharesOf(answer as StateAnswer);
      expect(keys).toEqual({ title: 'Keys', percent, percentText, tone, detail: `${used} of ${limit}` });
    },
  );
});
