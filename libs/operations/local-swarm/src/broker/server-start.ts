import { dirname } from 'node:path';
import { NatsServerError, startNatsServer, type NatsServer, type NatsServerOptions } from '@concordat/nats';
import { type Reaper } from '../processes/reaper';
import { dataIsUnchanged, STALL_ADVICE } from '../start/stall-advice';
import { type StartWait } from '../start/start-wait';

/**
 * Starts a nats-server, and waits for as long as it makes progress: it reads its whole store before it listens. The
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
  const reason = (): string => wait.silenceText(pid ?? 0);
  try {
    const server = await wait.during(starting, () => ({
      observed: [{ name: 'nats-server', pid, responds: false }],
      waitingFor: `nats-server (${reason()})`,
    }));
    if (server !== undefined) return server;
    const data = plan.storeDir === undefined ? '' : `${dataIsUnchanged(dirname(plan.storeDir))} `;
    const message = `nats-server is not ready, and ${wait.stallText}: ${reason()}.\n${data}${STALL_ADVICE}`;
    throw new NatsServerError('timeout', message);
  } catch (thrown) {
    cancel.abort();
    await starting.then((server) => server.stop()).catch(() => undefined);
    throw thrown;
  }
}
