import { DAY_MS } from '@concordat/protocol';
import { DailyRate, forecast } from './forecast';

describe('the days left on a disk', () => {
  const basis = {
    usage: { totalBytes: 2_000, decisionBytes: 1_000, indexBytes: 250 },
    limits: { sequences: Infinity, bytes: Infinity, ageMs: Infinity },
    storedSequences: 10,
    decisionBytesPerDay: 800,
    roomBytes: 10_000,
  };

  it.each([
    [{}, 10],
    [{ bytes: 11_000 }, Infinity],
    [{ bytes: 13_000 }, 10],
    [{ ageMs: 11 * DAY_MS }, Infinity],
    [{ ageMs: 12 * DAY_MS }, 10],
    [{ sequences: 10 }, 50],
    [{ sequences: 10, bytes: 13_000 }, Infinity],
    [{ sequences: 1_000 }, 10],
  ])('with the limits %j are %d', (limits, daysLeft) => {
    expect(forecast({ ...basis, limits: { ...basis.limits, ...limits } })).toEqual({ bytesPerDay: 1_000, daysLeft });
  });

  it('are unlimited without writes, and 0 without room', () => {
    expect(forecast({ ...basis, decisionBytesPerDay: 0 }).daysLeft).toBe(Infinity);
    expect(forecast({ ...basis, roomBytes: -1 }).daysLeft).toBe(0);
  });

  it('ignore a burst that was more than a day ago', () => {
    const rate = new DailyRate();
    rate.sample(0, 0);
    for (let hour = 1; hour <= 30; hour++) rate.sample((hour * DAY_MS) / 24, 1e9 + hour);
    expect(rate.perDay).toBe(24);
  });
});
