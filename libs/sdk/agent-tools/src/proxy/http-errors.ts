import { type IncomingMessage } from 'node:http';
import { retryAfterMs, systemCode } from '@concordat/tooling';
import { UpstreamError } from './upstream';

/** The statuses with which a server refuses a request without processing it. A gateway may send 503 during a run. */
const REFUSALS = [301, 307, 308, 400, 401, 403, 404, 405, 406, 410, 413, 415, 429];
const TRANSIENT_STATUSES = [429, 502, 503, 504];
const TRANSIENT_CODES = /^E(CONN(REFUSED|RESET|ABORTED)|PIPE|TIMEDOUT|(HOST|NET)(UNREACH|DOWN)|AI_AGAIN|NOTFOUND)$/;
const RETRY_AFTER_MS_MAX = 3_600_000;

interface StatusDetails {
  readonly advice?: string | undefined;
  readonly isTransient?: boolean;
  readonly texts?: readonly string[];
}

export const isRefusal = ({ statusCode = 0 }: IncomingMessage): boolean => REFUSALS.includes(statusCode);

function usualAdvice(status: number, delayMs: number): string | undefined {
  if (delayMs > 0) return `it asks for a pause of ${Math.ceil(delayMs / 1000)} s`;
  if (status === 429) return 'its rate limit is reached';
  return status < 500 ? 'check --url and the credentials' : undefined;
}

/** A response whose status is not a success. */
export class StatusError extends UpstreamError {
  readonly status: number;
  /** True if the refusal concerns the caller's credentials or rate, and not the content of the request. */
  readonly deniesAccess: boolean;
  /** The body. It may quote the credentials, so it is not part of the message. */
  readonly texts: readonly string[];

  constructor(response: IncomingMessage, details: StatusDetails) {
    const { statusCode: status = 0, headers } = response;
    const delayMs = Math.min(retryAfterMs({ get: (name) => headers[name]?.toString() ?? null }), RETRY_AFTER_MS_MAX);
    const { advice = usualAdvice(status, delayMs), isTransient = false, texts = [] } = details;
    super(`the MCP server responded with HTTP status ${status}${advice ? `: ${advice}` : ''}`, !isRefusal(response), {
      isTransient: isTransient || delayMs > 0 || TRANSIENT_STATUSES.includes(status),
      retryAfterMs: delayMs,
    });
    this.status = status;
    this.deniesAccess = [401, 403, 429].includes(status);
    this.texts = texts;
  }
}

/** Converts an error. Only its code is kept, because its message may contain the URL or a header. */
export function connectionError(thrown: unknown, mayHaveRun = true): UpstreamError {
  if (thrown instanceof UpstreamError) return thrown;
  const reason = systemCode(thrown) ?? (thrown instanceof RangeError ? thrown.message : 'invalid response');
  const isTransient = TRANSIENT_CODES.test(reason);
  return new UpstreamError(`the connection to the MCP server failed (${reason})`, mayHaveRun, { isTransient });
}
