import { type IncomingMessage, type Server } from 'node:http';
import { type Duplex } from 'node:stream';
import { ApiError } from '@concordat/api';
import { InvariantError, isId } from '@concordat/protocol';
import { hasAccessChanged, onWebSockets, watchAccess } from '@concordat/service';
import { type WebSocket, WebSocketServer } from 'ws';
import { type NodeApi } from '../api/node-api';
import { pastDecisions, type PastDecisions } from '../api/past-decisions';
import { checkCursor } from '../api/reached';
import { type RelayApi } from '../api/relay-api';
import { DEFAULT_EVENTS } from '../events/frames';
import { createJob } from '../load/member-load';
import { PartySlots } from '../load/party-slots';
import { type LogPort, type OrderingPort } from '../member/member-port';
import { checkedSubscription, Conversation, type ConversationPorts, type Rights } from './conversation';
import { FrameCounts } from './frame-counts';
import { Pace } from './pace';
import { ScheduledChannel } from './scheduled-channel';
import { type Channel, Subscriber } from './subscriber';

/** The options of LiveServer. */
export interface LiveServerOptions {
  readonly member: OrderingPort & LogPort;
  readonly api: NodeApi;
  readonly relay: RelayApi;
  readonly calls: ConversationPorts['calls'];
  /**
   * Authenticates a connection request and returns the client's rights. Throws an ApiError if the client may not
   * connect.
   */
  readonly admit: (request: IncomingMessage) => Promise<Rights>;
  readonly frameBytesMax: number;
  /** The rate limit of one client. 0 means that only the built-in frame limit applies. */
  readonly requestsPerSecond: number;
  /** Called on an InvariantError. The process must then stop. */
  readonly onFatal: (error: InvariantError) => void;
  readonly logger: { error(fields: Readonly<Record<string, unknown>>, message: string): void };
}

const CONNECTIONS_MAX = 2_048;
/** The maximum number of connections per client, identified by its name or, without one, by its address. */
const CLIENT_CONNECTIONS_MAX = 512;
const PING_EVERY_MS = 15_000;
/** How long to wait for a client to complete the closing handshake before its connection is terminated. */
const CLOSE_TIMEOUT_MS = 5_000;
/**
 * How long to wait for a client to complete the closing handshake when the member stops. It is short because the member
 * must stop within two seconds.
 */
const STOP_TIMEOUT_MS = 500;
const PROTOCOL = 'concordat.v1';
const GOING_AWAY = 1_001;
const POLICY_VIOLATION = 1_008;

/** Serves WebSockets at `/ws/{node_id}` (Spec §13.3), on the port of the HTTP API. */
export class LiveServer {
  private readonly sockets: WebSocketServer;
  private readonly pings: NodeJS.Timeout;
  /** Clients that have not answered the last ping. */
  private readonly unanswered = new Set<WebSocket>();
  private readonly past: PastDecisions;
  /** The number of connections of each client. */
  private readonly held = new Map<string, number>();
  private readonly slots = new PartySlots(CONNECTIONS_MAX, 'WebSockets');
  private readonly frames: FrameCounts;

  constructor(private readonly options: LiveServerOptions) {
    this.sockets = new WebSocketServer({
      noServer: true,
      maxPayload: options.frameBytesMax,
      perMessageDeflate: false,
      handleProtocols: (offered) => (offered.has(PROTOCOL) ? PROTOCOL : false),
    });
    this.frames = new FrameCounts(options.requestsPerSecond);
    this.past = pastDecisions(options.member, CONNECTIONS_MAX);
    this.pings = setInterval(() => this.ping(), PING_EVERY_MS).unref();
  }

  /** Starts handling the server's WebSocket upgrade requests. */
  listen(server: Server): void {
    onWebSockets(server, async (request, socket, early) => {
      const query = queryOf(request);
      const rights = await this.options.admit(request);
      if (socket.destroyed) return;
      const wanted = this.validateRequest(rights, query);
      const free = this.slots.take(rights);
      if (free !== undefined) socket.once('close', free);
      this.sockets.handleUpgrade(request, socket, early, (client) => this.serve(client, socket, rights, wanted));
    });
  }

  /** Closes all connections with a code that tells clients to connect to another member. */
  stop(): void {
    clearInterval(this.pings);
    for (const client of this.sockets.clients) end(client, GOING_AWAY, 'this member is stopping', STOP_TIMEOUT_MS);
    this.sockets.close();
  }

  private validateRequest(rights: Rights, searchParams: URLSearchParams): Parameters<Subscriber['subscribe']> {
    if (this.sockets.clients.size >= CONNECTIONS_MAX)
      throw new ApiError(
        503,
        'TOO_MANY_CLIENTS',
        'this member has reached its limit of WebSocket clients: try another member',
      );
    if ((this.held.get(rights.client) ?? 0) >= CLIENT_CONNECTIONS_MAX)
      throw new ApiError(429, 'RATE_LIMITED', `one client may have at most ${CLIENT_CONNECTIONS_MAX} connections`);
    const [events, after] = [searchParams.get('events'), searchParams.get('after')];
    const defaults = rights.role === 'restricted' ? [] : DEFAULT_EVENTS;
    const asked = {
      events: events === null ? defaults : events.split(',').filter((event) => event !== ''),
      ...(after === null ? {} : { after: /^\d{1,16}$/.test(after) ? Number(after) : after }),
    };
    const wanted = checkedSubscription(rights, asked);
    return [wanted.events, wanted.after];
  }

  private serve(client: WebSocket, socket: Duplex, rights: Rights, wanted: Parameters<Subscriber['subscribe']>): void {
    const { member, api, relay, calls, logger, onFatal } = this.options;
    const job = createJob('subscribe', 'normal', rights);
    const isAuthorized = (): boolean => {
      if (!hasAccessChanged(rights)) return true;
      if (client.readyState === client.OPEN)
        end(client, POLICY_VIOLATION, "the client's access has ended or changed", STOP_TIMEOUT_MS);
      return false;
    };
    client.once('close', watchAccess(rights, isAuthorized));
    const channel = new ScheduledChannel(channelOf(client, isAuthorized), socket, () => member.load.thread.resume(job));
    const subscriber = new Subscriber(channel, this.past, member.live, (cursor) => checkCursor(member, cursor));
    const conversation = new Conversation({
      ...{ api, relay, calls, member, subscriber, rights, now: () => member.now(), view: () => member.state().view },
      onError: (error) => {
        logger.error({ err: error }, "handling a client's frame failed");
        if (error instanceof InvariantError) onFatal(error);
      },
    });
    const pace = new Pace(client, this.frames, rights.admitted && rights.client);
    client.on('message', (bytes: Buffer) =>
      pace.take(() => (isAuthorized() ? conversation.onFrame(bytes) : undefined)),
    );
    // On an error such as an oversized frame, ws itself closes the connection with the matching code.
    client.on('error', () => undefined);
    client.on('pong', () => this.unanswered.delete(client));
    this.hold(rights.client, 1);
    client.on('close', () => {
      // Frames from this connection may still be queued. Keep counting the connection toward the client's connection
      // limit until the last queued frame has started.
      pace.take(() => this.hold(rights.client, -1));
      this.unanswered.delete(client);
      subscriber.end();
      conversation.end();
    });
    subscriber.subscribe(...wanted);
  }

  private hold(client: string, more: 1 | -1): void {
    const held = (this.held.get(client) ?? 0) + more;
    if (held === 0) this.held.delete(client);
    else this.held.set(client, held);
  }

  private ping(): void {
    for (const client of this.unanswered) client.terminate();
    this.unanswered.clear();
    for (const client of this.sockets.clients) {
      // Do not ping a client whose socket is paused for backpressure. The server does not read from that socket, so it
      // would miss the pong and disconnect the client.
      if (client.isPaused) continue;
      this.unanswered.add(client);
      client.ping();
    }
  }
}

const PARAMETERS = ['events', 'after'];

/** Returns the query of a connection request. Throws an ApiError for an invalid path or an unknown parameter. */
function queryOf(request: IncomingMessage): URLSearchParams {
  const { pathname, searchParams } = new URL(request.url ?? '/', 'http://member');
  const name = /^\/ws\/([^/]+)$/.exec(pathname)?.[1];
  if (name === undefined) throw new ApiError(404, 'NOT_FOUND', 'WebSockets are served at /ws/{node_id}');
  if (!isId(name)) throw new ApiError(400, 'INVALID_FIELD', 'node_id must match [A-Za-z0-9_-]{1,63}');
  const unknown = [...searchParams.keys()].find(
    (each, at, all) => !PARAMETERS.includes(each) || all.indexOf(each) < at,
  );
  if (unknown !== undefined)
    throw new ApiError(
      400,
      'INVALID_FIELD',
      `${unknown.slice(0, 80)} is unknown or repeated: pass events and after, each at most once`,
    );
  return searchParams;
}

const channelOf = (client: WebSocket, isAuthorized: () => boolean): Channel => ({
  send: (frame) =>
    new Promise((left) => {
      if (isAuthorized()) client.send(frame, { binary: false }, () => left());
      else left();
    }),
  get bufferedBytes() {
    return client.bufferedAmount;
  },
  close: (code, reason) => end(client, code, reason, CLOSE_TIMEOUT_MS),
});

function end(client: WebSocket, code: number, reason: string, timeoutMs: number): void {
  client.close(code, reason);
  setTimeout(() => client.terminate(), timeoutMs).unref();
}
