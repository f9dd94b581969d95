import { Agent as HttpAgent, request as requestHttp, type RequestOptions } from 'node:http';
import type * as Https from 'node:https';
import { urlToHttpOptions } from 'node:url';
import { RecentCache } from '@concordat/crypto';
import { getOrInsert, merged } from '@concordat/protocol';
import { AnswerTooLargeError, ANSWER_BYTES_MAX, type TextResponse } from './answer-body';
import { NoConnectionError } from './fetch-failure';
import { onAbort } from '../waiting';

/** The subset of `fetch` that the client uses to send requests to members. */
export type FetchAnswer = (
  url: string,
  init: {
    readonly method?: string;
    readonly headers: Readonly<Record<string, string>>;
    readonly body?: string;
    readonly signal: AbortSignal;
    readonly redirect?: 'manual';
    /** The timeout for connecting, in milliseconds. The global `fetch` ignores it, and uses its own limit. */
    readonly connectMs?: number | undefined;
  },
) => Promise<Response>;

/** A variant of `fetch` for callers that need only the response's status and text. */
export type FetchText = (...asked: Parameters<FetchAnswer>) => Promise<TextResponse>;

const LOCAL = /^(localhost|.+\.localhost|127\.\d+\.\d+\.\d+|\[::1\])$/;
const OPTION = '--use-env-proxy';

/** Returns whether Node.js is configured to send all `fetch` requests through the proxy in `HTTP_PROXY`. */
const fetchesByProxy = (): boolean =>
  process.env['NODE_USE_ENV_PROXY'] === '1' ||
  process.execArgv.includes(OPTION) ||
  (process.env['NODE_OPTIONS'] ?? '').includes(OPTION);

/** Returns whether the program has installed a custom dispatcher for `fetch`, such as undici's ProxyAgent. */
function hasOwnDispatcher(): boolean {
  const dispatcher = Reflect.get(globalThis, Symbol.for('undici.globalDispatcher.1')) as object | undefined;
  return dispatcher !== undefined && dispatcher.constructor.name !== 'Agent';
}

/**
 * The time after which the client closes an idle connection. It is shorter than the servers' idle timeout, because a
 * request could be lost if the server closed the connection just as the request was sent.
 */
const IDLE_MS = 4_000;
let keptAlive: HttpAgent | undefined;

/** Loads `node:https` on first use, because it delays the start of a program that does not need TLS. */
const https = (): typeof Https => process.getBuiltinModule('node:https');

/** Most requests go to a few URLs, and parsing one is a noticeable part of a request's cost. */
const targets = new RecentCache<RequestOptions>(64);

function targetOf(url: string): RequestOptions {
  const known = targets.get(url);
  if (known !== undefined) return known;
  const { protocol, hostname, port, path, auth } = urlToHttpOptions(new URL(url));
  const target = { protocol, hostname, port, path, auth };
  targets.set(url, target);
  return target;
}

/** Sends a request with `node:http` or `node:https` and the given agent, which bypasses any proxy. */
const askDirectly = (
  agent: HttpAgent,
  ...[url, { body, signal, connectMs, method, headers }]: Parameters<FetchText>
): ReturnType<FetchText> =>
  new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const isTls = url.startsWith('https:');
    const request = (isTls ? https().request : requestHttp)(merged(targetOf(url), { method, headers, agent }));
    let isConnected = false;
    let timer: NodeJS.Timeout | undefined;
    const fail = (cause: unknown): void => {
      if (!isConnected) reject(new NoConnectionError('fetch failed', { cause }));
      else reject(signal.aborted ? (signal.reason as Error) : new TypeError('fetch failed', { cause }));
      request.destroy();
    };
    const forget = onAbort(signal, () => fail(new Error('no connection in time')));
    request.on('socket', (socket) => {
      isConnected = request.reusedSocket || !socket.connecting;
      if (isConnected) return;
      if (connectMs !== undefined) timer = setTimeout(() => fail(new Error('no connection in time')), connectMs);
      socket.prependOnceListener(isTls ? 'secureConnect' : 'connect', () => {
        isConnected = true;
        clearTimeout(timer);
      });
    });
    request.on('close', () => {
      forget();
      clearTimeout(timer);
    });
    // Without an upgrade listener, status 101 would end the request with neither a response nor an error.
    request.on('upgrade', (_, socket) => {
      socket.destroy();
      fail(new Error('the server switched to another protocol'));
    });
    request.on('error', fail).on('response', (answer) => {
      const chunks: Buffer[] = [];
      const status = answer.statusCode ?? 0;
      const text = (): Promise<string> => Promise.resolve(Buffer.concat(chunks).toString('utf8'));
      let bytes = 0;
      answer.on('error', fail).on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > ANSWER_BYTES_MAX) fail(new AnswerTooLargeError());
        else chunks.push(chunk);
      });
      if (Number(answer.headers['content-length']) > ANSWER_BYTES_MAX) fail(new AnswerTooLargeError());
      const get = (name: string): string | null => answer.headers[name.toLowerCase()]?.toString() ?? null;
      answer.on('end', () => resolve({ ok: status >= 200 && status < 300, status, text, headers: { get } }));
    });
    request.end(body);
  });

/**
 * Like `fetch`, but bypasses any proxy for servers on this machine, because a proxy would resolve 127.0.0.1 to itself.
 */
export const localFetch: FetchAnswer = async (url, init) => {
  if (!fetchesByProxy() || !LOCAL.test(new URL(url).hostname)) return fetch(url, init);
  const answer = await askDirectly(url.startsWith('https:') ? new (https().Agent)() : new HttpAgent(), url, init);
  return new Response((await answer.text()) || null, { status: answer.status });
};

const agentsByCa = new Map<string, HttpAgent>();

/** Returns the agent that trusts only these certificate authorities. The global `fetch` has no option for them. */
function agentTrusting(ca: string): HttpAgent {
  return getOrInsert(agentsByCa, ca, () => new (https().Agent)({ ca, keepAlive: true, timeout: IDLE_MS }));
}

/**
 * Returns a `localFetch` equivalent that uses much less CPU. It falls back to `localFetch` if a proxy, TLS or a custom
 * dispatcher is involved. With `ca`, it connects to HTTPS servers directly, and trusts only those authorities.
 */
export function quickFetch(ca?: string): FetchText {
  const byProxy = fetchesByProxy();
  return async (url, init) => {
    if (ca !== undefined && url.startsWith('https:')) return askDirectly(agentTrusting(ca), url, init);
    if (byProxy || !url.startsWith('http:') || hasOwnDispatcher()) return localFetch(url, init);
    keptAlive ??= new HttpAgent({ keepAlive: true, timeout: IDLE_MS });
    return askDirectly(keptAlive, url, init);
  };
}
