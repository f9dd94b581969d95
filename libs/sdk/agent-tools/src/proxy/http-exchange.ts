import * as http from 'node:http';
import * as https from 'node:https';
import { createParser } from 'eventsource-parser';
import { connectionError } from './http-errors';
import { type HeaderValues } from './http-headers';
import { MESSAGE_BYTES_MAX, tooLong } from './lines';
import { type Attempt, UpstreamError } from './upstream';

// `fetch` is not used, because it ends a response that is silent for five minutes, and a tool may run longer.

/** The position from which an interrupted event stream continues, and the pause that the server has asked for. */
export interface StreamPosition {
  lastEventId?: string;
  retryMs: number;
}

export interface Exchange {
  readonly method: 'GET' | 'POST' | 'DELETE';
  readonly headers: HeaderValues;
  readonly signal: AbortSignal;
  readonly body?: string;
  readonly attempt?: Attempt | undefined;
}

const CONNECT_MS = 10_000;
/** Below the time after which common servers close an idle connection: 2 s in Gunicorn, and 5 s in Uvicorn. */
const IDLE_MS = 1000;

function createAgents({ Agent, globalAgent }: typeof http | typeof https): Record<'pooled' | 'fresh', http.Agent> {
  // These options include the HTTP proxy that Node.js has read from the environment.
  const { options } = globalAgent as https.Agent;
  return {
    pooled: new Agent({ ...options, timeout: IDLE_MS }),
    fresh: new Agent({ ...options, keepAlive: false }),
  };
}

const AGENTS = { plain: createAgents(http), secure: createAgents(https) };

export const isEventStream = ({ headers }: http.IncomingMessage): boolean =>
  /^text\/event-stream/i.test(headers['content-type'] ?? '');

/**
 * Sends one HTTP request. An `attempt` gets a new connection: on one that the server has already closed, the failure
 * would look like a crash during the run.
 */
export function exchange(url: URL, { body, attempt, signal, ...options }: Exchange): Promise<http.IncomingMessage> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const isSecure = url.protocol === 'https:';
    const { pooled, fresh } = isSecure ? AGENTS.secure : AGENTS.plain;
    const agent = attempt === undefined ? pooled : fresh;
    const request = (isSecure ? https : http).request(url, { ...options, agent, timeout: CONNECT_MS }, resolve);
    // With its own `signal` option, Node.js raises an uncaught error if the socket is just returning to the pool.
    const abort = (): void => void request.destroy();
    signal.addEventListener('abort', abort);
    request.once('close', () => signal.removeEventListener('abort', abort));
    let isSent = false;
    const giveUp = (reason: string): void =>
      void request.destroy(new UpstreamError(reason, false, { isTransient: true }));
    const send = (): void => {
      isSent = attempt?.isWanted?.() ?? true;
      if (isSent) request.end(body);
      else giveUp('the call was cancelled, or its ticket expired, before it was sent');
    };
    request.once('socket', (socket) => {
      if (!socket.connecting) {
        send();
        return;
      }
      const timer = setTimeout(giveUp, CONNECT_MS, `the MCP server accepted no connection in ${CONNECT_MS} ms`);
      socket.once('close', () => clearTimeout(timer));
      socket.once(isSecure ? 'secureConnect' : 'connect', () => {
        clearTimeout(timer);
        send();
      });
    });
    request.on('error', (error) => reject(connectionError(error, isSent)));
  });
}

/** Yields the body of a response, or the data of each of its server-sent events. Updates `position`. */
export async function* textsOf(response: http.IncomingMessage, position: StreamPosition): AsyncGenerator<string> {
  const isStream = isEventStream(response);
  const texts: string[] = [];
  let bytes = 0;
  const parser = createParser({
    maxBufferSize: MESSAGE_BYTES_MAX,
    onError({ type }) {
      if (type === 'max-buffer-size-exceeded') throw tooLong();
    },
    onRetry: (ms) => (position.retryMs = ms),
    onEvent({ id, event = 'message', data }) {
      if (id) position.lastEventId = id;
      if (event === 'message' && data !== '') texts.push(data);
    },
  });
  for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
    if (isStream) {
      parser.feed(chunk);
      yield* texts.splice(0);
    } else if ((bytes += Buffer.byteLength(chunk)) > MESSAGE_BYTES_MAX) throw tooLong();
    else texts.push(chunk);
  }
  if (texts.length > 0) yield texts.join('');
}
