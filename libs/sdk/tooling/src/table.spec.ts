import { cellText, oneLine } from './table';

it.each([
  ['a\u001b[2J\n', String.raw`a\u001b[2J\n`],
  ['a\u009b2J\u007f', String.raw`a\u009b2J\u007f`],
])('a printed table cell escapes terminal control characters (case %#)', (text, shown) =>
  expect(cellText(text)).toBe(shown),
);

describe('formatting text as one line', () => {
  it.each([
    ['{ "a": 1,\r\n\t"b":  2 }', '{ "a": 1, "b":  2 }'],
    ['a \n \r b', 'a b'],
    [' a\tb ', ' a\tb '],
  ])('replaces each line break and its surrounding white space with a space: %j', (text, line) =>
    expect(oneLine(text)).toBe(line),
  );

  it('handles 60,000 consecutive spaces in less than a second of CPU time', () => {
    const text = `"${' '.repeat(60_000)}"`;
    // Measure this process's CPU time rather than elapsed time, because the machine may be busy.
    const before = process.cpuUsage();
    expect(oneLine(text) === text).toBe(true);
    expect(process.cpuUsage(before).user).toBeLessThan(1_000_000);
  });
});
