import { dirname } from 'node:path';
import { NatsServerError, startNatsServer, type NatsServer, type NatsServerOptions } from '@concordat/nats';
import { type Reaper } from '../processes/reaper';
import { dataIsUnchanged, TIMEOUT_ADVICE } from '../start/timeout-advice';
import { silenceText, type StartWait } from '../start/start-wait';

/**
 * Starts a nats-server, and waits until it listens, which it does only after it has read its whole store. The
 * reaper watches the process until it exits. Rejects with a NatsServerError, or with the reason of the wait's signal.
 */
export async function startServer(plan: NatsServerOptions, reaper: Reaper, wait: StartWait): Promise<NatsServer> {
  const cancel = new AbortController();
  let pid: number | undefined;
  const onSpawn = (spawned: number, exited: Promise<void>): void => {
    pid = spawned;
    reaper.watch(spawned);
    void exited.then(() => reaper.forget(spawned));
  };
  const starting = startNatsServer({ ...plan, startTimeoutMs: Infinity, signal: cancel.signal, onSpawn });
  const reason = (): string => silenceText(pid ?? 0);
  try {
    const server = await wait.during(starting, () => ({ waitingFor: `nats-server (${reason()})` }));
    if (server !== undefined) return server;
    const data = plan.storeDir === undefined ? '' : `${dataIsUnchanged(dirname(plan.storeDir))} `;
    const message = `nats-server is not ready, and ${wait.timeoutText}: ${reason()}.\n${data}${TIMEOUT_ADVICE}`;
    throw new NatsServerError('timeout', message);
  } catch (thrown) {
    cancel.abort();
    await starting.then((server) => server.stop()).catch(() => undefined);
    throw thrown;
  }
}
