"""Classifies the errors of database drivers, without importing one."""

from __future__ import annotations

import re
from collections.abc import Iterator

CAUSE_DEPTH_MAX = 5
# The SQLSTATEs of transient errors. The classes are connection errors (08), rollbacks such as deadlocks (40),
# insufficient resources (53), and cancellation or shutdown (57). The single codes are a lock timeout, two session
# timeouts inside a transaction, and a write to a standby after a failover.
TRANSIENT_STATES = "(08|40|53|57)...|55P03|25P03|25P04|25006"
# Messages of transient errors that have no SQLSTATE: from sqlite3, MySQL drivers, connections and pools.
TRANSIENT_MESSAGES = (
    "could not serialize access|deadlock (detected|found)|lock (wait )?timeout"
    "|database (table )?is locked|database or disk is full"
    "|connection (is |was |already )?(terminated|lost|closed|error)|terminating connection|lost connection"
    "|server closed the connection|server has gone away|connection pool exhausted"
)


def causes_of(error: BaseException | None) -> Iterator[BaseException]:
    """Yields the error and its causes."""
    for _ in range(CAUSE_DEPTH_MAX):
        if error is None:
            return
        yield error
        error = error.__cause__


def sqlstate(error: BaseException) -> str | None:
    state = getattr(error, "sqlstate", None) or getattr(error, "pgcode", None)
    return state if isinstance(state, str) else None


def _matches(error: BaseException | None, states: str, messages: str) -> bool:
    # A message can quote the user's data, so match it only if the error has no SQLSTATE.
    return any(
        re.fullmatch(states, state) if (state := sqlstate(each)) else re.search(messages, str(each), re.IGNORECASE)
        for each in causes_of(error)
    )


def _is_connection_error(error: BaseException) -> bool:
    """psycopg and psycopg2 raise an OperationalError without a SQLSTATE if they cannot reach the server."""
    return sqlstate(error) is None and any(
        each.__name__ == "OperationalError" and "psycopg" in each.__module__ for each in type(error).__mro__
    )


def is_transient_in_database(error: BaseException | None) -> bool:
    """Like `is_transient`, but without the network errors that any service can cause."""
    return _matches(error, TRANSIENT_STATES, TRANSIENT_MESSAGES) or any(map(_is_connection_error, causes_of(error)))


def is_transient(error: BaseException | None) -> bool:
    """Returns whether a transaction may succeed on a retry, after one of its own statements failed with this error."""
    is_network_error = any(isinstance(each, (ConnectionError, TimeoutError)) for each in causes_of(error))
    return is_network_error or is_transient_in_database(error)


def is_write_forbidden(error: BaseException) -> bool:
    """Returns whether a read-only transaction rejected a write."""
    return any(sqlstate(each) == "25006" for each in causes_of(error))


def is_constraint_violation(error: BaseException) -> bool:
    """Returns whether a constraint or trigger rejected the transaction. A deferred constraint fails at the commit."""
    return _matches(error, "23...|P0001", "constraint failed|violates .*constraint")


def is_value_too_long(error: BaseException) -> bool:
    """Returns whether a value was too long for its column."""
    return _matches(error, "22001|54000", "value too long|string or blob too big")
