import { describeStep } from './report';

it("the report of the invoice payment demo marks a failed step, lists that step's payments and escapes control characters", () => {
  const bookings = [1, 2, 3].map((booking) => ({ booking, invoice: 17, amount: 9_000 }));
  const lines = [`refused, ERROR: \u001b[2J${'no member answers '.repeat(3).trim()}`];
  const step = { title: 'Title', invoice: 17, seen: {}, holds: false };
  expect(
    describeStep({ ...step, without: { lines: [], bookings: [] }, with: { lines, bookings } }, 1).split('\n'),
  ).toEqual([
    '1. Title',
    '                                              | refused, ERROR: \\u001b[2Jno member answers no member',
    '                                              |   answers no member answers',
    '   => invoice 17 not paid                     | => invoice 17 paid 3 times (90.00 + 90.00 + 90.00)',
    '   THIS STEP FAILED.',
  ]);
});
