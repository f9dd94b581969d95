import { LazyWorker, type TaskRunner } from './lazy-worker';
import { WorkerThread } from './worker-thread';

/** Returns a worker thread that exits immediately, because its bundle does not exist next to the source files. */
const broken = (): WorkerThread => new WorkerThread({});
const ask = (thread: TaskRunner): Promise<unknown> => thread.run('deal');

it('WorkerThread rejects further tasks after its thread has exited', async () => {
  const thread = broken();
  await expect(ask(thread)).rejects.toThrow(/^deal failed in the worker thread: Cannot find module/);
  expect(thread.hasEnded).toBe(true);
  await expect(ask(thread)).rejects.toThrow(/^deal failed in the worker thread/);
});

it('LazyWorker replaces an exited thread when the next task arrives', async () => {
  const good: TaskRunner = {
    hasEnded: false,
    run: (() => Promise.resolve('done')) as TaskRunner['run'],
    stop: jest.fn(),
  };
  const threads: TaskRunner[] = [broken(), good];
  const worker = new LazyWorker(
    () => 0,
    () => threads.shift() ?? good,
  );
  await expect(worker.run(ask)).rejects.toThrow(/Cannot find module/);
  await expect(worker.run(ask)).resolves.toBe('done');
  await expect(worker.run(ask)).resolves.toBe('done');
  expect(threads).toEqual([]);
});
