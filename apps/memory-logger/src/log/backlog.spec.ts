import { Backlog } from './backlog';

it.each<[what: string, steps: [reported: number, own: number][], ageMs: number]>([
  ['has caught up', [[5, 5]], 0],
  [
    'stays one step behind busy members',
    [
      [10, 5],
      [20, 15],
      [30, 25],
      [40, 35],
    ],
    1_000,
  ],
  [
    'falls further behind',
    [
      [100, 5],
      [200, 10],
      [300, 15],
      [400, 20],
    ],
    4_000,
  ],
  [
    'gets one false report',
    [
      [1e9, 5],
      [10, 8],
      [20, 15],
    ],
    2_000,
  ],
])("the age of a logger's backlog, if the logger %s", (_, steps, ageMs) => {
  let nowMs = 0;
  const backlog = new Backlog(() => nowMs);
  for (const [reported, own] of steps) {
    nowMs += 1_000;
    backlog.update(reported, own);
  }
  expect(backlog.ageMs).toBe(ageMs);
});
