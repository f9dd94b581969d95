import { isoTime } from './iso-time';

it('formats the times of 500 years like a Date', () => {
  const times = Array.from({ length: 20_000 }, (_, step) => step * 788_923_141);
  expect(times.filter((ms) => isoTime(ms) !== new Date(ms).toISOString())).toEqual([]);
});
