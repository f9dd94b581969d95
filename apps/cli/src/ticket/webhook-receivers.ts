import { STATUS_CODES } from 'node:http';
import { CliError, EXIT, type DocumentedCode } from '@concordat/tooling';
import { type Failure, PROXY_UNAUTHORIZED } from './webhook-request';

/** The limits of one kind of receiver, and the meaning of its responses. */
export interface Receiver {
  /** True if one message can be about several tickets. */
  readonly combines: boolean;
  /** The shortest time between a response and the next request. */
  readonly intervalMs: number;
  /** The statuses after which a retry cannot succeed. */
  readonly finalStatuses: readonly number[];
}

const GONE = [404, 410];
/** A user's own receiver, or its firewall, may return these for one ticket and accept the next. */
const REFUSED = [301, 302, 303, 307, 308, 401, 403, 405];
const INVALID_MESSAGE = [400, 413, 422];
const TOO_MANY_REQUESTS = 429;

/** The receiver of each `--webhook-format`. */
export const RECEIVERS: Readonly<Record<'json' | 'slack' | 'ntfy', Receiver>> = {
  // Programs expect one ticket in each request, and discard duplicates by the request's id.
  json: { combines: false, intervalMs: 0, finalStatuses: GONE },
  slack: { combines: true, intervalMs: 1_000, finalStatuses: [...GONE, ...REFUSED] },
  // ntfy refills a burst of 60 requests at this rate. All senders at one IP address share the burst, so it is left unused.
  ntfy: { combines: true, intervalMs: 5_000, finalStatuses: [...GONE, ...REFUSED] },
};

const AFTER_ERROR = { firstMs: 500, longestMs: 60_000 };
/** ntfy does not say when its limit ends, and bans senders that keep trying. */
const AFTER_RATE_LIMIT = { firstMs: 5_000, longestMs: 600_000 };
const RETRY_AFTER_MS_MAX = 3_600_000;

/** Returns true if the receiver works, but rejects this message. */
export const isInvalidMessage = ({ status = 0 }: Failure): boolean => INVALID_MESSAGE.includes(status);

/** Returns the delay after the last of `failures` consecutive failed requests. */
export function backoffMs({ intervalMs }: Receiver, { status, requestedMs = 0 }: Failure, failures: number): number {
  const { firstMs, longestMs } = status === TOO_MANY_REQUESTS && requestedMs === 0 ? AFTER_RATE_LIMIT : AFTER_ERROR;
  const ownMs = Math.min(Math.max(firstMs, intervalMs) * 2 ** (failures - 1), longestMs);
  return Math.max(ownMs, Math.min(requestedMs, RETRY_AFTER_MS_MAX));
}

/** Throws a CliError if a retry cannot succeed. */
export function throwIfFinal({ finalStatuses }: Receiver, { status = 0 }: Failure): void {
  const fail = (code: DocumentedCode, server: string, advice: string): never => {
    const response = `${status} ${STATUS_CODES[status] ?? ''}`;
    throw new CliError(
      EXIT.no,
      code,
      `the ${server} responded with ${response}, so no more tickets are posted: ${advice}.`,
    );
  };
  if (status === PROXY_UNAUTHORIZED)
    fail('WEBHOOK_REFUSED', 'proxy', 'check the user and password in HTTPS_PROXY or HTTP_PROXY');
  if (!finalStatuses.includes(status)) return;
  if (GONE.includes(status))
    fail('WEBHOOK_GONE', 'webhook', 'check its address or create a new webhook, and restart this command');
  fail('WEBHOOK_REFUSED', 'webhook', 'check its address, token and permissions, and restart this command');
}
