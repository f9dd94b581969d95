import { judge, type Point, type Quantity, seriesOf } from './levels';
import { isExplained } from './outages';

type Curve = (minute: number) => number;

const HOUR_MS = 3_600_000;
const hourOf = (curve: Curve): Point[] =>
  Array.from({ length: 360 }, (_, index) => ({ atMs: (index + 1) * 10_000, value: curve((index + 1) / 6) }));

describe('the verdict on a series of a one-hour endurance run', () => {
  it.each<[Quantity, string, Curve]>([
    ['live heap', 'rises only in the first half', (minute) => 100 + 3 * Math.min(minute, 30)],
    ['live heap', 'has one short peak near the end', (minute) => (Math.floor(minute) === 55 ? 300 : 150)],
    ['disk', 'is pruned to the same size every 19 minutes', (minute) => 10 + (minute % 19)],
    ['latency', 'is ten times as high in the last 10 minutes', (minute) => (minute > 50 ? 100 : 10)],
  ])('is "levels off" for %s that %s', (quantity, _, curve) => {
    expect(judge(quantity, hourOf(curve), HOUR_MS).verdict).toBe('levels off');
  });

  it.each<[Quantity, string, Curve]>([
    ['live heap', '0.3 MiB a minute', (minute) => 60 + 0.3 * minute],
    ['resident memory', '2 MiB a minute', (minute) => 150 + 2 * minute],
    ['live heap', '1 MiB a minute after a higher peak at startup', (minute) => (minute < 10 ? 400 : 150 + minute)],
    ['disk', '0.2 MiB a minute despite regular pruning', (minute) => 20 + (minute % 5) + 0.2 * minute],
    ['open files', 'one descriptor every two minutes', (minute) => 30 + Math.floor(minute / 2)],
    ['latency', '1 ms a minute in the second half', (minute) => 10 + Math.max(0, minute - 30)],
  ])('is "grows" for a rise in %s of %s', (quantity, _, curve) => {
    expect(judge(quantity, hourOf(curve), HOUR_MS).verdict).toBe('grows');
  });

  it('is "too few samples" for a constant series that ends early or starts late', () => {
    const points = hourOf(() => 1);
    expect(judge('latency', points.slice(0, 272), HOUR_MS).verdict).toBe('too few samples');
    expect(judge('latency', points.slice(200), HOUR_MS).verdict).toBe('too few samples');
  });

  it('uses no point for a process that was stopped during a sample', () => {
    const samples = [{ member: 7 }, {}].map((memory, atMs) => ({
      atMs,
      'live heap': memory,
      'resident memory': {},
      disk: {},
      'open files': {},
      latency: {},
    }));
    expect([...seriesOf(samples, 'live heap')]).toEqual([['member', [{ atMs: 0, value: 7 }]]]);
  });
});

describe('an outage of node-1 from second 60 to second 70 of an endurance run', () => {
  const outages = [{ member: 'node-1', fromMs: 60_000, untilMs: 70_000 }];

  it.each([
    [['node-1'], 60],
    [['node-1'], 80],
    [[], 65],
  ])('explains a countermeasure against %j at second %d', (members, second) => {
    expect(isExplained(members, second * 1_000, outages)).toBe(true);
  });

  it.each([
    [['node-1'], 59],
    [['node-1'], 81],
    [['node-1', 'node-2'], 65],
    [[], 81],
  ])('does not explain a countermeasure against %j at second %d', (members, second) => {
    expect(isExplained(members, second * 1_000, outages)).toBe(false);
  });
});
