import { connect, createServer, type Server, type Socket } from 'node:net';

/** A direction of traffic through a link, from the member's point of view. */
export type Direction = 'in' | 'out';

/** How a link is cut: with a TCP reset, or by closing both connections normally. */
export type CutStyle = 'reset' | 'end';

/** The two sockets of one proxied connection. */
type Pair = readonly [member: Socket, broker: Socket];

const HOST = '127.0.0.1';

/**
 * A TCP proxy between one member and the broker. It can cut the connection, or block traffic in one or both directions.
 *
 * Blocked data is delayed and not lost, as with TCP on a real network. It stays in the buffers and is delivered when
 * the link is healed, even if its sender has been killed. `heal('reset')` drops the data instead.
 */
export class Link {
  /** The number of bytes forwarded in each direction. */
  readonly forwarded: Record<Direction, number> = { in: 0, out: 0 };
  /** The number of connections that were ended by a cut. */
  broken = 0;
  /** The number of connections that were refused because the link was cut. */
  refused = 0;
  /** The delay for data that the member sends. The data stays in order when the delay changes. */
  delayMs = 0;
  private readonly pairs = new Set<Pair>();
  private readonly swallowed = new Set<Direction>();
  private cutStyle: CutStyle | undefined;

  private constructor(
    private readonly server: Server,
    private readonly brokerPort: number,
  ) {
    server.on('connection', (member) => this.accept(member));
  }

  /** Starts a link that listens on a free port. */
  static open(brokerPort: number): Promise<Link> {
    const server = createServer();
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen(0, HOST, () => resolve(new Link(server, brokerPort)));
    });
  }

  /** The URL that the member uses as the broker's address. */
  get url(): string {
    const address = this.server.address();
    if (address === null || typeof address === 'string') throw new Error('the link is closed');
    return `nats://${HOST}:${String(address.port)}`;
  }

  /** The number of open connections. */
  get connections(): number {
    return this.pairs.size;
  }

  /** Ends all connections immediately. New connections are ended as soon as they are accepted. */
  cut(style: CutStyle): void {
    this.cutStyle = style;
    this.broken += this.pairs.size;
    this.endAll(style);
  }

  /** Silently blocks traffic in the given directions. Existing connections stay open, and new ones are accepted. */
  swallow(directions: readonly Direction[]): void {
    for (const direction of directions) this.swallowed.add(direction);
    for (const pair of this.pairs) this.applySwallowing(pair);
  }

  /** Restores the link. `resume` delivers the blocked data, and `reset` drops it by resetting all connections. */
  heal(how: 'resume' | 'reset' = 'resume'): void {
    this.cutStyle = undefined;
    this.swallowed.clear();
    if (how === 'reset') this.endAll('reset');
    for (const pair of this.pairs) this.applySwallowing(pair);
  }

  /** Resets all connections and stops listening. */
  async close(): Promise<void> {
    this.endAll('reset');
    await new Promise((closed) => this.server.close(closed));
  }

  private accept(member: Socket): void {
    // Ignore socket errors: a failed socket simply closes.
    member.on('error', () => undefined);
    if (this.cutStyle !== undefined) {
      this.refused += 1;
      end(member, this.cutStyle);
      return;
    }
    const broker = connect(this.brokerPort, HOST);
    broker.on('error', () => end(member, 'reset'));
    member.setNoDelay(true);
    broker.setNoDelay(true);
    const pair: Pair = [member, broker];
    this.pairs.add(pair);
    this.join('out', member, broker);
    this.join('in', broker, member);
    for (const socket of pair) socket.once('close', () => this.pairs.delete(pair));
    this.applySwallowing(pair);
  }

  /** Forwards data from one socket to the other, with backpressure. */
  private join(direction: Direction, from: Socket, to: Socket): void {
    const delayed: Buffer[] = [];
    from.on('data', (chunk: Buffer) => {
      this.forwarded[direction] += chunk.length;
      if (direction === 'out' && (this.delayMs > 0 || delayed.length > 0)) {
        delayed.push(chunk);
        setTimeout(() => to.write(delayed.shift() ?? ''), this.delayMs);
      } else if (!to.write(chunk)) from.pause();
    });
    to.on('drain', () => {
      if (!this.swallowed.has(direction)) from.resume();
    });
    from.once('close', () => to.destroySoon());
  }

  private applySwallowing([member, broker]: Pair): void {
    const sides = [
      ['out', member],
      ['in', broker],
    ] as const;
    for (const [direction, from] of sides) {
      if (this.swallowed.has(direction)) from.pause();
      else from.resume();
    }
  }

  private endAll(style: CutStyle): void {
    for (const pair of this.pairs) for (const socket of pair) end(socket, style);
    this.pairs.clear();
  }
}

function end(socket: Socket, style: CutStyle): void {
  if (style === 'reset') {
    // A reset fails with EINVAL while the socket shuts down. Node.js then never closes it, and cannot exit.
    if (socket.writableEnded) socket.destroy();
    else socket.resetAndDestroy();
    return;
  }
  // Keep reading, because closing a socket with unread data would send a TCP reset.
  socket.removeAllListeners('data').resume().end();
}
