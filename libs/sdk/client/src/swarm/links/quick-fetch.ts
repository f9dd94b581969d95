import { Agent as HttpAgent, request as requestHttp, type RequestOptions } from 'node:http';
import type * as Https from 'node:https';
import { urlToHttpOptions } from 'node:url';
import { RecentCache } from '@concordat/crypto';
import { AnswerTooLargeError, ANSWER_BYTES_MAX, type TextResponse } from './answer-body';
import { NoConnectionError } from './fetch-failure';
import { onAbort } from '../waiting';

/** The subset of `fetch` that the client uses to send requests to members. */
export type FetchText = (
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
) => Promise<TextResponse>;

const LOCAL = /^(localhost|.+\.localhost|127\.\d+\.\d+\.\d+|::1)$/;

/**
 * The time after which the client closes an idle connection. It is shorter than the servers' idle timeout, because a
 * request could be lost if the server closed the connection just as the request was sent.
 */
const IDLE_MS = 4_000;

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

const directAgents = new Map<string, HttpAgent>();

/**
 * Returns an agent that bypasses any proxy, or undefined for the global agent of Node.js, which uses the program's proxy.
 * A proxy would resolve 127.0.0.1 to itself, and the global agent has other certificate authorities than `ca`.
 */
function agentFor({ protocol, hostname }: RequestOptions, ca: string | undefined): HttpAgent | undefined {
  const isTls = protocol === 'https:';
  if (!(isTls && ca !== undefined) && !LOCAL.test(hostname ?? '')) return undefined;
  return directAgents.getOrInsertComputed(isTls ? (ca ?? 'https:') : 'http:', () => {
    const options = { keepAlive: true, timeout: IDLE_MS };
    return isTls ? new (https().Agent)({ ...options, ca }) : new HttpAgent(options);
  });
}

const send = (
  ca: string | undefined,
  ...[url, { body, signal, connectMs, method, headers }]: Parameters<FetchText>
): ReturnType<FetchText> =>
  new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const target = targetOf(url);
    const isTls = target.protocol === 'https:';
    const agent = agentFor(target, ca);
    const request = (isTls ? https().request : requestHttp)({ ...target, method, headers, agent });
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
 * Returns a function that sends requests with `node:http` and `node:https`, which need a third of the CPU time of
 * `fetch`. With `ca`, it trusts only those certificate authorities.
 */
export const quickFetch =
  (ca?: string): FetchText =>
  (url, init) =>
    send(ca, url, init);
