import { PeriodicTask } from './periodic-task';

describe('a periodic task with backoff', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  it.each([
    ['finds no work', [0, 1, 3, 7, 11]],
    ['finds work', [0, 1, 3, 7, 8, 10]],
    ['fails', [0, 1, 3, 7, 8, 10]],
    ['is woken', [0, 1, 3, 7, 7, 8, 10]],
  ])(
    'doubles its interval, up to a maximum, only while idle (fourth run %s; start times in seconds: %j)',
    async (event, expected) => {
      const startMs = performance.now();
      const seconds: number[] = [];
      const run = (): Promise<boolean> => {
        const isFourth = seconds.push((performance.now() - startMs) / 1_000) === 4;
        if (isFourth && event === 'fails') task.resetBackoff();
        if (isFourth && event === 'is woken') task.wake();
        return Promise.resolve(isFourth && event === 'finds work');
      };
      const task = new PeriodicTask(run, { periodMs: 1_000, periodMaxMs: 4_000 });
      await jest.advanceTimersByTimeAsync(12_000);
      await task.stop();
      expect(seconds).toEqual(expected);
    },
  );
});
