import { Agent as HttpAgent, request as requestHttp } from 'node:http';
import { Agent as HttpsAgent, request as requestHttps } from 'node:https';
import { onAbort } from './waiting';

/** The part of `fetch` that members are asked with. */
export type FetchAnswer = (
  url: string,
  init: {
    readonly method?: string;
    readonly headers: Readonly<Record<string, string>>;
    readonly body?: string;
    readonly signal: AbortSignal;
  },
) => Promise<Response>;

/** The same for who reads nothing but status and text. */
export type FetchText = (...asked: Parameters<FetchAnswer>) => Promise<Pick<Response, 'ok' | 'status' | 'text'>>;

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
  ...[url, { body, signal, ...init }]: Parameters<FetchText>
): ReturnType<FetchText> =>
  new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const request = (url.startsWith('https:') ? requestHttps : requestHttp)(url, { ...init, agent });
    const fail = (cause: unknown): void =>
      reject(signal.aborted ? (signal.reason as Error) : new TypeError('fetch failed', { cause }));
    request.on(
      'close',
      onAbort(signal, () => request.destroy()),
    );
    // Unless somebody listens for status 101, it ends the request with neither an answer nor an error.
    request.on('upgrade', (_, socket) => {
      socket.destroy();
      fail(new Error('the server switched to another protocol'));
    });
    request.on('error', fail).on('response', (answer) => {
      const chunks: Buffer[] = [];
      const status = answer.statusCode ?? 0;
      const text = (): Promise<string> => Promise.resolve(Buffer.concat(chunks).toString('utf8'));
      answer.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', fail);
      answer.on('end', () => resolve({ ok: status >= 200 && status < 300, status, text }));
    });
    request.end(body);
  });

/** `fetch`, past any proxy for what listens on this machine: a proxy means another one by 127.0.0.1. */
export const localFetch: FetchAnswer = async (url, init) => {
  if (!fetchesByProxy() || !LOCAL.test(new URL(url).hostname)) return fetch(url, init);
  const answer = await askDirectly(url.startsWith('https:') ? new HttpsAgent() : new HttpAgent(), url, init);
  return new Response(await answer.text(), { status: answer.status });
};

/** `localFetch` for a fraction of its processor time, where nothing that `fetch` was told of proxies or TLS matters. */
export function quickFetch(): FetchText {
  const byProxy = fetchesByProxy();
  return async (url, init) => {
    if (byProxy || !url.startsWith('http:') || hasOwnDispatcher()) return localFetch(url, init);
    keptAlive ??= new HttpAgent({ keepAlive: true, timeout: IDLE_MS });
    const answer = await askDirectly(keptAlive, url, init);
    // Who redirects has done nothing else, and `fetch` follows.
    return answer.status >= 300 && answer.status < 400 ? fetch(url, init) : answer;
  };
}
