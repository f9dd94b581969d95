import { Agent as HttpAgent, request as requestHttp } from 'node:http';
import { Agent as HttpsAgent, request as requestHttps } from 'node:https';
import { AnswerTooLargeError, ANSWER_BYTES_MAX } from './answer-body';
import { NoConnectionError } from './fetch-failure';
import { onAbort } from './waiting';

/** The part of `fetch` that members are asked with. */
export type FetchAnswer = (
  url: string,
  init: {
    readonly method?: string;
    readonly headers: Readonly<Record<string, string>>;
    readonly body?: string;
    readonly signal: AbortSignal;
    readonly redirect?: 'manual';
    /** The longest wait for a connection. `fetch` has a limit of its own instead. */
    readonly connectMs?: number | undefined;
  },
) => Promise<Response>;

/** The same for a caller that reads only status and text. An answer without `body` has been read already. */
export type FetchText = (
  ...asked: Parameters<FetchAnswer>
) => Promise<Pick<Response, 'ok' | 'status' | 'text'> & Partial<Pick<Response, 'body' | 'headers'>>>;

const LOCAL = /^(localhost|.+\.localhost|127\.\d+\.\d+\.\d+|\[::1\])$/;
const OPTION = '--use-env-proxy';

/** Newer versions of Node.js hand whatever is fetched to the proxy of `HTTP_PROXY`, when they are told so. */
const fetchesByProxy = (): boolean =>
  process.env['NODE_USE_ENV_PROXY'] === '1' ||
  process.execArgv.includes(OPTION) ||
  (process.env['NODE_OPTIONS'] ?? '').includes(OPTION);

/** A program has told `fetch` how to connect, as with undici's ProxyAgent. */
function hasOwnDispatcher(): boolean {
  const dispatcher = Reflect.get(globalThis, Symbol.for('undici.globalDispatcher.1')) as object | undefined;
  return dispatcher !== undefined && dispatcher.constructor.name !== 'Agent';
}

/** An idle connection is closed before a server would close it, which loses a request that is on its way. */
const IDLE_MS = 4_000;
let keptAlive: HttpAgent | undefined;

/** An agent of our own knows of no proxy. */
const askDirectly = (
  agent: HttpAgent,
  ...[url, { body, signal, connectMs, method, headers }]: Parameters<FetchText>
): ReturnType<FetchText> =>
  new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const isTls = url.startsWith('https:');
    const request = (isTls ? requestHttps : requestHttp)(url, { method, headers, agent });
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
    // Unless somebody listens for status 101, it ends the request with neither an answer nor an error.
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
      answer.on('end', () => resolve({ ok: status >= 200 && status < 300, status, text }));
    });
    request.end(body);
  });

/** `fetch`, past any proxy for what listens on this machine: a proxy means another one by 127.0.0.1. */
export const localFetch: FetchAnswer = async (url, init) => {
  if (!fetchesByProxy() || !LOCAL.test(new URL(url).hostname)) return fetch(url, init);
  const answer = await askDirectly(url.startsWith('https:') ? new HttpsAgent() : new HttpAgent(), url, init);
  return new Response((await answer.text()) || null, { status: answer.status });
};

/** `localFetch` for a fraction of its processor time, where nothing that `fetch` was told of proxies or TLS matters. */
export function quickFetch(): FetchText {
  const byProxy = fetchesByProxy();
  return async (url, init) => {
    if (byProxy || !url.startsWith('http:') || hasOwnDispatcher()) return localFetch(url, init);
    keptAlive ??= new HttpAgent({ keepAlive: true, timeout: IDLE_MS });
    return askDirectly(keptAlive, url, init);
  };
}
