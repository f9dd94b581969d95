import { type Server } from 'node:http';
import { Server as TcpServer, type Socket } from 'node:net';
import { setImmediate as afterReading, setTimeout as pause } from 'node:timers/promises';
import { type FastifyAdapter } from '@nestjs/platform-fastify';

const LOOK_EVERY_MS = 5;
/** The server stops listening after this long without a new connection, request or response. */
const QUIET_MS = 100;
/** The maximum wait for that pause, because some clients never stop sending. */
const QUIET_WITHIN_MS = 500;
/**
 * The longest pause of its clients for which a draining server keeps their connections open. Our TypeScript client
 * closes its idle connections sooner, so it cannot be sending on a connection that the server closes for this reason.
 */
const IDLE_MS = 5_000;

/**
 * Polls until a condition is true, and resolves with false on timeout. Before each check, the event loop first handles
 * pending network input. Otherwise an overloaded process could conclude that clients are idle when it has only not read
 * their requests yet.
 */
export async function settledWithin(condition: () => boolean, withinMs: number): Promise<boolean> {
  const deadlineMs = performance.now() + withinMs;
  for (;;) {
    await afterReading();
    if (condition()) return true;
    if (performance.now() >= deadlineMs) return false;
    await pause(LOOK_EVERY_MS);
  }
}

/** Drains the requests and connections of an HTTP server before the server stops. */
export class OpenRequests {
  private open = 0;
  private readonly sockets = new Set<Socket>();
  private lastActivityMs = Number.NEGATIVE_INFINITY;
  private isEnding = false;
  private readonly server: Server;

  /** The adapter must not be listening yet. */
  constructor(adapter: FastifyAdapter) {
    const fastify = adapter.getInstance();
    this.server = fastify.server;
    this.server.on('connection', (socket: Socket) => {
      this.lastActivityMs = performance.now();
      // A connection is announced again after each declined protocol upgrade.
      if (!this.sockets.has(socket)) this.sockets.add(socket.once('close', () => this.sockets.delete(socket)));
    });
    fastify.addHook('onRequest', (_request, reply, done) => {
      this.open++;
      this.lastActivityMs = performance.now();
      reply.raw.once('close', () => {
        this.open--;
        this.lastActivityMs = performance.now();
      });
      done();
    });
    // Fastify closes only HTTP connections. One that has not finished its TLS handshake would block the shutdown.
    fastify.addHook('preClose', (done) => {
      for (const socket of this.sockets) socket.destroy();
      done();
    });
    fastify.addHook('onSend', (_request, reply, payload, done) => {
      if (this.isEnding) reply.header('connection', 'close');
      done(null, payload);
    });
  }

  /**
   * Makes every later response close its connection, so that keep-alive clients do not send their next request to a
   * stopping server.
   */
  beginEnd(): void {
    this.isEnding = true;
  }

  /** Stops accepting connections. Resolves when all connections are closed or idle, or after `withinMs`. */
  async end(withinMs: number): Promise<void> {
    const deadlineMs = performance.now() + withinMs;
    const leftMs = (): number => deadlineMs - performance.now();
    const idleMs = (): number => performance.now() - this.lastActivityMs;
    this.beginEnd();
    // A client whose connection was just closed may reconnect once more. Keep accepting for a moment, so that the client
    // gets a response. A later connection is refused, which tells the client that it can safely retry elsewhere.
    await settledWithin(() => idleMs() >= QUIET_MS, Math.min(QUIET_WITHIN_MS, leftMs()));
    // Close only the TCP listener. The HTTP server's `close` would also cut idle connections whose next request is in
    // transit, and their clients could not tell whether the request was executed.
    TcpServer.prototype.close.call(this.server);
    this.lastActivityMs = performance.now();
    await settledWithin(() => this.sockets.size === 0 || (this.open === 0 && idleMs() >= IDLE_MS), leftMs());
  }
}
