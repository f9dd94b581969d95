import { type IncomingMessage, type Server, STATUS_CODES } from 'node:http';
import { type Duplex } from 'node:stream';
import { errorReply } from '@concordat/api';

/** Handles a WebSocket upgrade request. A rejection is sent to the caller as an HTTP error. */
export type TakeWebSocket = (request: IncomingMessage, socket: Duplex, early: Buffer) => Promise<void>;

/** The headers with which a client offers a protocol upgrade. */
const OFFER: ReadonlySet<string> = new Set(['connection', 'upgrade', 'http2-settings']);

/**
 * Passes a request back to the HTTP server without its upgrade headers, so that the server handles it as an ordinary
 * request.
 */
function handBack(
  server: Server,
  { method = '', url = '', httpVersion, rawHeaders }: IncomingMessage,
  socket: Duplex,
  early: Buffer,
): void {
  const lines = [`${method} ${url} HTTP/${httpVersion}`, 'connection: close'];
  for (let index = 0; index < rawHeaders.length; index += 2) {
    const [name = '', value = ''] = rawHeaders.slice(index, index + 2);
    if (!OFFER.has(name.toLowerCase())) lines.push(`${name}: ${value}`);
  }
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), early]));
  server.emit('connection', socket);
}

/** Rejects a WebSocket upgrade with an HTTP error, and closes the connection. */
function refuseWebSocket(socket: Duplex, thrown: unknown): void {
  const { status, body } = errorReply(thrown);
  const text = JSON.stringify(body);
  const lines = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Refused'}`,
    'content-type: application/json; charset=utf-8',
    `content-length: ${Buffer.byteLength(text)}`,
    'connection: close',
  ];
  // Destroy the socket, because a client that never closes its side would otherwise prevent the server from stopping.
  socket.end(`${lines.join('\r\n')}\r\n\r\n${text}`, () => socket.destroy());
}

/**
 * Passes a server's WebSocket upgrade requests to `take`. Other upgrade requests, such as the HTTP/2 offer that some
 * clients always send, are handled as ordinary requests.
 */
export function onWebSockets(server: Server, take: TakeWebSocket): void {
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, early: Buffer) => {
    if (request.headers.upgrade?.toLowerCase() !== 'websocket') {
      handBack(server, request, socket, early);
      return;
    }
    socket.on('error', () => socket.destroy());
    take(request, socket, early).catch((thrown: unknown) => refuseWebSocket(socket, thrown));
  });
}
