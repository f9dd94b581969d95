import { type NatsConnection } from 'nats';
import { NatsConnectionImpl } from 'nats/lib/nats-base-client/nats';
import { setTransportFactory } from 'nats/lib/nats-base-client/transport';
import { keepConfiguredServers } from './client-internals';
import { HostAddresses } from './host-addresses';
import { LeanTransport, type TransportOptions } from './lean-transport';

const addresses = new HostAddresses();

/**
 * Connects like the NATS client's `connect`, but resolves host names through the operating system.
 *
 * The client's own resolver ignores the hosts file, and can block each reconnect for up to 30 s. Disabling it with
 * `resolve: false` is not an option, because a TLS broker would then not receive the server name. The client has no
 * setting for a custom resolver, so the resolver is installed through the transport factory.
 */
export async function connectClient(options: TransportOptions): Promise<NatsConnection> {
  setTransportFactory({ factory: () => new LeanTransport(), dnsResolveFn: (host) => addresses.of(host) });
  const connection = await NatsConnectionImpl.connect(options);
  keepConfiguredServers(connection);
  return connection;
}
