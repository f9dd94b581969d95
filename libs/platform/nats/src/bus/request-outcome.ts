import { ErrorCode, type Msg, NatsError, ServiceErrorCodeHeader, ServiceErrorHeader } from 'nats';
import { type BusReply } from './bus';
import { BusRequestError, type RequestFailure } from './bus-errors';

/** Converts a message of the NATS client to a BusReply. */
export function replyOf({ data: bytes, headers }: Msg): BusReply {
  if (headers === undefined) return { bytes };
  const header = (name: string): string | undefined => headers.get(name) || undefined;
  const status = header(ServiceErrorCodeHeader);
  if (status === undefined) return { bytes, header };
  const text = headers.get(ServiceErrorHeader);
  // A non-numeric status is still an error, and is treated as a server error.
  return { bytes, header, error: { status: Number.parseInt(status, 10) || 500, message: text } };
}

const FAILURES: Readonly<Record<string, RequestFailure>> = {
  [ErrorCode.Timeout]: 'timeout',
  [ErrorCode.NoResponders]: 'no_responders',
  [ErrorCode.PermissionsViolation]: 'permission_denied',
  [ErrorCode.ConnectionClosed]: 'unavailable',
  [ErrorCode.ConnectionDraining]: 'unavailable',
  [ErrorCode.Disconnect]: 'unavailable',
};

const MESSAGES: Readonly<Record<RequestFailure, string>> = {
  timeout: 'timed out',
  no_responders: 'no responders',
  permission_denied: 'the broker denies permission',
  unavailable: 'no connection',
  failed: 'failed',
};

/** Converts an error of the NATS client to a BusRequestError. */
export function requestFailure(thrown: unknown, subject: string, timeoutMs: number): BusRequestError {
  const code = (thrown instanceof NatsError ? FAILURES[thrown.code] : undefined) ?? 'failed';
  return new BusRequestError(code, `request on ${subject} (${timeoutMs} ms): ${MESSAGES[code]}`, { cause: thrown });
}
