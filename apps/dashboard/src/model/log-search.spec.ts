import { utcText } from './format';
import { searchIn } from './log-search';

const search = (query: string) => searchIn(new URLSearchParams(query));

it.each([
  ['', { kind: 'events' }],
  ['kind=&member=&before=', { kind: 'events' }],
  ['kind=threat&member=node-3&before=0', { kind: 'threat', member: 'node-3', before: 0 }],
  ['key=+a%26b+&ticket=7', { kind: 'events', key: ' a&b ', ticket: 7 }],
  ['since=2027-03-31&until=2027-03-31', { kind: 'events', since: Date.UTC(2027, 2, 31), until: Date.UTC(2027, 3, 1) }],
  ['until=2027-03-31T14:30', { kind: 'events', until: Date.UTC(2027, 2, 31, 14, 31) }],
])('the address ?%s is the search %j', (query, expected) => {
  expect(search(query)).toEqual(expected);
});

it.each([
  ['kind=threats', 'kind must be one of events, all'],
  ['since=2027-02-30', 'since must be a day'],
  ['since=T14:30', 'since must be a day'],
  ['until=yesterday', 'until must be a day'],
  ['until=2027-03-31T24:00', 'until must be a day'],
  ['since=1969-12-31', 'since must be a day'],
  ['since=2027-03-02&until=2027-03-01', 'the period ends before it begins'],
  ['before=-1', 'before must be a whole number'],
])('the address ?%s is refused', (query, message) => {
  expect(() => search(query)).toThrow(message);
});

it('a time is shown in UTC, and as a number if it is no date', () => {
  expect([Date.UTC(2027, 0, 9, 23, 5, 7, 999), 9e15].map(utcText)).toEqual([
    '2027-01-09 23:05:07',
    '9000000000000000 ms after 1970',
  ]);
});
