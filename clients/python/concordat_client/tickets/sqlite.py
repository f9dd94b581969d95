"""A ticket store in the SQLite database that the effect writes to."""

from __future__ import annotations

import contextlib
import os
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

from .stores import ID_KEY, TicketStore, TransactionStore, check_same_store
from .waiting import Calls

if TYPE_CHECKING:
    from sqlite3 import Connection

BUSY_SECONDS = 30.0
NO_FILE = "path: must name a file, because a store must survive a restart"

# Serializes the transactions of all stores that share a connection, because a connection supports only one transaction
# at a time.
_connections = Calls()


def _begin(database: Connection) -> None:
    # Make commits survive a power failure, which is required before the outcome is reported to the swarm. macOS needs
    # `fullfsync`, because a plain fsync leaves the data in the drive's cache.
    database.execute("PRAGMA synchronous = EXTRA")
    database.execute("PRAGMA fullfsync = ON")
    database.execute("BEGIN IMMEDIATE")


@contextlib.contextmanager
def _in_file(path: Path) -> Iterator[Connection]:
    # Imported here, because Python can be built without sqlite3, and the rest of the package must still work.
    import sqlite3

    is_lent = False

    def authorize(action: int, *_: object) -> int:
        """Forbids the effect to commit or roll back.

        A commit would store the effect's writes without the ticket's outcome, so the effect could run again after a
        crash.
        """
        return sqlite3.SQLITE_DENY if is_lent and action == sqlite3.SQLITE_TRANSACTION else sqlite3.SQLITE_OK

    # Open a new connection, because threads and forked processes must not share one. An `async def` effect uses it
    # from another thread, while this thread waits.
    with contextlib.closing(sqlite3.connect(path, BUSY_SECONDS, check_same_thread=False)) as database, database:
        database.set_authorizer(authorize)
        _begin(database)
        is_lent = True
        try:
            yield database
        finally:
            is_lent = False


@contextlib.contextmanager
def _on_connection(database: Connection) -> Iterator[Connection]:
    with _connections.turn(id(database), BUSY_SECONDS):
        if database.in_transaction:
            raise ValueError(
                "the store's connection is in a transaction: commit it, or give the store a separate connection"
            )
        _begin(database)
        try:
            yield database
            if database.in_transaction:
                database.execute("COMMIT")
        finally:
            if database.in_transaction:
                database.execute("ROLLBACK")


@contextlib.contextmanager
def _keeping_settings(database: Connection) -> Iterator[None]:
    """Restores the settings that the store needs and that an effect can change inside a transaction."""
    try:
        yield
    finally:
        database.execute("PRAGMA query_only = OFF")
        database.execute("PRAGMA fullfsync = ON")


def _text(database: Connection, query: str, *values: str) -> str | None:
    """Returns the first column of the first row as a string, regardless of the user's row and text factories."""
    text_factory = database.text_factory
    database.text_factory = str
    try:
        with contextlib.closing(database.cursor()) as cursor:
            cursor.row_factory = None
            row = cursor.execute(query, values).fetchone()
    finally:
        database.text_factory = text_factory
    return None if row is None else row[0].decode() if isinstance(row[0], bytes) else str(row[0])


class _Table:
    def __init__(self, source: Path | Connection) -> None:
        self._source = source
        with self._begun() as database:
            if not _text(database, "SELECT file FROM pragma_database_list WHERE name = 'main'"):
                raise ValueError(NO_FILE)
            database.execute("CREATE TABLE IF NOT EXISTS concordat_tickets (key TEXT PRIMARY KEY, value TEXT NOT NULL)")
            self.id = self.get(database, ID_KEY) or str(uuid.uuid4())
            self.put(database, ID_KEY, self.id)

    @contextlib.contextmanager
    def transaction(self) -> Iterator[Connection]:
        with self._begun() as database:
            check_same_store("the table concordat_tickets", self.id, self.get(database, ID_KEY))
            yield database

    def _begun(self) -> contextlib.AbstractContextManager[Connection]:
        return _in_file(self._source) if isinstance(self._source, Path) else _on_connection(self._source)

    def get(self, database: Connection, key: str) -> str | None:
        return _text(database, "SELECT value FROM main.concordat_tickets WHERE key = ?", key)

    def put(self, database: Connection, key: str, value: str) -> None:
        database.execute("REPLACE INTO main.concordat_tickets VALUES (?, ?)", [key, value])


def sqlite_store(path: str | os.PathLike[str] | Connection) -> TicketStore:
    """Returns a ticket store in the table `concordat_tickets` of an SQLite database file.

    `path` is the file, or a dedicated `sqlite3.Connection` to it. For calls from several threads or from
    asyncio, open that connection with `check_same_thread=False`.

    The effect must write through the connection `context.transaction`, and must not commit or roll back. Its writes
    then commit atomically with the ticket's outcome.

    TypeScript and Python executors may share the file. Never use a copy of the file alongside the original.

    Example:
        store = sqlite_store("bank.db")
    """
    if not isinstance(path, (str, os.PathLike)):
        if not hasattr(path, "in_transaction"):
            raise TypeError("sqlite_store requires a path or a sqlite3.Connection")
        return TransactionStore(_Table(path), marks_begun=True, keeping_settings=_keeping_settings)
    if os.fspath(path) in ("", ":memory:"):
        raise ValueError(NO_FILE)
    return TransactionStore(_Table(Path(path).absolute()), marks_begun=True, keeping_settings=_keeping_settings)
