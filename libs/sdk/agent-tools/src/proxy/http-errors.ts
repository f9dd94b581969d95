import { type IncomingMessage } from 'node:http';
import { retryAfterMs, systemCode } from '@concordat/tooling';
import { type Fields, fieldsOf, type Message, messagesIn } from './json-rpc';
import { UpstreamError } from './upstream';

/**
 * The statuses that reject a request for its address, credentials, method, size or media type, before its content is
 * used (RFC 9110). A server or a gateway may send any other status, such as 400, 429 or 503, after the tool has acted.
 */
const REFUSALS = [301, 307, 308, 401, 405, 413, 415];
const TRANSIENT_STATUSES = [429, 502, 503, 504];
const TRANSIENT_CODES = /^E(CONN(REFUSED|RESET|ABORTED)|PIPE|TIMEDOUT|(HOST|NET)(UNREACH|DOWN)|AI_AGAIN|NOTFOUND)$/;
const RETRY_AFTER_MS_MAX = 3_600_000;

interface StatusDetails {
  readonly advice?: string | undefined;
  readonly isTransient?: boolean;
  readonly texts?: readonly string[];
  /** The statuses and JSON-RPC error codes that the user has declared as refusals. */
  readonly refusalCodes?: readonly number[];
}

/** With the challenge `insufficient_scope`, MCP tells a client to repeat its request with another token. */
export const isRefusal = ({ statusCode = 0, headers }: IncomingMessage): boolean =>
  REFUSALS.includes(statusCode) ||
  (statusCode === 403 && /\binsufficient_scope\b/.test(headers['www-authenticate'] ?? ''));

export const errorIn = ({ fields }: Message): Fields => fieldsOf(fields['error']);

function usualAdvice(status: number, delayMs: number): string | undefined {
  if (delayMs > 0) return `it asks for a pause of ${Math.ceil(delayMs / 1000)} s`;
  if (status === 429) return 'its rate limit is reached';
  return status < 500 ? 'check --url and the credentials' : undefined;
}

/** A response that the proxy does not accept, usually because its status is not a success. */
export class StatusError extends UpstreamError {
  readonly status: number;
  /** True if the refusal concerns the caller's credentials or rate, and not the content of the request. */
  readonly deniesAccess: boolean;
  /** The body. It may quote the credentials, so it is not part of the message. */
  readonly texts: readonly string[];
  readonly messages: readonly Message[];

  constructor(response: IncomingMessage, details: StatusDetails) {
    const { statusCode: status = 0, headers } = response;
    const delayMs = Math.min(retryAfterMs({ get: (name) => headers[name]?.toString() ?? null }), RETRY_AFTER_MS_MAX);
    const { advice = usualAdvice(status, delayMs), isTransient = false, texts = [], refusalCodes = [] } = details;
    const messages = texts.flatMap((text) => messagesIn(text) ?? []);
    const codes = [status, ...messages.map((message) => Number(errorIn(message)['code'])).filter((code) => code < 0)];
    const isRefused = isRefusal(response) || codes.some((code) => refusalCodes.includes(code));
    super(`the MCP server responded with HTTP status ${status}${advice ? `: ${advice}` : ''}`, !isRefused, {
      isTransient: isTransient || delayMs > 0 || TRANSIENT_STATUSES.includes(status),
      retryAfterMs: delayMs,
    });
    this.status = status;
    this.deniesAccess = [401, 403, 429].includes(status);
    this.texts = texts;
    this.messages = messages;
  }
}

/** A response with a success status, whose JSON-RPC error may mean that the server has lost the session. */
export class SessionError extends StatusError {
  constructor(response: IncomingMessage, text: string, refusalCodes: readonly number[]) {
    super(response, { texts: [text], refusalCodes, advice: 'its body is an error without a result' });
  }
}

/** Converts an error. Only its code is kept, because its message may contain the URL or a header. */
export function connectionError(thrown: unknown, mayHaveRun = true): UpstreamError {
  if (thrown instanceof UpstreamError) return thrown;
  const reason = systemCode(thrown) ?? (thrown instanceof RangeError ? thrown.message : 'invalid response');
  const isTransient = TRANSIENT_CODES.test(reason);
  return new UpstreamError(`the connection to the MCP server failed (${reason})`, mayHaveRun, { isTransient });
}
