import { SenderRateLimit } from './sender-rate-limit';

it('SenderRateLimit blocks only the sender that used up its quota, until the minute ends', () => {
  let nowMs = 5_000;
  const budget = new SenderRateLimit(() => nowMs, 100);
  expect([budget.allows('g', 100), budget.allows('g', 1), budget.allows('h', 1)]).toEqual([true, false, true]);
  nowMs += 59_999;
  expect(budget.allows('g', 1)).toBe(false);
  nowMs += 1;
  expect(budget.allows('g', 1)).toBe(true);
});
