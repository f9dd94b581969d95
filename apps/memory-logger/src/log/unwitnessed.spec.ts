import { Unwitnessed } from './unwitnessed';

it.each([
  {
    name: 'is 0 if all entries are confirmed',
    looks: [
      [5, 5, 0],
      [5, 5, 60_000],
    ],
    seconds: [0, 0],
  },
  {
    name: 'grows while members confirm nothing',
    looks: [
      [6, 5, 1_000],
      [7, 5, 16_000],
      [9, 5, 31_000],
    ],
    seconds: [0, 15, 30],
  },
  {
    name: 'stays 0 while members keep confirming a growing log',
    looks: [
      [6, 5, 0],
      [8, 6, 15_000],
      [9, 8, 30_000],
    ],
    seconds: [0, 0, 0],
  },
  {
    name: 'excludes the idle time before a new entry',
    looks: [
      [5, 5, 0],
      [6, 5, 9_000_000],
      [6, 5, 9_015_000],
      [6, 6, 9_030_000],
    ],
    seconds: [0, 0, 15, 0],
  },
] as const)(
  "the metric for how long audit log entries have awaited the members' confirmation $name",
  ({ looks, seconds }) => {
    const log = new Unwitnessed();
    expect(looks.map(([size, witnessed, ms]) => log.sample(size, witnessed, ms))).toEqual(seconds);
  },
);
