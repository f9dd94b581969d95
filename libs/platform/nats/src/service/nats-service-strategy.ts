import { type InvariantError, subjectsOf } from '@concordat/protocol';
import { type CustomTransportStrategy, type MessageHandler, Server } from '@nestjs/microservices';
import { settledWithin, toError } from '../deadline';
import { EmitQueue, type OnEmitted } from './emit-queue';
import { Intake } from './intake';
import { throwOutside } from './handler-runner';
import { type NatsBus } from '../bus/nats-bus';
import { type Authenticate, ServiceEndpoint, type ServiceLogger } from './service-endpoint';
import { ServiceLifecycle } from './service-lifecycle';
import { assertPublishable } from '../bus/subject';

/** The transport id for `@MessagePattern(endpoint, NATS_SERVICE)`, for applications with several transports. */
export const NATS_SERVICE: unique symbol = Symbol('nats-service');

/**
 * The queue group for requests that any ready member may answer. Requests to a specific member use a group named after
 * that member.
 */
export const READY_QUEUE = 'ready';

const CLOSE_TIMEOUT_MS = 5_000;

/** The second argument of `@MessagePattern(endpoint, extras)`. */
export interface EndpointExtras {
  /** If true, the handler receives a Uint8Array instead of parsed JSON. */
  readonly raw?: boolean;
  /** If true, the endpoint also executes the calls that a NestJS `ClientProxy` sends with `emit`. */
  readonly isWrite?: boolean;
  /** If true, the service is ready even if the broker rejects this endpoint's subjects. */
  readonly optional?: boolean;
  /** The maximum number of concurrent requests to this endpoint. */
  readonly inFlightMax?: number;
  /** The maximum request size for this endpoint. */
  readonly payloadBytesMax?: number;
}

/** Options of NatsServiceStrategy. */
export interface NatsServiceOptions {
  /** The bus to use. The strategy does not close it. */
  readonly bus: NatsBus;
  readonly swarm: string;
  readonly node: string;
  /** Semantic version, shown by `$SRV.INFO`. */
  readonly version: string;
  /**
   * The name of the service that ready members offer. The service that all members offer is `<name>-member`. The
   * default is 'concordat'.
   */
  readonly name?: string;
  /**
   * Whether the member starts as ready, and so immediately serves the subjects that all ready members share. The
   * default is false; see `setReady`.
   */
  readonly ready?: boolean;
  /**
   * The maximum number of concurrent requests per endpoint. Further requests are rejected with 503. The default is 256.
   */
  readonly inFlightMax?: number;
  /** The maximum request size. The default is the broker's limit. */
  readonly payloadBytesMax?: number;
  /**
   * How long `close()` waits for requests in progress, and for the broker to confirm that a service has stopped. The
   * default is 5000.
   */
  readonly closeTimeoutMs?: number;
  readonly logger: ServiceLogger;
  readonly onEmitted: OnEmitted;
  /**
   * Called when a handler throws an InvariantError; the process must then stop. Without this callback, the error ends
   * the process.
   */
  readonly onFatal?: (error: InvariantError) => void;
}

/**
 * A Nest transport over the NATS services API. A handler of `@MessagePattern('propose')` serves two subjects:
 * `bft.<swarm>.api.propose`, which all ready members share, and `bft.<swarm>.api.propose.<node>`, which only this
 * member serves.
 *
 * The subjects belong to two services, because a service can only be stopped as a whole. `<name>` runs while the member
 * is ready, and `<name>-member` always runs.
 */
export class NatsServiceStrategy extends Server implements CustomTransportStrategy {
  override readonly transportId = NATS_SERVICE;
  /** Identifies the requests of other members. By default, all requests are anonymous. */
  authenticate: Authenticate = () => ({});
  private readonly emits: EmitQueue;
  private readonly intake = new Intake();
  private endpoints: readonly ServiceEndpoint[] = [];
  private member: ServiceLifecycle | undefined;
  private shared: ServiceLifecycle | undefined;
  private ready: boolean;
  private isConfirmed = false;
  private changing: Promise<void> = Promise.resolve();

  constructor(private readonly options: NatsServiceOptions) {
    super();
    this.ready = options.ready ?? false;
    this.emits = new EmitQueue(options.onEmitted);
  }

  /** The number of emitted calls that wait or run. */
  get pendingEmits(): number {
    return this.emits.size;
  }

  /**
   * True if this member has subscribed to the shared subjects and the broker has processed those subscriptions, whether
   * or not it accepted them.
   */
  get isServing(): boolean {
    return this.isConfirmed;
  }

  /** Called by Nest, once all handlers are known. */
  listen(callback: (error?: Error) => void): void {
    this.start().then(
      () => callback(),
      (thrown: unknown) => callback(toError(thrown)),
    );
  }

  /**
   * Starts or stops serving the subjects that all ready members share. A member that is not ready serves only its own
   * subjects. Resolves when the broker has processed the change.
   */
  setReady(ready: boolean): Promise<void> {
    this.ready = ready;
    return this.applyReady();
  }

  /** Stops accepting requests and waits for those in progress. Called by Nest. */
  async close(): Promise<void> {
    await this.setReady(false);
    await this.stop(this.member);
    await settledWithin(
      Promise.all([this.emits, ...this.endpoints].map((each) => each.idle())),
      this.options.closeTimeoutMs ?? CLOSE_TIMEOUT_MS,
    );
  }

  /**
   * Always throws. Nest uses this hook for transport events, and this transport has none. Use `NatsBusOptions.onStatus`
   * instead.
   */
  on(event: string): never {
    throw new Error(`the NATS service transport has no event '${event}'`);
  }

  /** Returns the underlying NATS connection. */
  unwrap<T>(): T {
    return this.options.bus.connection as T;
  }

  private async start(): Promise<void> {
    const { swarm, node, version, bus, name = 'concordat' } = this.options;
    const handlers: readonly [string, MessageHandler<unknown, unknown, unknown>][] = [...this.messageHandlers];
    this.endpoints = handlers.map(([pattern, handler]) => this.endpointOf(pattern, handler));
    const bySwarm = subjectsOf(swarm);
    const config = { version, metadata: { swarm, node } };
    const subjects = (member?: string) =>
      this.endpoints.map((endpoint) => ({ subject: bySwarm.api(endpoint.options.verb, member), endpoint }));
    // nats.js 2.29 puts every endpoint in a queue group. A group with only this member behaves like a plain
    // subscription.
    const own = { ...config, name: `${name}-member`, description: `member ${node} of ${swarm}`, queue: node };
    const any = { ...config, name, description: `ready members of ${swarm}`, queue: READY_QUEUE };
    this.member = new ServiceLifecycle(bus, own, subjects(node));
    this.shared = new ServiceLifecycle(bus, any, subjects());
    await this.member.start();
    await this.applyReady();
  }

  /** Applies changes of readiness one at a time. The latest requested value wins. */
  private applyReady(): Promise<void> {
    const apply = async (): Promise<void> => {
      const { ready } = this;
      if (!ready) this.isConfirmed = false;
      await (ready ? this.shared?.start() : this.stop(this.shared));
      // If the bus is disconnected, it subscribes when it reconnects.
      if (this.options.bus.status() === 'connected') await this.options.bus.flush().catch(() => undefined);
      this.isConfirmed = ready;
    };
    this.changing = this.changing.then(apply, apply);
    return this.changing;
  }

  /**
   * Stops a service. While disconnected it does not wait: the broker has already dropped the service, and the NATS
   * client would block until it reconnects.
   */
  private async stop(service: ServiceLifecycle | undefined): Promise<void> {
    const { bus, closeTimeoutMs = CLOSE_TIMEOUT_MS } = this.options;
    if (service !== undefined) await settledWithin(service.stop(), bus.status() === 'connected' ? closeTimeoutMs : 0);
  }

  private endpointOf(pattern: string, handler: MessageHandler<unknown, unknown, unknown>): ServiceEndpoint {
    const { bus, logger, onFatal = throwOutside } = this.options;
    assertPublishable(pattern);
    if (handler.isEventHandler === true)
      throw new Error(`'${pattern}': @EventPattern is not supported, because the API has only requests`);
    const extras = (handler.extras ?? {}) as EndpointExtras;
    return new ServiceEndpoint({
      verb: pattern,
      handler,
      raw: extras.raw ?? false,
      isWrite: extras.isWrite ?? false,
      emits: this.emits,
      intake: this.intake,
      optional: extras.optional ?? false,
      inFlightMax: extras.inFlightMax ?? this.options.inFlightMax ?? 256,
      payloadBytesMax: extras.payloadBytesMax ?? this.options.payloadBytesMax ?? bus.maxPayloadBytes,
      authenticate: (request) => this.authenticate(request),
      replyBytesMax: () => bus.maxPayloadBytes,
      logger,
      onFatal,
    });
  }
}
