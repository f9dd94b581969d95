import { type X509Certificate } from 'node:crypto';
import {
  DebugEvents,
  Events,
  headers as createHeaders,
  type Msg,
  type MsgHdrs,
  type NatsConnection,
  type Status,
} from 'nats';
import { hostPort } from 'nats/lib/nats-base-client/servers';
import { Backoff } from '../connection/backoff';
import {
  type Bus,
  type BusHandler,
  type BusReply,
  type BusState,
  type BusStats,
  type BusStatus,
  type BusSubscription,
  type RequestOptions,
  type SubscribeOptions,
} from './bus';
import { BusClosedError, BusRequestError, BusUnavailableError, PayloadTooLargeError } from './bus-errors';
import { connectionOptions, type NatsBusOptions, serverList } from './bus-options';
import { certificateChainOf } from '../connection/broker-certificate';
import { connectClient } from '../connection/client-connection';
import { knownServers, onFailedReconnect, reconnectTo } from '../connection/client-internals';
import { faultOf, statusText } from '../connection/client-status';
import { leanRequest } from '../connection/lean-request';
import { ReconnectFailures } from '../connection/reconnect-failures';
import { settledWithin, withDeadline } from '../deadline';
import { HandlerRunner } from '../service/handler-runner';
import { OutboundLimit } from './outbound-limit';
import { replyOf, requestFailure } from './request-outcome';
import { assertPublishable, assertSubscribable } from './subject';
import { SubscriptionKeeper } from './subscription-keeper';

const OUTBOUND_BYTES_MAX = 64 * 1024 * 1024;
const FLUSH_TIMEOUT_MS = 5_000;

/** The implementation of Bus over one NATS connection. Create it with `connectBus`. */
export class NatsBus implements Bus {
  /** Tracks all subscriptions of this connection, including those that the broker rejects. */
  readonly subscriptions: SubscriptionKeeper;
  /** `host:port` of the first configured server. */
  readonly ownServer: string;
  private readonly named: readonly string[];
  private state: BusState = 'connected';
  private payloadBytesMax: number;
  private closing: Promise<void> | undefined;
  private readonly handlerRunner: HandlerRunner;
  private readonly outboundLimit: OutboundLimit;
  private readonly flushTimeoutMs: number;
  /** The addresses that were tried since the reconnect delay last increased. */
  private readonly tried = new Set<string>();
  private readonly failures = new ReconnectFailures();
  private certificates: readonly X509Certificate[];
  private readonly counts = {
    sentMessages: 0,
    sentBytes: 0,
    receivedMessages: 0,
    receivedBytes: 0,
    droppedDisconnected: 0,
    droppedOverflow: 0,
    reconnects: 0,
  };

  /**
   * The bus owns `connection`. The connection is public so that callers can use features that the Bus interface lacks,
   * such as the services API.
   */
  constructor(
    readonly connection: NatsConnection,
    private readonly options: NatsBusOptions,
    private readonly backoff: Backoff,
  ) {
    this.subscriptions = new SubscriptionKeeper(connection);
    this.named = serverList(options.url).map((server) => hostPort(server).listen);
    this.ownServer = this.named[0] ?? connection.getServer();
    this.handlerRunner = new HandlerRunner(options);
    this.flushTimeoutMs = options.flushTimeoutMs ?? FLUSH_TIMEOUT_MS;
    this.outboundLimit = new OutboundLimit(options.outboundBytesMax ?? OUTBOUND_BYTES_MAX, () => connection.flush());
    this.payloadBytesMax = connection.info?.max_payload ?? 0;
    this.certificates = certificateChainOf(connection);
    onFailedReconnect(connection, (server, cause) => this.failures.add(server, cause));
    void this.watch();
    void connection.closed().then((cause) => this.onClosed(cause instanceof Error ? cause : undefined));
    this.emitStatus({ kind: 'connected', server: connection.getServer(), reconnected: false });
  }

  get maxPayloadBytes(): number {
    return this.payloadBytesMax;
  }

  /** The JetStream domain of the streams, or undefined for the domain of the connected server. */
  get jetStreamDomain(): string | undefined {
    return this.options.jetStreamDomain;
  }

  /** `host:port` of the server that the bus is connected to, or is trying. */
  get server(): string {
    return this.connection.getServer();
  }

  /** The configured servers in their order, then those that the cluster advertises. */
  servers(): readonly string[] {
    return [...new Set([...this.named, ...knownServers(this.connection)])];
  }

  /** Reconnects to one of `servers()`. Subscriptions are kept; messages in flight may be lost. */
  switchTo(server: string): void {
    if (this.state === 'connected' && this.closing === undefined) reconnectTo(this.connection, server);
  }

  /** Opens a separate connection to one of `servers()`, with the same credentials. It does not reconnect, and the caller closes it. */
  connectProbe(server: string): Promise<NatsConnection> {
    const options = connectionOptions(this.options, this.backoff);
    const only = { servers: [server], namedServers: this.named, ignoreClusterUpdates: true, reconnect: false };
    return connectClient({ ...options, ...only, name: 'concordat route probe' });
  }

  /** Returns why the bus cannot reconnect, with one message for each server. Empty while the bus is connected. */
  reconnectFailures(): readonly string[] {
    return this.failures.messages();
  }

  /** Returns the TLS certificate that the server last presented, followed by its issuers. Empty without TLS. */
  brokerCertificates(): readonly X509Certificate[] {
    return this.certificates;
  }

  /**
   * Reads the server's certificate over a new connection, because an open connection does not notice a renewal. Rejects
   * if that connection fails.
   */
  async refreshBrokerCertificates(): Promise<void> {
    const { server } = this;
    const probe = await this.connectProbe(server);
    if (server === this.server) this.certificates = certificateChainOf(probe);
    await probe.close();
  }

  status(): BusState {
    return this.state;
  }

  stats(): BusStats {
    return { ...this.counts };
  }

  publish(subject: string, bytes: Uint8Array): boolean {
    this.assertSendable(subject, bytes);
    // While disconnected, the NATS client would buffer the message and then discard it at its next connection attempt.
    if (this.state !== 'connected') return this.dropped('droppedDisconnected');
    if (!this.outboundLimit.admits(bytes.length)) return this.dropped('droppedOverflow');
    try {
      this.connection.publish(subject, bytes);
    } catch {
      // The subject and size are already validated, so `publish` throws only if the connection is draining or has just
      // closed.
      return this.dropped('droppedDisconnected');
    }
    this.counts.sentMessages += 1;
    this.counts.sentBytes += bytes.length;
    this.outboundLimit.onSent(bytes.length);
    return true;
  }

  subscribe(subject: string, handler: BusHandler, options: SubscribeOptions = {}): BusSubscription {
    assertSubscribable(subject);
    if (this.state === 'closed' || this.closing !== undefined) throw new BusClosedError('the bus is closed');
    const kept = this.subscriptions.add(subject, options, (message) => this.deliver(handler, message));
    return { subject, unsubscribe: () => kept.unsubscribe() };
  }

  async request(subject: string, bytes: Uint8Array, { timeoutMs, headers }: RequestOptions): Promise<BusReply> {
    this.assertSendable(subject, bytes);
    if (this.state !== 'connected')
      throw new BusRequestError('unavailable', `no connection for a request on ${subject}`);
    try {
      const options = { timeoutMs, headers: headers && headersOf(headers) };
      return replyOf(await leanRequest(this.connection, subject, bytes, options));
    } catch (thrown) {
      throw requestFailure(thrown, subject, timeoutMs);
    }
  }

  async flush(): Promise<void> {
    if (this.state !== 'connected') throw new BusUnavailableError(`the bus is ${this.state}`);
    // A deadline is needed because the NATS client never settles a flush that is pending when the connection closes.
    const late = (): Error => new BusUnavailableError(`the broker did not respond within ${this.flushTimeoutMs} ms`);
    try {
      await withDeadline(this.connection.flush(), this.flushTimeoutMs, late);
    } catch (cause) {
      throw cause instanceof BusUnavailableError ? cause : new BusUnavailableError('connection lost', { cause });
    }
  }

  close(): Promise<void> {
    this.closing ??= this.drainAndClose();
    return this.closing;
  }

  private async drainAndClose(): Promise<void> {
    this.subscriptions.suspend();
    // Drain only while connected. While disconnected, the NATS client's `drain()` would wait for a reconnect, and would
    // then leave the connection open.
    if (this.state === 'connected') await settledWithin(this.connection.drain(), this.flushTimeoutMs);
    await this.connection.close();
    this.onClosed(undefined);
  }

  private assertSendable(subject: string, bytes: Uint8Array): void {
    assertPublishable(subject);
    if (bytes.length > this.payloadBytesMax) throw new PayloadTooLargeError(bytes.length, this.payloadBytesMax);
  }

  private dropped(reason: 'droppedDisconnected' | 'droppedOverflow'): false {
    this.counts[reason] += 1;
    return false;
  }

  private deliver(handler: BusHandler, message: Msg): void {
    this.counts.receivedMessages += 1;
    this.counts.receivedBytes += message.data.length;
    this.handlerRunner.run(handler, message.data, message.subject);
  }

  private async watch(): Promise<void> {
    for await (const status of this.connection.status()) this.onClientStatus(status);
  }

  private onClientStatus(status: Status): void {
    switch (status.type) {
      case DebugEvents.Reconnecting:
        this.onAttempt(statusText(status));
        break;
      case Events.Disconnect:
        this.onDisconnected(statusText(status));
        break;
      case Events.Reconnect:
        this.onReconnected(statusText(status));
        break;
      case Events.LDM:
        this.emitStatus({ kind: 'lameDuck', server: statusText(status) });
        break;
      case Events.Error:
        this.emitStatus(faultOf(status, this.connection));
        break;
      default: // Ignore the NATS client's internal events.
    }
  }

  /**
   * Records a reconnect attempt. The reconnect delay increases only after every address has been tried, so it does not
   * grow faster with more addresses.
   */
  private onAttempt(address: string): void {
    if (this.tried.has(address)) {
      this.tried.clear();
      this.backoff.onAttempt();
    }
    this.tried.add(address);
  }

  private onDisconnected(server: string): void {
    // The NATS client repeats the disconnect event when a reconnect fails partway.
    if (this.state !== 'connected') return;
    this.state = 'disconnected';
    this.subscriptions.onDisconnected();
    this.emitStatus({ kind: 'disconnected', server });
  }

  private onReconnected(server: string): void {
    if (this.state !== 'disconnected') return;
    this.state = 'connected';
    this.counts.reconnects += 1;
    this.tried.clear();
    this.failures.clear();
    this.certificates = certificateChainOf(this.connection);
    this.backoff.reset();
    this.outboundLimit.reset();
    this.payloadBytesMax = this.connection.info?.max_payload ?? this.payloadBytesMax;
    this.subscriptions.onReconnected();
    this.emitStatus({ kind: 'connected', server, reconnected: true });
  }

  private onClosed(cause: Error | undefined): void {
    if (this.state === 'closed') return;
    this.state = 'closed';
    this.subscriptions.suspend();
    this.emitStatus(cause === undefined ? { kind: 'closed' } : { kind: 'closed', cause });
  }

  private emitStatus(status: BusStatus): void {
    this.handlerRunner.notify(() => this.options.onStatus?.(status));
  }
}

/** Converts headers to the form of the NATS client. */
export function headersOf(values: Readonly<Record<string, string>>): MsgHdrs {
  const headers = createHeaders();
  for (const [name, value] of Object.entries(values)) headers.set(name, value);
  return headers;
}
