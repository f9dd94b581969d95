import { type Msg, type NatsConnection, type Service, type ServiceConfig } from 'nats';
import { ServiceImpl } from 'nats/lib/nats-base-client/service';
import { type NatsBus } from '../bus/nats-bus';
import { type ServiceEndpoint } from './service-endpoint';

/** One subject of a service. */
export interface ServedSubject {
  readonly subject: string;
  readonly endpoint: ServiceEndpoint;
}

/** The options that the NATS client's service passes to `subscribe`. */
interface ServiceSubscription {
  readonly queue: string;
  readonly callback: (error: null, message: Msg) => unknown;
}

/** Converts an endpoint name for the NATS services API, which does not allow dots in names. */
const endpointName = (endpoint: string): string => endpoint.replaceAll('.', '-');

/** A service of the NATS services API that can be started and stopped repeatedly. */
export class ServiceLifecycle {
  private service: Service | undefined;

  constructor(
    private readonly bus: Pick<NatsBus, 'connection' | 'subscriptions'>,
    private readonly config: ServiceConfig,
    private readonly subjects: readonly ServedSubject[],
  ) {}

  /** Registers all endpoints. Does nothing while the service runs. */
  async start(): Promise<void> {
    if (this.service?.isStopped === false) return;
    const config = { ...this.config, statsHandler: this.statsOf };
    const service = await new ServiceImpl(this.keptConnection(), config).start();
    this.service = service;
    for (const { subject, endpoint } of this.subjects) {
      service.addEndpoint(endpointName(endpoint.options.verb), { subject, handler: endpoint.receive });
    }
  }

  /**
   * Stops accepting requests. Requests that have already arrived are still answered. Resolves when the broker has
   * processed the change.
   */
  async stop(): Promise<void> {
    const service = this.service;
    this.service = undefined;
    await service?.stop();
  }

  /**
   * Returns a stand-in for the NATS connection, to be passed to the NATS client's service implementation. With the real
   * connection, the whole service would stop if the broker rejected one subject. The stand-in subscribes through the
   * bus, which keeps the other subjects working and retries the rejected one.
   */
  private keptConnection(): NatsConnection {
    const { connection, subscriptions } = this.bus;
    const subscribe = (subject: string, { queue, callback }: ServiceSubscription): object => {
      // The subjects without an endpoint are the discovery subjects, `$SRV.>`.
      const optional = this.endpointAt(subject)?.options.optional ?? true;
      const options = { optional, ...(queue === '' ? {} : { queue }) };
      const kept = subscriptions.add(subject, options, (message) => void callback(null, message));
      return { closed: new Promise(() => undefined), drain: () => kept.drain() };
    };
    // The connection's own promise would keep every stopped service in memory until the connection closes.
    const closed = (): Promise<void> => new Promise(() => undefined);
    const facade = { subscribe, closed, isClosed: () => connection.isClosed() };
    return facade as unknown as NatsConnection;
  }

  private endpointAt(subject: string): ServiceEndpoint | undefined {
    return this.subjects.find((served) => served.subject === subject)?.endpoint;
  }

  private readonly statsOf = ({ subject }: { readonly subject: string }): Promise<unknown> =>
    Promise.resolve(this.endpointAt(subject)?.counts);
}
