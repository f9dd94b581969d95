import * as http from 'node:http';
import * as https from 'node:https';
import { isIP } from 'node:net';
import { unescape } from 'node:querystring';
import { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { retryAfterMs, systemCode } from '@concordat/tooling';

// `fetch` is not used, because its proxy can be set only for the whole process, which would also affect calls to members.

/** A webhook or a proxy. Any part of it may be secret, including the host, so messages never quote it. */
export interface Endpoint {
  readonly url: URL;
  readonly authorization?: string;
}

export interface Route extends Endpoint {
  readonly proxy?: Endpoint | undefined;
}

export interface WebhookMessage {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface Failure {
  /** Never includes error or response text, which may quote the secret URL. */
  readonly reason: string;
  /** The receiver's status, or PROXY_UNAUTHORIZED. Other statuses of a tunnel say nothing about the receiver. */
  readonly status?: number;
  /** The delay that the receiver requested with `Retry-After`, or 0. */
  readonly requestedMs?: number;
}

export const PROXY_UNAUTHORIZED = 407;

export const hostOf = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, '');
export const portOf = ({ port, protocol }: URL): number => Number(port || (protocol === 'https:' ? 443 : 80));

/** TLS does not allow an IP address as the server name. */
const serverNameOf = (url: URL): string => (isIP(hostOf(url)) === 0 ? url.hostname : '');
const isSuccess = (status: number): boolean => status >= 200 && status < 300;

/** Parses a URL, and moves any credentials into a header's value. Returns undefined unless it is HTTP or HTTPS. */
export function parseEndpoint(text: string): Endpoint | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:') return undefined;
  const user = unescape(`${url.username}:${url.password}`);
  url.username = url.password = '';
  return { url, ...(user !== ':' && { authorization: `Basic ${Buffer.from(user).toString('base64')}` }) };
}

/** Resolves with the head of the response. The connection stays open until `signal` aborts. */
function send(
  url: URL,
  options: http.RequestOptions,
  signal: AbortSignal,
  body?: string,
): Promise<http.IncomingMessage> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const request = (url.protocol === 'https:' ? https : http).request(url, {
      // The global agent may have its own proxy.
      ...(options.createConnection === undefined && { agent: false }),
      // Node.js would otherwise compare a proxy's certificate with the Host header, which names the receiver.
      servername: serverNameOf(url),
      ...options,
    });
    signal.addEventListener('abort', () => {
      reject(new Error('aborted'));
      request.socket?.destroy();
      request.destroy();
    });
    request.on('socket', (socket) => socket.on('error', reject));
    request.on('error', reject).on('response', resolve).on('connect', resolve).end(body);
  });
}

function failureOf({ statusCode: status = 0, headers }: http.IncomingMessage): Failure | undefined {
  if (isSuccess(status)) return undefined;
  const requestedMs = retryAfterMs({ get: (name) => headers[name]?.toString() ?? null });
  return { reason: `status ${status}`, status, requestedMs };
}

async function exchange(route: Route, message: WebhookMessage, signal: AbortSignal): Promise<Failure | undefined> {
  const { url, authorization, proxy } = route;
  // Some firewalls reject a request without Accept and User-Agent.
  const common = { host: url.host, accept: '*/*', 'user-agent': 'node' };
  const headers = { ...common, ...message.headers, ...(authorization && { authorization }) };
  const postTo = async (server: URL, options?: http.RequestOptions): Promise<Failure | undefined> =>
    failureOf(await send(server, { method: 'POST', headers, ...options }, signal, message.body));
  if (proxy === undefined) return postTo(url);

  const credentials = proxy.authorization === undefined ? {} : { 'proxy-authorization': proxy.authorization };
  // Many proxies allow tunnels only to port 443.
  if (url.protocol === 'http:')
    return postTo(proxy.url, { path: url.origin + url.pathname + url.search, headers: { ...headers, ...credentials } });

  const target = `${url.hostname}:${portOf(url)}`;
  const tunnel = { method: 'CONNECT', path: target, headers: { host: target, ...credentials } };
  const { statusCode: status = 0, socket } = await send(proxy.url, tunnel, signal);
  if (!isSuccess(status))
    return { reason: `status ${status} from the proxy`, ...(status === PROXY_UNAUTHORIZED && { status }) };
  // Node.js refuses to start a request on a socket with unread bytes, such as the answer to a TLS handshake. It does not
  // look into a plain stream.
  // The declarations of `Duplex.from` omit this documented form.
  const stream = Duplex.from({ readable: socket, writable: socket } as unknown as Duplex);
  return postTo(url, {
    createConnection: () => connect({ socket: stream, host: hostOf(url), servername: serverNameOf(url) }),
  });
}

/**
 * Sends one POST request. Resolves with undefined on success, and otherwise with the failure. Follows no redirect, so
 * that tickets go only to the address that the user specified.
 */
export async function post(
  route: Route,
  message: WebhookMessage,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Failure | undefined> {
  const over = new AbortController();
  const end = (): void => over.abort();
  const timer = setTimeout(end, timeoutMs);
  signal.addEventListener('abort', end);
  try {
    signal.throwIfAborted();
    return await exchange(route, message, over.signal);
  } catch (thrown) {
    return { reason: `${systemCode(thrown) ?? 'no answer'}${route.proxy === undefined ? '' : ', using the proxy'}` };
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
    end();
  }
}
