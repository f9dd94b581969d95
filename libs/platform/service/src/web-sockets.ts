import { type IncomingMessage, type Server, STATUS_CODES } from 'node:http';
import { type Duplex } from 'node:stream';
import { errorReply } from '@concordat/api';

/** Handles a WebSocket upgrade request. A rejection is sent to the caller as an HTTP error. */
export type TakeWebSocket = (request: IncomingMessage, socket: Duplex, early: Buffer) => Promise<void>;

/**
 * Returns true if a server must treat a request as an upgrade. Other offers, such as that of HTTP/2 which some clients
 * always send, are handled as ordinary requests.
 */
export function shouldUpgrade(server: Server, { headers }: IncomingMessage): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket' && server.listenerCount('upgrade') > 0;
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

/** Passes the WebSocket upgrade requests of a server that uses `shouldUpgrade` to `take`. */
export function onWebSockets(server: Server, take: TakeWebSocket): void {
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, early: Buffer) => {
    socket.on('error', () => socket.destroy());
    take(request, socket, early).catch((thrown: unknown) => refuseWebSocket(socket, thrown));
  });
}
