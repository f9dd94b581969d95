import { type ConnectOptions, StateError, type SwarmClient } from '@concordat/client';
import { unlessAborted } from '@concordat/client/internal';
import { CliError, EXIT, messageOf } from '@concordat/tooling';

/** Provides a swarm client to tasks, which may run concurrently. */
export interface SwarmSource {
  /**
   * Runs `work` with a client. Rejects with the error of `work`, with a CliError if no connection is possible, or with
   * the reason of `signal` if it aborts while connecting.
   */
  use<T>(work: (swarm: SwarmClient) => Promise<T>, signal?: AbortSignal): Promise<T>;
}

/** The functions with which a LastingConnection finds its swarm and connects to it. */
export interface ConnectionParts {
  /** Finds the swarm's current addresses and genesis. */
  readonly locate: () => Promise<ConnectOptions>;
  /**
   * Returns a value that changes when a local swarm starts or stops. It is called before every use, so it must be
   * cheap.
   */
  readonly version: () => string;
  readonly connect: (options: ConnectOptions) => Promise<SwarmClient>;
}

interface Connection {
  readonly client: SwarmClient;
  /** The genesis and addresses of this connection, serialized for comparison. */
  readonly identity: string;
  users: number;
}

const identityOf = ({ genesis, servers, members = [] }: ConnectOptions): string =>
  JSON.stringify([genesis, [servers].flat().sort(), members.map(({ url }) => url).sort()]);

/** Returns true if an error is a response from the members, which shows that the connection works. */
const isAnswer = (thrown: unknown): boolean => thrown instanceof StateError && thrown.code !== 'UNKNOWN_OUTCOME';

/**
 * A connection for long-running servers, which survives restarts of the swarm. It connects on first use. After a
 * failure or restart it locates the swarm again, because a local swarm may come back on other ports. The client is
 * replaced only if the genesis or the addresses have changed.
 */
export class LastingConnection implements SwarmSource {
  private connection: Connection | undefined;
  private refreshing: Promise<Connection> | undefined;
  /** The value of `parts.version()` when the swarm was last found. Undefined after a failure. */
  private foundAt: string | undefined;
  private isClosed = false;

  constructor(private readonly parts: ConnectionParts) {}

  async use<T>(work: (swarm: SwarmClient) => Promise<T>, signal?: AbortSignal): Promise<T> {
    const connection = await unlessAborted(this.current(), signal);
    connection.users++;
    try {
      return await work(connection.client);
    } catch (thrown) {
      if (!isAnswer(thrown)) this.foundAt = undefined;
      throw thrown;
    } finally {
      if (--connection.users === 0 && connection !== this.connection) await connection.client.close();
    }
  }

  /** Closes the client after all running tasks have finished. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.replace(undefined);
  }

  private async current(): Promise<Connection> {
    if (this.connection !== undefined && this.foundAt === this.parts.version()) return this.connection;
    this.refreshing ??= this.refresh().finally(() => (this.refreshing = undefined));
    return this.refreshing;
  }

  private async refresh(): Promise<Connection> {
    try {
      const version = this.parts.version();
      const options = await this.parts.locate();
      const identity = identityOf(options);
      let { connection } = this;
      if (connection?.identity !== identity) {
        connection = { client: await this.parts.connect(options), identity, users: 0 };
        await this.replace(connection);
      }
      if (this.isClosed) {
        await this.replace(undefined);
        throw new Error('the server is stopping');
      }
      this.foundAt = version;
      return connection;
    } catch (thrown) {
      const message = `no connection to the swarm: ${messageOf(thrown)}`;
      throw new CliError(EXIT.unreachable, 'UNREACHABLE', message, { cause: thrown });
    }
  }

  private async replace(next: Connection | undefined): Promise<void> {
    const previous = this.connection;
    this.connection = next;
    if (previous?.users === 0) await previous.client.close();
  }
}
