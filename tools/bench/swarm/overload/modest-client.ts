import { setTimeout as pause } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import { connect, type ConnectOptions } from '@concordat/client';
import { VALUE } from '../measured-swarm';
import { quantile } from '../quantile';
import { timeOf } from '../timing';

/** The modest client's experience since its previous report. */
export interface ModestReport {
  /** The median time for one put and one get. Infinity if none has ended. */
  readonly medianMs: number;
  readonly hasLock: boolean;
}

const PAUSE_MS = 25;
const LOCK_TTL_MS = 3_000;

/**
 * Holds a lock and makes one call at a time. It runs in its own thread, so that the clients that create the load do not
 * delay it. It sends a report when it has the lock, and one in response to each message.
 */
export async function runModestClient(options: ConnectOptions): Promise<never> {
  const { state } = await connect(options);
  const lock = await state.lock('modest', { ttlMs: LOCK_TTL_MS });
  const times: number[] = [];
  const report = (): void =>
    parentPort?.postMessage({
      medianMs: times.length === 0 ? Infinity : quantile(times.splice(0), 0.5),
      hasLock: !lock.signal.aborted,
    } satisfies ModestReport);
  parentPort?.on('message', report);
  report();
  for (;;) {
    times.push(await timeOf(() => state.put('modest', VALUE).then(() => state.get('modest'))).catch(() => Infinity));
    await pause(PAUSE_MS);
  }
}
