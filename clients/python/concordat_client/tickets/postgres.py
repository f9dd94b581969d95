"""A ticket store in PostgreSQL. It keeps no state in a session, so it works behind PgBouncer."""

from __future__ import annotations

import contextlib
import importlib
import inspect
import json
import uuid
from collections.abc import Iterator
from typing import Any

from .heartbeats import SILENCE_MS, HeartbeatStore
from .postgres_settings import RESTORE, SAVE
from .stores import ID_KEY, TransactionStore, check_same_store
from .waiting import Calls

BUSY_SECONDS = 30.0
# The libpq transaction states ACTIVE, INTRANS and INERROR.
IN_TRANSACTION = (1, 2, 3)
# Turns on synchronous commit, because the client must not report a commit that the server could still lose.
DURABLE = """SELECT set_config('synchronous_commit', 'on', true)
    WHERE current_setting('synchronous_commit') IN ('off', 'local')"""
# Starts a transaction without an effect. The timeout releases the row locks of a process whose machine disappears.
SHORT = f"""SET TRANSACTION ISOLATION LEVEL READ COMMITTED; {DURABLE};
    SET LOCAL idle_in_transaction_session_timeout = {3 * SILENCE_MS}"""
# The statement that takes an advisory lock for the setup. The lock is needed because concurrent CREATE TABLE statements
# can fail even with IF NOT EXISTS. The TypeScript client takes the same lock.
SETUP_LOCK = "SELECT pg_advisory_xact_lock(hashtext('concordat_tickets'))"
# Finds the table on the `search_path`, and ignores temporary tables.
FIND = """SELECT quote_ident(nspname) || '.concordat_tickets'
    FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
    WHERE relname = 'concordat_tickets' AND relpersistence <> 't' AND nspname = ANY (current_schemas(false))
    ORDER BY array_position(current_schemas(false), nspname) LIMIT 1"""
CLOCK = """SELECT json_build_array(round(extract(epoch FROM clock_timestamp()) * 1000),
    round(extract(epoch FROM pg_postmaster_start_time()) * 1000))::text"""

# Serializes the transactions of all stores that share a connection, because a connection supports only one transaction
# at a time.
_connections = Calls()


def _execute(connection: Any, query: str, *values: str) -> Any:
    """Runs a query, and returns the first column of the first row, or None. Ignores the user's factories."""
    options = {}
    if hasattr(connection, "prepare_threshold"):
        psycopg = importlib.import_module("psycopg")
        plain_cursor = psycopg.Cursor(connection, row_factory=psycopg.rows.tuple_row)
        # psycopg 3 prepares a repeated statement in the session, which PgBouncer then gives to another client.
        options["prepare"] = False
    else:
        plain_cursor = connection.cursor(cursor_factory=importlib.import_module("psycopg2.extensions").cursor)
    with plain_cursor as cursor:
        cursor.execute(query, values or None, **options)
        row = cursor.fetchone() if cursor.description else None
    # psycopg returns bytes from a database with the encoding SQL_ASCII.
    return None if row is None else row[0].decode() if isinstance(row[0], bytes) else row[0]


@contextlib.contextmanager
def _keeping_settings(connection: Any) -> Iterator[None]:
    """Restores the settings after an effect. If the effect raises, the rollback does so."""
    saved = _execute(connection, SAVE)
    _execute(connection, "SAVEPOINT concordat_effect")
    yield
    _execute(connection, RESTORE.format(saved=saved))
    # Only the end of a savepoint undoes READ ONLY. Otherwise leave the savepoint: the effect may have ended it already.
    if _execute(connection, "SHOW transaction_read_only") == "on":
        _execute(connection, "RELEASE SAVEPOINT concordat_effect")


@contextlib.contextmanager
def _borrowed(source: Any) -> Iterator[Any]:
    if not hasattr(source, "getconn"):
        with _connections.turn(id(source), BUSY_SECONDS):
            yield source
        return
    connection = source.getconn()
    try:
        yield connection
    finally:
        # Return the connection even after an error: the pools of psycopg and psycopg2 discard broken connections.
        source.putconn(connection)


@contextlib.contextmanager
def _in_transaction(source: Any) -> Iterator[Any]:
    with _borrowed(source) as connection:
        if connection.info.transaction_status in IN_TRANSACTION:
            raise ValueError(
                "the store's connection is in a transaction: commit it, or give the store a separate connection"
            )
        # In autocommit mode, send BEGIN and COMMIT as SQL, because psycopg2's commit() does nothing in that mode.
        # Otherwise the driver begins the transaction automatically.
        is_explicit = connection.autocommit
        try:
            if is_explicit:
                _execute(connection, "BEGIN")
            yield connection
            _execute(connection, "COMMIT") if is_explicit else connection.commit()
        except BaseException:
            # On a broken connection the rollback also fails, and the original error is more informative.
            with contextlib.suppress(Exception):
                _execute(connection, "ROLLBACK") if is_explicit else connection.rollback()
            raise


def _set_up(source: Any) -> tuple[str, str]:
    """Creates the table and the store's id if necessary. Returns the table's name with its schema, and the id."""
    with _in_transaction(source) as connection:
        _execute(connection, SHORT)
        _execute(connection, SETUP_LOCK)
        # Check first, so that a role without permission to create tables can use an existing table.
        if _execute(connection, FIND) is None:
            columns = "key text PRIMARY KEY, value text NOT NULL"
            _execute(connection, f"CREATE TABLE IF NOT EXISTS concordat_tickets ({columns})")
        name = _execute(connection, FIND)
        if name is None:
            raise ValueError("the table concordat_tickets would be temporary: remove pg_temp from the search_path")
        table = _Table(source, name, str(uuid.uuid4()), SHORT)
        known = table.get(connection, ID_KEY)
        if known is None:
            table.put(connection, ID_KEY, table.id)
        return name, known or table.id


class _Table:
    def __init__(self, source: Any, name: str, store_id: str, first_statement: str) -> None:
        self.id = store_id
        self._source = source
        self._name = name.replace("%", "%%")
        self._first_statement = first_statement

    @contextlib.contextmanager
    def transaction(self) -> Iterator[Any]:
        with _in_transaction(self._source) as connection:
            _execute(connection, self._first_statement)
            check_same_store("the table concordat_tickets", self.id, self.get(connection, ID_KEY))
            yield connection

    def get(self, connection: Any, key: str) -> str | None:
        value: str | None = _execute(connection, f"SELECT value FROM {self._name} WHERE key = %s", key)
        return value

    def put(self, connection: Any, key: str, value: str) -> None:
        insert = f"INSERT INTO {self._name} (key, value) VALUES (%s, %s)"
        _execute(connection, f"{insert} ON CONFLICT (key) DO UPDATE SET value = excluded.value", key, value)

    def keys(self, connection: Any, prefix: str, after: str, before: str, limit: int) -> list[str]:
        found = f"SELECT key FROM {self._name} WHERE key > %s AND key < %s AND key LIKE %s ORDER BY key LIMIT {limit}"
        query = f"SELECT array_to_json(ARRAY({found}))::text"
        return list(json.loads(_execute(connection, query, after, before, f"{prefix}%")))

    def delete(self, connection: Any, keys: list[str]) -> None:
        _execute(connection, f"DELETE FROM {self._name} WHERE key = ANY (string_to_array(%s, ' '))", " ".join(keys))

    def clock(self, connection: Any) -> tuple[int, int]:
        now_ms, started_ms = json.loads(_execute(connection, CLOCK))
        return now_ms, started_ms


class PostgresStore(TransactionStore):
    """The result of `postgres_store`. `without_transaction` is the same table as a store that does not roll back."""

    def __init__(self, source: Any) -> None:
        name, store_id = _set_up(source)
        super().__init__(_Table(source, name, store_id, DURABLE), marks_begun=True, keeping_settings=_keeping_settings)
        self.without_transaction = HeartbeatStore(_Table(source, name, store_id, SHORT))


def postgres_store(source: Any) -> PostgresStore:
    """Returns a ticket store in the PostgreSQL table `concordat_tickets`, which it creates if necessary.

    `source` is a pool of psycopg 3 or psycopg2, or a dedicated connection, on which calls run one at a time. The
    effect must write through the connection `context.transaction`, and must not commit or roll back. Its writes then
    commit atomically with the ticket's outcome.

    For an effect outside the database, use the store's `without_transaction`, which runs the effect at most once.

    TypeScript and Python executors may share the table. Never use a copy of the database alongside the original.

    Example:
        store = postgres_store(psycopg_pool.ConnectionPool("dbname=bank"))
    """
    method = getattr(source, "getconn", None) or (hasattr(source, "info") and getattr(source, "commit", None))
    if not method or inspect.iscoroutinefunction(method):
        raise TypeError("postgres_store requires a synchronous pool or connection of psycopg or psycopg2")
    return PostgresStore(source)
