import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type NatsServer, startNatsServer } from '@concordat/nats';
import { until } from '@concordat/until';
import { connect, type NatsConnection } from 'nats';
import { freePort } from '../../../../e2e/src/testing/free-port';
import { natsServerBinary } from '../../../../e2e/src/testing/swarm';
import type { Store } from './store';

/** Starts three nats-servers with default settings, and a file-backed JetStream KV bucket with three replicas. */
export async function startNatsKv(): Promise<Store> {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-bench-'));
  const ports = [await freePort(), await freePort(), await freePort()];
  const routes = ports.map((port) => `"nats://127.0.0.1:${port}"`).join();
  const servers: NatsServer[] = [];
  let client: NatsConnection | undefined;
  const stop = async (): Promise<void> => {
    await client?.close();
    for (const server of servers) await server.stop('SIGKILL');
    rmSync(folder, { recursive: true });
  };
  try {
    for (const port of ports) {
      const config = `server_name: s${port}\ncluster { name: kv, listen: "127.0.0.1:${port}", routes: [${routes}] }`;
      servers.push(await startNatsServer({ binary: natsServerBinary(), storeDir: join(folder, String(port)), config }));
    }
    client = await connect({ servers: servers.map(({ url }) => url), noAsyncTraces: true });
    const { views } = client.jetstream();
    const bucket = await until('a bucket with three replicas', () =>
      views.kv('bench', { replicas: 3, allow_direct: false }),
    );
    return {
      put: (key, value) => bucket.put(key, value),
      get: (key) => bucket.get(key),
      async lock(name) {
        await bucket.delete(name, { previousSeq: await bucket.create(name, 'mine') });
      },
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
