import { DAY_MS } from '@concordat/protocol';
import { duration, durationText, orDuration } from './duration';
import { integer } from './options';

describe('a command-line duration argument', () => {
  it.each([
    ['3d', 259_200_000],
    ['24h', 86_400_000],
    ['90m', 5_400_000],
    ['1500ms', 1_500],
    ['0s', 0],
  ])('%s is parsed, and formatted back to the same text', (text, ms) => {
    expect([duration(0, 3 * DAY_MS)(text), durationText(ms)]).toEqual([ms, text]);
  });

  it.each(['4d', '3', '3w', '0'])('%s is rejected with an error that lists the units and the range', (text) => {
    expect(() => duration(500, 3 * DAY_MS)(text)).toThrow('(ms, s, m, h or d), such as 10s, from 500ms to 3d');
  });

  it("is converted to seconds for an option measured in seconds, and rejected if it exceeds that option's maximum", () => {
    const seconds = orDuration(1_000, integer(1, 259_200));
    expect(['3d', '20'].map(seconds)).toEqual([259_200, 20]);
    expect(() => seconds('4d')).toThrow('from 1 to 259200');
  });
});
