import { LongWork, WAITING_MAX } from './long-work';

/** Returns a task that blocks for `ms` milliseconds and returns its start and end times. */
const busy = (ms: number) => (): readonly [startMs: number, endMs: number] => {
  const startMs = performance.now();
  while (performance.now() - startMs < ms);
  return [startMs, performance.now()];
};

it('the queue for CPU-heavy tasks pauses after a task for as long as the task ran, and continues after a task throws', async () => {
  const work = new LongWork();
  const failing = work.run(() => {
    throw new RangeError('no ballot');
  });
  const [first, second] = [work.run(busy(40)), work.run(busy(1))];
  await expect(failing).rejects.toThrow('no ballot');
  const [[startMs, endMs], [nextMs]] = await Promise.all([first, second]);
  // Timers may fire a millisecond early.
  expect(nextMs - endMs).toBeGreaterThanOrEqual(endMs - startMs - 2);
});

it('the queue for CPU-heavy tasks rejects a task with POOL_FULL while it is full', async () => {
  const work = new LongWork();
  const waiting = Array.from({ length: WAITING_MAX }, (_, at) => work.run(() => at));
  await expect(work.run(() => 0)).rejects.toMatchObject({ code: 'POOL_FULL' });
  expect(await Promise.all(waiting)).toHaveLength(WAITING_MAX);
  expect(await work.run(() => 'room again')).toBe('room again');
});
