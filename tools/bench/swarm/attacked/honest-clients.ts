import { parentPort } from 'node:worker_threads';
import { connect, type ConnectOptions } from '@concordat/client';
import { errorMessage } from '@concordat/protocol';
import { VALUE } from '../measured-swarm';

/** The calls of the honest clients since the previous report. */
export interface Served {
  readonly perSecond: Readonly<Record<'put' | 'get', number>>;
  /** The whole duration of the longest call, including calls that began earlier or have not ended. */
  readonly longestMs: number;
  readonly failures: readonly string[];
}

/** Runs in a worker thread. Each client repeats a put and, independently, a get. Each message requests a report. */
export async function runHonestClients(options: readonly ConnectOptions[]): Promise<void> {
  const open = new Map<unknown, number>();
  const emptyPeriod = () => ({ startMs: performance.now(), put: 0, get: 0, longestMs: 0, failures: [] as string[] });
  let period = emptyPeriod();
  const repeat = async (kind: 'put' | 'get', call: () => Promise<unknown>): Promise<never> => {
    for (;;) {
      const startMs = performance.now();
      open.set(call, startMs);
      await call().then(
        () => period[kind]++,
        (error: unknown) => period.failures.push(errorMessage(error)),
      );
      period.longestMs = Math.max(period.longestMs, performance.now() - startMs);
    }
  };
  for (const [index, each] of options.entries()) {
    const { state } = await connect(each);
    await state.put(`read/${index}`, VALUE);
    void repeat('put', () => state.put(`written/${index}`, VALUE));
    void repeat('get', () => state.get(`read/${index}`));
  }
  parentPort?.on('message', () => {
    const { startMs, put, get, longestMs, failures } = period;
    period = emptyPeriod();
    const seconds = (period.startMs - startMs) / 1_000;
    parentPort?.postMessage({
      perSecond: { put: put / seconds, get: get / seconds },
      longestMs: Math.max(longestMs, period.startMs - Math.min(...open.values())),
      failures,
    } satisfies Served);
  });
  parentPort?.postMessage('ready');
}
