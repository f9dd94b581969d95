import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { openThrottledLink } from './throttled-link';

describe('the bandwidth-limited TCP proxy', () => {
  it('forwards all bytes in order within the rate limit, and closes when the server closes', async () => {
    const peers: Socket[] = [];
    const server = createServer((socket) => {
      peers.push(socket);
      socket.pipe(socket);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const link = await openThrottledLink(`nats://127.0.0.1:${(server.address() as AddressInfo).port}`, 4_000);
    const client = connect(Number(new URL(link.url).port), '127.0.0.1');
    const sent = Buffer.from(Array.from({ length: 100_000 }, (_, i) => i % 251));
    const startMs = performance.now();
    client.write(sent);
    const parts: Buffer[] = [];
    let length = 0;
    while (length < sent.length) {
      const [part] = (await once(client, 'data')) as [Buffer];
      parts.push(part);
      length += part.length;
    }
    // 100 kB at 500 kB/s takes 200 ms. Timers may fire slightly early.
    expect(performance.now() - startMs).toBeGreaterThan(150);
    expect(Buffer.concat(parts).equals(sent)).toBe(true);
    peers[0]?.destroy();
    await once(client, 'close');
    link.close();
    await new Promise((resolve) => server.close(resolve));
  });
});
