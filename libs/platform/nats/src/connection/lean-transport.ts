import { type SecureContextOptions } from 'node:tls';
import { type ConnectionOptions, type Deferred, ErrorCode, NatsError } from 'nats';
import { hostPort } from 'nats/lib/nats-base-client/servers';
import { NodeTransport } from 'nats/lib/src/node_transport';
import { acceptedHosts } from './broker-identity';
import { openBrokerSocket } from './broker-socket';
import { MessageAssembler } from './message-assembler';

/** The NATS client's options, which the client passes to the transport unchanged. */
export interface TransportOptions extends ConnectionOptions {
  /** The servers that the user configured, if they differ from `servers`. */
  readonly namedServers?: readonly string[];
}

/**
 * A server as the NATS client passes it to the transport. For a configured name, `hostname` is the resolved address and
 * `tlsName` is the name.
 */
interface DialedServer {
  readonly hostname: string;
  readonly port: number;
  readonly tlsName: string;
  readonly gossiped?: boolean;
}

/**
 * The transport's timeout, as a fraction of the NATS client's timeout. The transport times out first so that it can
 * report a useful error; the client's message is only "TIMEOUT".
 */
const SHARE_OF_TIMEOUT = 0.95;
const CLIENT_TIMEOUT_MS = 20_000;

function hostsOf({ hostname, tlsName, gossiped }: DialedServer, options: TransportOptions): readonly string[] {
  const named = [options.namedServers ?? options.servers ?? []].flat().map((server) => hostPort(server).hostname);
  return acceptedHosts(gossiped === true || tlsName === '' ? hostname : tlsName, named);
}

/**
 * The NATS client's transport, with custom connection setup (see `openBrokerSocket`) and faster reads and writes. The
 * transport of nats.js 2.29 is slower because it emulates async generators, and creates an unused promise for each
 * write.
 */
export class LeanTransport extends NodeTransport {
  /** Why a TLS connection ended before the server had sent any data over it. */
  earlyError: Error | undefined;
  private attempt: AbortController | undefined;

  override async connect(server: DialedServer, options: TransportOptions): Promise<void> {
    this.options = options;
    const { tls: isTlsRequired, timeout = CLIENT_TIMEOUT_MS } = options;
    const attempt = new AbortController();
    this.attempt = attempt;
    const hint = isTlsRequired ? '' : ' (a server with handshake_first needs a tls:// address)';
    const late = (): void => attempt.abort(new Error(`TIMEOUT: no greeting within ${timeout} ms${hint}`));
    const timer = setTimeout(late, timeout * SHARE_OF_TIMEOUT);
    try {
      const tls = isTlsRequired ? ((await this.loadClientCerts()) as SecureContextOptions) : undefined;
      const target = { address: server.hostname, port: server.port, hosts: hostsOf(server, options), tls };
      const { socket, received } = await openBrokerSocket(target, attempt.signal);
      this.socket = socket;
      this.yields.push(received);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ECONNREFUSED') throw error;
      throw NatsError.errorForCode(ErrorCode.ConnectionRefused, error as Error);
    } finally {
      clearTimeout(timer);
      this.attempt = undefined;
    }
    this.connected = true;
    if (this.isEncrypted()) this.recordEarlyError();
    this.setupHandlers();
    this.socket.resume();
  }

  /**
   * In TLS 1.3, a server rejects the client's certificate only after the client has finished its handshake. A reset
   * follows the server's alert, and can hide it. So keep the first error, or else say when the connection ended.
   */
  private recordEarlyError(): void {
    const { socket } = this;
    const onError = (error: NodeJS.ErrnoException): void => {
      if (error.code !== 'ECONNRESET' && error.code !== 'EPIPE') this.earlyError ??= error;
    };
    const onClose = (): void => {
      this.earlyError ??= new Error('the server closed the connection after the TLS handshake');
    };
    socket.on('error', onError).once('close', onClose);
    socket.once('data', () => socket.off('error', onError).off('close', onClose));
  }

  /** Closes the transport and aborts any connection attempt, which would otherwise leak an open socket. */
  override close(error?: Error): Promise<void> {
    this.attempt?.abort(error ?? new Error('the connection was closed'));
    return super.close(error);
  }

  /**
   * Closes immediately. The NATS client's implementation first waits for a write, which never completes if the server
   * has stopped reading.
   */
  override disconnect(): void {
    void this.close();
  }

  override async *iterate(): AsyncIterableIterator<Uint8Array> {
    const assembler = new MessageAssembler();
    for (;;) {
      for (let chunk = this.yields.shift(); chunk !== undefined; chunk = this.yields.shift())
        for (const ready of assembler.push(chunk)) yield ready;
      if (this.done) return;
      // The base class only resolves its signal. A whole Deferred for each read would take longer to create.
      await new Promise<void>((resolve) => {
        this.signal = { resolve } as Deferred<void>;
      });
    }
  }

  /** Writes a frame without waiting. A failed write closes the socket, which notifies the NATS client. */
  override send(frame: Uint8Array): void {
    // The NATS client clears the socket shortly before it marks the transport as closed.
    const socket = this.socket as typeof this.socket | undefined;
    if (!this.isClosed) socket?.write(frame);
  }
}
