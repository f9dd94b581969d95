import { type Msg, type NatsConnection, type Service, type ServiceConfig } from 'nats';
import { ServiceImpl } from 'nats/lib/nats-base-client/service';
import { type NatsBus } from './nats-bus';
import { type ServiceEndpoint } from './service-endpoint';

/** One subject of a service. */
export interface ServedSubject {
  readonly subject: string;
  readonly endpoint: ServiceEndpoint;
}

/** What the client's service passes when it subscribes. */
interface ServiceSubscription {
  readonly queue: string;
  readonly callback: (error: null, message: Msg) => unknown;
}

/** A verb as an endpoint's name, in which the services API allows no dot. */
const endpointName = (verb: string): string => verb.replaceAll('.', '-');

/** One service of the NATS services API that can be started and stopped again and again. */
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

  /** Takes no more requests; those that arrived are still answered. Resolves when the broker knows. */
  async stop(): Promise<void> {
    const service = this.service;
    this.service = undefined;
    await service?.stop();
  }

  /**
   * The part of a connection that the client's service uses. The client stops a whole service when the broker refuses one of its subjects,
   * so the service subscribes through the bus, which keeps the other subjects working and retries the refused one.
   */
  private keptConnection(): NatsConnection {
    const { connection, subscriptions } = this.bus;
    const subscribe = (subject: string, { queue, callback }: ServiceSubscription): object => {
      // Subjects without an endpoint are those of discovery, `$SRV.>`.
      const optional = this.endpointAt(subject)?.options.optional ?? true;
      const options = { optional, ...(queue === '' ? {} : { queue }) };
      const kept = subscriptions.add(subject, options, (message) => void callback(null, message));
      return { closed: new Promise(() => undefined), drain: () => kept.drain() };
    };
    const facade = { subscribe, closed: () => connection.closed(), isClosed: () => connection.isClosed() };
    return facade as unknown as NatsConnection;
  }

  private endpointAt(subject: string): ServiceEndpoint | undefined {
    return this.subjects.find((served) => served.subject === subject)?.endpoint;
  }

  private readonly statsOf = ({ subject }: { readonly subject: string }): Promise<unknown> =>
    Promise.resolve(this.endpointAt(subject)?.counts);
}
