/** The error fields in which drivers and ORMs put a SQLSTATE or their own code. */
const CODE_FIELDS = ['code', 'sqlState', 'sqlstate'];
/** The error fields in which ORMs put the driver's error. */
const CAUSE_FIELDS = ['cause', 'original', 'driverError'];
const CAUSE_DEPTH_MAX = 5;

const NETWORK_CODES = /^(ECONNRESET|ECONNREFUSED|ECONNABORTED|EPIPE|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|EAI_AGAIN)$/;

const TRANSIENT_CODES = [
  // The SQLSTATE classes for connection errors (08), rollbacks such as deadlocks (40), insufficient resources (53), and
  // cancellation or shutdown (57).
  /^(08|40|53|57)[0-9A-Z]{3}$/,
  // The SQLSTATE codes for a lock timeout, for session timeouts inside a transaction, and for a write to a standby
  // after a failover.
  /^(55P03|25P03|25P04|25006)$/,
  /^SQLITE_(BUSY|LOCKED|FULL)/,
  // The codes of MySQL and Prisma for deadlocks, timeouts and lost connections.
  /^(ER_LOCK_DEADLOCK|ER_LOCK_WAIT_TIMEOUT|PROTOCOL_CONNECTION_LOST|P1001|P1017|P2024|P2034)$/,
];

/** Messages of transient errors that have no usable code: connection errors of `pg`, and errors of `node:sqlite`. */
const TRANSIENT_MESSAGES = [
  /could not serialize access|deadlock detected|lock timeout/i,
  /database (table )?is locked|database or disk is full/i,
  /connection (is |was )?(terminated|lost|closed|error)|terminating connection|server closed the connection/i,
  /timeout exceeded when trying to connect|query read timeout/i,
];

/** Returns an error and its causes. */
export function causesOf(error: unknown, depth = 0): Record<string, unknown>[] {
  if (typeof error !== 'object' || error === null || depth > CAUSE_DEPTH_MAX) return [];
  const fields = error as Record<string, unknown>;
  return [fields, ...CAUSE_FIELDS.flatMap((name) => causesOf(fields[name], depth + 1))];
}

const matchesAny = (texts: readonly unknown[], patterns: readonly RegExp[]): boolean =>
  texts.some((text) => typeof text === 'string' && patterns.some((pattern) => pattern.test(text)));

function matches(error: unknown, codes: readonly RegExp[], messages: readonly RegExp[]): boolean {
  return causesOf(error).some((fields) => {
    const found = CODE_FIELDS.map((name) => fields[name]);
    // A message can quote the user's data, so match it only if the error has no SQLSTATE.
    const hasSqlState = matchesAny(found, [/^(\d\d|P0)[0-9A-Z]{3}$/]);
    return matchesAny(found, codes) || (!hasSqlState && matchesAny([fields['message']], messages));
  });
}

/** Like {@link isTransient}, but without the network errors that any service can cause. */
export const isTransientInDatabase = (error: unknown): boolean => matches(error, TRANSIENT_CODES, TRANSIENT_MESSAGES);

/** Returns whether a transaction may succeed on a retry, after one of its own statements failed with this error. */
export const isTransient = (error: unknown): boolean =>
  isTransientInDatabase(error) || matches(error, [NETWORK_CODES], []);

/** Returns whether a read-only transaction rejected a write. */
export const isWriteForbidden = (error: unknown): boolean => matches(error, [/^25006$/], []);

/**
 * Returns whether a constraint or trigger rejected the transaction. A deferred constraint raises this error at the
 * commit.
 */
export const isConstraintViolation = (error: unknown): boolean =>
  matches(error, [/^(23[0-9A-Z]{3}|P0001)$/, /^SQLITE_CONSTRAINT/], [/constraint failed|violates .*constraint/]);

/** Returns whether a value was too long for its column. */
export const isValueTooLong = (error: unknown): boolean =>
  matches(error, [/^(22001|54000|SQLITE_TOOBIG)$/], [/value too long|string or blob too big/]);
