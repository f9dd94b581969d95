/**
 * A connection error from a transport other than `fetch`. It guarantees that no connection was established, so the
 * request was not sent.
 */
export class NoConnectionError extends TypeError {}

/**
 * The fields of a Node.js system error. The code checks these fields because `instanceof` fails for errors from another
 * JavaScript context.
 */
interface Cause {
  readonly code?: unknown;
  readonly syscall?: unknown;
  readonly message?: unknown;
  /** One error for each address of the host name. */
  readonly errors?: unknown;
}

/** Error codes that occur only before a connection exists: from name resolution or connecting. */
const BEFORE_CONNECTION = /^(ECONNREFUSED|ENOTFOUND|EAI_\w+|UND_ERR_CONNECT_TIMEOUT)$/;
/** The error codes of TLS certificate validation, each with its likely cause. */
const CERTIFICATE_ERRORS: readonly (readonly [RegExp, string])[] = [
  [/^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/, "is not valid now: renew it, or correct this machine's clock"],
  [/^(ERR_TLS_CERT_ALTNAME_\w+|HOSTNAME_MISMATCH)$/, 'is for another host: check the address'],
  [
    /^(CERT_\w+|UNABLE_TO_\w+|\w*SELF_SIGNED_CERT\w*|INVALID_(CA|PURPOSE))$/,
    'is not from the trusted certificate authority: check `ca` for this address',
  ],
];

/** Returns what is wrong with the server's certificate, if that is the cause of a `fetch` error. */
export function certificateFault(thrown: unknown): string | undefined {
  const { code } = ((thrown as Error | undefined)?.cause ?? {}) as Cause;
  return CERTIFICATE_ERRORS.find(([pattern]) => pattern.test(String(code)))?.[1];
}

/**
 * Matches the messages of errors that can only occur before the request is sent. Other TLS errors, such as alerts, are
 * excluded because they can occur after the server has read the request.
 */
const IN_HANDSHAKE = /before secure TLS connection was established|^bad port$/;

function isBeforeConnection(cause: unknown): boolean {
  const { code, syscall, message, errors } = (cause ?? {}) as Cause;
  if (Array.isArray(errors) && errors.length > 0) return errors.every(isBeforeConnection);
  if (syscall === 'connect' || syscall === 'getaddrinfo') return true;
  return BEFORE_CONNECTION.test(String(code)) || IN_HANDSHAKE.test(String(message));
}

/** Returns whether this `fetch` error proves that the request did not reach the server. */
export const wasNotSent = (thrown: unknown): boolean =>
  thrown instanceof NoConnectionError ||
  certificateFault(thrown) !== undefined ||
  isBeforeConnection((thrown as Error | undefined)?.cause);

/** Returns the underlying reason of a `fetch` error, whose own message is only "fetch failed". */
export function describeFailure(thrown: unknown): string {
  const { code, message } = ((thrown as Error | undefined)?.cause ?? thrown ?? {}) as Cause;
  const fault = certificateFault(thrown);
  if (fault !== undefined) return `${String(code)}: the server's certificate ${fault}`;
  return typeof code === 'string' ? code : String(message);
}
