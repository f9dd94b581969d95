import { type IncomingMessage, request as httpRequest, type RequestOptions } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { systemCode } from '@concordat/tooling';
import { createParser } from 'eventsource-parser';
import { MESSAGE_BYTES_MAX, tooLong } from './lines';
import { UpstreamError } from './upstream';

// `fetch` is not used, because it ends a response that is silent for five minutes, and a tool may run longer.

/** The position from which an interrupted event stream continues, and the pause that the server has asked for. */
export interface StreamPosition {
  lastEventId?: string;
  retryMs: number;
}

/** The statuses with which a server refuses a request without processing it. */
const REFUSALS = [301, 307, 308, 400, 401, 403, 404, 405, 406, 413, 415, 429];

export const isSuccess = ({ statusCode = 0 }: IncomingMessage): boolean => statusCode >= 200 && statusCode < 300;

export const isEventStream = ({ headers }: IncomingMessage): boolean =>
  /^text\/event-stream/i.test(headers['content-type'] ?? '');

export function statusError({ statusCode = 0 }: IncomingMessage): UpstreamError {
  const advice = statusCode < 500 ? ': check --url and --header' : '';
  const message = `the MCP server responded with HTTP status ${statusCode}${advice}`;
  return new UpstreamError(message, !REFUSALS.includes(statusCode));
}

/** Converts an error. Only its code is kept, because its message may contain the URL or a header. */
export function connectionError(thrown: unknown, mayHaveRun = true): UpstreamError {
  if (thrown instanceof UpstreamError) return thrown;
  const reason = systemCode(thrown) ?? (thrown instanceof RangeError ? thrown.message : 'invalid response');
  return new UpstreamError(`the connection to the MCP server failed (${reason})`, mayHaveRun);
}

/** Sends one HTTP request. Follows no redirect, which could pass the credentials to another server. */
export function exchange(url: URL, options: RequestOptions, body?: string): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const isSecure = url.protocol === 'https:';
    let isConnected = false;
    const request = (isSecure ? httpsRequest : httpRequest)(url, options, resolve);
    request.once('socket', (socket) => {
      if (socket.connecting) socket.once(isSecure ? 'secureConnect' : 'connect', () => (isConnected = true));
      else isConnected = true;
    });
    request.on('error', (error) => reject(connectionError(error, isConnected))).end(body);
  });
}

/** Yields the body of a response, or the data of each of its server-sent events. Updates `position`. */
export async function* textsOf(response: IncomingMessage, position: StreamPosition): AsyncGenerator<string> {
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
