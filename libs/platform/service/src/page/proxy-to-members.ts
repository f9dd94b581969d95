import {
  type IncomingHttpHeaders,
  type IncomingMessage,
  request as requestHttp,
  type Server,
  STATUS_CODES,
} from 'node:http';
import { request as requestHttps } from 'node:https';
import { isIPv4 } from 'node:net';
import { type Duplex } from 'node:stream';
import { ApiError } from '@concordat/api';
import { watchAccess } from '../access/access-watch';
import { type Caller } from '../access/caller-check';
import { onWebSockets } from '../web-sockets';
import { withExtraAuthorities } from './extra-authorities';

/**
 * The maximum number of WebSockets that a guard proxies concurrently, so that proxying does not crowd out its main
 * work.
 */
const PROXIED_MAX = 256;
const ANSWER_TIMEOUT_MS = 2_000;

/** Serializes the status line and headers of an HTTP response. */
function headOf({ statusCode = 502, rawHeaders }: IncomingMessage): string {
  const lines = [`HTTP/1.1 ${statusCode} ${STATUS_CODES[statusCode] ?? ''}`];
  for (let index = 0; index < rawHeaders.length; index += 2)
    lines.push(`${rawHeaders[index] ?? ''}: ${rawHeaders[index + 1] ?? ''}`);
  return `${lines.join('\r\n')}\r\n\r\n`;
}

/** Returns the headers that a member needs to accept the WebSocket. All other headers are dropped. */
const forwardedHeaders = (headers: IncomingHttpHeaders): IncomingHttpHeaders =>
  Object.fromEntries(
    Object.entries(headers).filter(
      ([name]) =>
        name.startsWith('sec-websocket-') ||
        ['host', 'origin', 'authorization', 'connection', 'upgrade'].includes(name),
    ),
  );

/** The only paths that are proxied to a member. */
const WATCHED = /^\/ws\/[A-Za-z0-9_-]{1,63}(\?[\x21-\x7e]*)?$/;

/** By default, Node.js would verify the certificate for the forwarded `Host`. An IP address has no server name. */
function serverNameOf(url: string): string {
  const { hostname } = new URL(url);
  return hostname.startsWith('[') || isIPv4(hostname) ? '' : hostname;
}

/** Proxies a watcher's WebSocket request to one member. Returns false if the member does not respond. */
function proxyToMember(url: string, request: IncomingMessage, watcher: Duplex, early: Buffer): Promise<boolean> {
  return new Promise((resolve) => {
    const isTls = url.startsWith('https:');
    const ask = isTls ? requestHttps : requestHttp;
    const { url: path = '', headers } = request;
    // The member receives the watcher's credentials, origin and host, so it applies the same checks as for a direct
    // connection.
    const asked = ask(`${url}${path}`, {
      headers: forwardedHeaders(headers),
      timeout: ANSWER_TIMEOUT_MS,
      agent: false,
      ...(isTls && { secureContext: withExtraAuthorities(), servername: serverNameOf(url) }),
    });
    asked.on('timeout', () => asked.destroy());
    asked.on('error', () => resolve(false));
    asked.on('response', (refusal) => {
      // These statuses come from a reverse proxy whose member is down.
      if (refusal.statusCode === 502 || refusal.statusCode === 504) {
        asked.destroy();
        resolve(false);
        return;
      }
      watcher.write(headOf(refusal));
      refusal.pipe(watcher);
      resolve(true);
    });
    asked.on('upgrade', (answer, member, first) => {
      watcher.write(headOf(answer));
      watcher.write(first);
      member.write(early);
      member.on('error', () => undefined);
      member.on('close', () => watcher.destroy());
      watcher.on('close', () => member.destroy());
      if (watcher.destroyed) member.destroy();
      member.pipe(watcher).pipe(member);
      resolve(true);
    });
    asked.end();
  });
}

/** Authenticates a watcher. Rejects with an ApiError if it may not connect. */
export type AdmitWatcher = (request: IncomingMessage) => Promise<Caller>;

/**
 * Proxies WebSocket requests to the first member that responds, because a guard has no consensus events of its own to
 * serve. `admit` must check each caller: the member sees the connection as coming from the guard's machine, which the
 * member may trust.
 */
export function proxyToMembers(server: Server, members: readonly string[], admit: AdmitWatcher): void {
  let proxied = 0;
  const proxyToAny = async (request: IncomingMessage, watcher: Duplex, early: Buffer): Promise<void> => {
    for (const url of members) if (watcher.destroyed || (await proxyToMember(url, request, watcher, early))) return;
    throw new ApiError(503, 'UNAVAILABLE', 'no member responds');
  };
  onWebSockets(server, async (request, watcher, early) => {
    if (!WATCHED.test(request.url ?? ''))
      throw new ApiError(404, 'NOT_FOUND', 'WebSockets are served at /ws/{node_id}');
    const caller = await admit(request);
    if (watcher.destroyed) return;
    if (proxied >= PROXIED_MAX)
      throw new ApiError(503, 'TOO_MANY_CLIENTS', 'this guard has reached its limit of proxied WebSockets');
    proxied++;
    watcher.once('close', () => proxied--);
    const unwatch = watchAccess(caller, () => watcher.destroy());
    watcher.once('close', unwatch);
    await proxyToAny(request, watcher, early);
  });
}
