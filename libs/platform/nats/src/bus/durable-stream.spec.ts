import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { connectBus } from './connect-bus';
import { DurableStream } from './durable-stream';
import { type NatsBus } from './nats-bus';
import { type NatsServer, type NatsServerOptions } from '../server/nats-server';
import { startBroker } from '../testing/broker';

jest.setTimeout(120_000);

const brokers: NatsServer[] = [];
let folder: string;
let bus: NatsBus;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-durable-'));
});
afterEach(async () => {
  await bus.close();
  await Promise.all(brokers.splice(0).map((broker) => broker.stop('SIGKILL')));
  rmSync(folder, { recursive: true });
});

async function start(disk: string, options: Partial<NatsServerOptions> = {}): Promise<NatsServer> {
  const broker = await startBroker({ storeDir: join(folder, disk), ...options });
  brokers.push(broker);
  return broker;
}
const open = (name = 'kept'): Promise<DurableStream> =>
  DurableStream.open(bus, { name, subjects: [name], ageMaxMs: 3_600_000, bytesMax: 1 << 20 });
const append = (stream: DurableStream, id: string): Promise<void> => stream.append('kept', id, Uint8Array.of(1));

describe('a JetStream stream after a broker restart', () => {
  let broker: NatsServer;
  let stream: DurableStream;

  async function restart(disk: string, meanwhile?: () => void): Promise<void> {
    const { reconnects } = bus.stats();
    await broker.stop();
    meanwhile?.();
    broker = await start(disk, { port: broker.port });
    await until('the reconnect', () => bus.stats().reconnects > reconnects);
  }

  beforeEach(async () => {
    broker = await start('whole');
    bus = await connectBus({ url: broker.url, name: 'test' });
    stream = await open();
    await append(stream, 'synced');
    await restart('whole', () => cpSync(join(folder, 'whole'), join(folder, 'older'), { recursive: true }));
    await append(stream, 'only acknowledged');
  });

  it('keeps its messages and its single replica on a single-server broker, even if it was opened twice before the restart', async () => {
    await open();
    await restart('whole');
    const { config, state } = await (await bus.connection.jetstreamManager()).streams.info('kept');
    expect([config.num_replicas, state.messages]).toEqual([1, 2]);
  });

  describe.each([
    ['older', true],
    ['whole', false],
  ])(
    "reports lost messages only if the broker's disk was rolled back (disk copy: %s, loss reported: %s)",
    (disk, hasLost) => {
      it('when checked by a writer after both it and another writer have appended new messages', async () => {
        await restart(disk);
        await append(await open(), 'of another writer');
        await append(stream, 'next');
        expect(await stream.hasLost()).toBe(hasLost);
      });

      it('when checked by a writer that opened the stream before the restart but never appended', async () => {
        const idle = await open();
        await restart(disk);
        expect(await idle.hasLost()).toBe(hasLost);
      });
    },
  );
});

describe('a JetStream stream in a NATS cluster', () => {
  // These ports are below the ephemeral range, so the system does not assign them to other sockets. The process id
  // keeps concurrent runs apart.
  let nextPort = 13_300 + (process.pid % 39) * 5;

  async function freePort(): Promise<number> {
    return until('a free port', async () => {
      const port = nextPort++;
      const server = createServer().listen(port, '127.0.0.1');
      await once(server, 'listening');
      await once(server.close(), 'close');
      return port;
    });
  }

  /** The NATS servers refuse to create streams until they have elected a leader that knows every server. */
  const whenFormed = <T>(work: () => Promise<T>) => until('the NATS cluster accepts the request', work);

  it.each([2, 3])('gets a replica on each of %i servers, even if created with one replica', async (servers) => {
    const ports = await Promise.all(Array.from({ length: servers }, freePort));
    const routes = JSON.stringify(ports.map((port) => `nats://127.0.0.1:${port}`));
    for (const port of ports) {
      const cluster = `cluster { name: test, listen: "127.0.0.1:${port}", routes: ${routes} }`;
      await start(String(port), { config: `server_name: s${port}\n${cluster}` });
    }
    bus = await connectBus({ url: brokers.map(({ url }) => url).join(), name: 'test' });
    const { streams } = await whenFormed(() => bus.connection.jetstreamManager({ timeout: 1_000 }));
    await whenFormed(() => streams.add({ name: 'probe', num_replicas: servers }));
    await whenFormed(() => streams.add({ name: 'old', num_replicas: 1 }));
    for (const name of ['new', 'old']) {
      await whenFormed(() => open(name));
      const { config } = await whenFormed(() => streams.info(name));
      expect([name, config.num_replicas]).toEqual([name, servers]);
    }
  });
});
