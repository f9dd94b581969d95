import { type NatsConnection } from 'nats';
import { NatsConnectionImpl } from 'nats/lib/nats-base-client/nats';
import { setTransportFactory } from 'nats/lib/nats-base-client/transport';
import { HostAddresses } from './host-addresses';
import { LeanTransport, type TransportOptions } from './lean-transport';

const addresses = new HostAddresses();

/**
 * The client's own `connect`, with our way to addresses. Its own asks name servers past the hosts file, for up to half a minute that no time-out of
 * it covers, at each reconnect. `resolve: false` would be no help: a broker with a certificate would not be told which name it is called by. No option
 * takes another way, so it is put where the client puts its own.
 */
export function connectClient(options: TransportOptions): Promise<NatsConnection> {
  setTransportFactory({ factory: () => new LeanTransport(), dnsResolveFn: (host) => addresses.of(host) });
  return NatsConnectionImpl.connect(options);
}
