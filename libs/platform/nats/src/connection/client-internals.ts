import { type Socket } from 'node:net';
import { type Deferred, type NatsConnection, type Subscription } from 'nats';
import { type ProtocolHandler } from 'nats/lib/nats-base-client/protocol';
import { ServerImpl } from 'nats/lib/nats-base-client/servers';
import { toError } from '../deadline';
import { LeanTransport } from './lean-transport';

// Access to nats.js internals that the bus needs. The nats.js version is pinned, and the tests exercise each function
// against a real server.

/** Returns the NATS client's handler of the wire protocol. */
export const protocolOf = (connection: NatsConnection): ProtocolHandler =>
  (connection as NatsConnection & { readonly protocol: ProtocolHandler }).protocol;

/**
 * Calls `listener` with the text of each `-ERR` message from the broker, synchronously and in order with the other
 * messages on the connection. The NATS client's status events cannot be used for this, because they arrive later and
 * lack the text.
 */
export function onServerError(connection: NatsConnection, listener: (text: string) => void): void {
  const protocol = protocolOf(connection);
  const processError = protocol.processError.bind(protocol);
  protocol.processError = (bytes) => {
    listener(Buffer.from(bytes).toString());
    processError(bytes);
  };
}

/**
 * Sends a PING, and calls `listener` synchronously when the matching PONG arrives. `listener` is never called if the
 * connection is lost first.
 */
export function afterRoundTrip(connection: NatsConnection, listener: () => void): void {
  const pong = { resolve: listener, reject: () => undefined };
  void protocolOf(connection).flush(pong as unknown as Deferred<void>);
}

/**
 * Creates and returns the subscription on which the NATS client receives all replies. The client would otherwise create
 * it at the first request.
 */
export function openInbox(connection: NatsConnection): Subscription {
  const protocol = protocolOf(connection);
  (protocol as unknown as { initMux(): void }).initMux();
  return protocol.subscriptions.getMux() as Subscription;
}

/**
 * Returns `host:port` of the configured servers and of those that the cluster advertises, in the order in which the
 * client will try them.
 */
export const knownServers = (connection: NatsConnection): string[] =>
  protocolOf(connection)
    .servers.getServers()
    .map(({ listen }) => listen);

/**
 * Restores the configured servers that did not respond at the first connection. The NATS client forgets them, so a
 * process that starts during a rolling restart of the broker could never fail over or return to them.
 */
export function keepConfiguredServers(connection: NatsConnection): void {
  const { servers, options } = protocolOf(connection);
  for (const url of [options.servers ?? []].flat()) {
    const server = new ServerImpl(url);
    const known = servers.getServers().find(({ listen }) => listen === server.listen);
    // The client also forgets an advertised server once it leaves the cluster.
    if (known === undefined) servers.getServers().push(server);
    else known.gossiped = false;
  }
}

/**
 * Drops the connection and reconnects, trying `server` first. If that fails, the client continues with its other
 * servers.
 */
export function reconnectTo(connection: NatsConnection, server: string): void {
  const protocol = protocolOf(connection);
  const pool = protocol.servers.getServers();
  const index = pool.findIndex(({ listen }) => listen === server);
  if (index >= 0) pool.unshift(...pool.splice(index, 1));
  void protocol.reconnect();
}

/**
 * Calls `listener` after each failed attempt to reconnect to a server. The NATS client discards these errors, because it
 * retries forever.
 */
export function onFailedReconnect(connection: NatsConnection, listener: (server: string, cause: Error) => void): void {
  const protocol = protocolOf(connection);
  const dial = protocol._doDial.bind(protocol);
  protocol._doDial = async (server) => {
    const { transport, lastError } = protocol;
    try {
      await dial(server);
    } catch (thrown) {
      // If the server closes the connection after its greeting, the client only throws a timeout. The cause is then the
      // server's -ERR message, or an error of the socket such as a TLS alert.
      const serverError = protocol.lastError === lastError ? undefined : protocol.lastError;
      const dialed = protocol.transport === transport ? undefined : protocol.transport;
      const socketError = dialed instanceof LeanTransport ? (dialed.earlyError ?? dialed.closeError) : undefined;
      listener(server.listen, serverError ?? socketError ?? toError(thrown));
      throw thrown;
    }
  };
}

/** Returns the connection's socket, or undefined while it has none. */
export const socketOf = (connection: NatsConnection): Socket | undefined =>
  (protocolOf(connection).transport as { readonly socket?: Socket }).socket;
