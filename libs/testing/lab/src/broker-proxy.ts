import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { addressesOf } from '@concordat/local-swarm';

/** The direction of a message, from the member's point of view. */
export type Direction = 'in' | 'out';

/** A TCP proxy between members and the broker. */
export interface BrokerProxy {
  readonly url: string;
  /** Stops the proxy and closes all connections. */
  close(): void;
}

/** Starts a proxy on a free port of 127.0.0.1. `forward` moves the data of one direction of each connection. */
export async function openBrokerProxy(
  natsUrl: string,
  forward: (from: Socket, to: Socket, direction: Direction) => void,
): Promise<BrokerProxy> {
  const [{ hostname, port } = { hostname: '127.0.0.1', port: '' }] = addressesOf(natsUrl);
  const sockets = new Set<Socket>();
  const join = (from: Socket, to: Socket, direction: Direction): void => {
    sockets.add(from);
    // A connection reset needs no special handling, because a `close` event follows.
    from.on('error', () => undefined);
    from.on('close', () => {
      sockets.delete(from);
      to.destroy();
    });
    forward(from, to, direction);
  };
  const server = createServer((member) => {
    const broker = connect(Number(port || 4222), hostname.replace(/^\[|\]$/g, ''));
    join(member, broker, 'out');
    join(broker, member, 'in');
  });
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(0, '127.0.0.1', resolve));
  return {
    url: `nats://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
