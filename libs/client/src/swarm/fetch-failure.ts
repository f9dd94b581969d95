/** What `fetch` would throw, from a transport that knows that it never had a connection. */
export class NoConnectionError extends TypeError {}

/** The fields of the system's errors. They can come from another realm, so `instanceof` does not help. */
interface Cause {
  readonly code?: unknown;
  readonly syscall?: unknown;
  readonly message?: unknown;
  /** One for each address of a name. */
  readonly errors?: unknown;
}

/** Errors that arise only before a connection exists: of the resolver, of connecting, and of checking a certificate. */
const BEFORE_CONNECTION =
  /^(ECONNREFUSED|ENOTFOUND|EAI_\w+|UND_ERR_CONNECT_TIMEOUT|ERR_TLS_CERT_ALTNAME_\w+|CERT_\w+|UNABLE_TO_\w+|\w*SELF_SIGNED_CERT\w*|INVALID_(CA|PURPOSE)|HOSTNAME_MISMATCH)$/;
/** Not other TLS errors, such as alerts: a server can cause those after it has read the request. */
const IN_HANDSHAKE = /before secure TLS connection was established|^bad port$/;

function isBeforeConnection(cause: unknown): boolean {
  const { code, syscall, message, errors } = (cause ?? {}) as Cause;
  if (Array.isArray(errors) && errors.length > 0) return errors.every(isBeforeConnection);
  if (syscall === 'connect' || syscall === 'getaddrinfo') return true;
  return BEFORE_CONNECTION.test(String(code)) || IN_HANDSHAKE.test(String(message));
}

/** Whether a request whose `fetch` has thrown this cannot have reached the server. */
export const neverLeft = (thrown: unknown): boolean =>
  thrown instanceof NoConnectionError || isBeforeConnection((thrown as Error | undefined)?.cause);

/** `fetch` says "fetch failed", and keeps the reason in `cause`. */
export function describeFailure(thrown: unknown): string {
  const { code, message } = ((thrown as Error | undefined)?.cause ?? thrown ?? {}) as Cause;
  return typeof code === 'string' ? code : String(message);
}
