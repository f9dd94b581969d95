import type { HttpCall } from '@concordat/api/routes';
import { writeJson } from '@concordat/protocol';
import { RefusedRequest } from '../../ask-members';
import { parseAnswer, readBody } from './answer-body';
import { NotSentError, UnreachableError } from '../errors';
import { describeFailure, wasNotSent } from './fetch-failure';
import type { ClientEndpoint, LinkOptions } from './link';
import type { FetchText } from './quick-fetch';
import { onAbort, timerMs } from '../waiting';

/** One request to one server. `timeoutMs` covers connecting, TLS, headers and body. */
export interface Exchange extends Omit<LinkOptions, 'headers'> {
  readonly call: HttpCall;
  readonly headers?: LinkOptions['headers'] | undefined;
  readonly token?: string | undefined;
  readonly connectMs?: number | undefined;
}

/**
 * Sends an HTTP request and reads the response. It follows no redirect, which would send the request to a server that
 * the user did not configure. Rejects with the signal's reason, a NotSentError, or an UnreachableError.
 */
export async function exchange(
  fetchText: FetchText,
  server: string,
  { call: { path, body }, token, signal, timeoutMs, connectMs, headers: own }: Exchange,
): Promise<{ readonly status: number; readonly text: string }> {
  signal?.throwIfAborted();
  const headers: Record<string, string> = Object.assign({}, own);
  if (token !== undefined) headers['authorization'] = `Bearer ${token}`;
  if (body !== undefined) headers['content-type'] = 'application/json';
  const posted = body === undefined ? { headers } : { method: 'POST', headers, body: writeJson(body) };
  // Avoid `AbortSignal.timeout`: its timer cannot be cancelled, and thousands of calls end every second.
  const ended = new AbortController();
  const timer = setTimeout(() => ended.abort(), timerMs(timeoutMs));
  const forget = onAbort(signal, () => ended.abort());
  let hasResponse = false;
  try {
    const init = { ...posted, signal: ended.signal, redirect: 'manual' as const, connectMs };
    const response = await fetchText(`${server}${path}`, init);
    hasResponse = true;
    const { status } = response;
    // Browsers report a redirect as status 0.
    if (status !== 0 && (status < 300 || status >= 400)) return { status, text: await readBody(response) };
    await response.body?.cancel();
    throw new Error('the server sent a redirect, which this client does not follow: use the final address');
  } catch (cause) {
    signal?.throwIfAborted();
    if (!hasResponse && wasNotSent(cause)) throw new NotSentError(`${server}: ${describeFailure(cause)}`, { cause });
    if (!ended.signal.aborted) throw new UnreachableError(`${server}: ${describeFailure(cause)}`, { cause });
    const timeout = new DOMException('the request timed out', 'TimeoutError');
    throw new UnreachableError(`${server} did not respond within ${String(timeoutMs)} ms`, { cause: timeout });
  } finally {
    clearTimeout(timer);
    forget();
  }
}

/** Returns true for an HTTP status that reports success. */
export const isSuccess = (status: number): boolean => status >= 200 && status < 300;

/** The fields of an error response. A field is missing if the server, such as a proxy, did not send a valid one. */
export interface ErrorFields {
  readonly code?: string;
  readonly message?: string;
  readonly details?: unknown;
}

/** Reads the body of an error response. */
export function errorIn(text: string): ErrorFields {
  try {
    const { error } = parseAnswer(text) as { readonly error?: Readonly<Record<string, unknown>> | null };
    const { code, message, details } = error ?? {};
    return { ...(typeof code === 'string' && { code }), ...(typeof message === 'string' && { message }), details };
  } catch {
    return {};
  }
}

/**
 * Parses an HTTP response. Throws a RefusedRequest for an error status, and an UnreachableError if the body is not a
 * JSON object.
 */
export function answerIn(endpoint: ClientEndpoint, { status, text }: Awaited<ReturnType<typeof exchange>>): object {
  if (isSuccess(status)) return parseAnswer(text);
  const { code = '', message = `HTTP ${String(status)}`, details } = errorIn(text);
  throw new RefusedRequest(status, code, `${endpoint}: ${message}`, message, details);
}
