import { findNatsServer } from '../server/find-nats-server';
import { type NatsServer, type NatsServerOptions, startNatsServer } from '../server/nats-server';

/** Starts a real nats-server for a test. Throws if none is installed, so that the test fails and is not skipped. */
export function startBroker(options: Partial<NatsServerOptions> = {}): Promise<NatsServer> {
  const binary = findNatsServer(process.env);
  if (binary === undefined) throw new Error('these tests need nats-server: set NATS_SERVER_BIN');
  return startNatsServer({ binary, startTimeoutMs: 60_000, ...options });
}
