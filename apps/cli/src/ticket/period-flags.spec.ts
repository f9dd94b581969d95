import { DAY_MS } from '@concordat/protocol';
import { withPeriods } from './period-flags';

const days = (count: number): number => count * DAY_MS;

it.each([
  [{}, { keep: days(7) }, { keep_ms: days(7), remember_ms: days(400) }],
  [{}, { keep: days(7), remember: 0 }, { keep_ms: days(7), remember_ms: 0 }],
  [{}, { keep: days(90) }, { keep_ms: days(90) }],
  [{}, { remember: 0, shrinkEarly: true }, { remember_ms: 0, shrink_early: true }],
  [{ keep_ms: days(1) }, {}, { keep_ms: days(1), remember_ms: days(400) }],
  [{ keep_ms: days(1) }, { keep: days(30) }, { keep_ms: days(30) }],
  [{ keep_ms: days(30), remember_ms: 0 }, { keep: days(60) }, { keep_ms: days(60), remember_ms: 0 }],
  [{ remember_ms: days(400), shrink_early: true }, { shrinkEarly: false }, { remember_ms: days(400) }],
  [{ shrink_early: true }, { remember: days(800) }, { remember_ms: days(800), shrink_early: true }],
])('the terms %j with the flags %j are %j', (terms, flags, expected) => {
  expect(withPeriods(terms, flags)).toStrictEqual(expected);
});
