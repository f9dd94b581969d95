import { DAY_MS } from '@concordat/protocol';
import { dayOrTime } from './time';

it('the end of a period includes the whole day, unless it is a time', () => {
  expect(dayOrTime(DAY_MS)('2027-03-31')).toBe(Date.UTC(2027, 3, 1));
  expect(dayOrTime(DAY_MS)('2027-03-31T12:00:00+02:00')).toBe(Date.UTC(2027, 2, 31, 10));
});

it.each(['2027-02-30', '31.03.2027', '2027-3-1', '2027-03-31T12:00', '1969-12-31', ''])('%j is no date', (text) => {
  expect(() => dayOrTime(0)(text)).toThrow('It must be');
});
