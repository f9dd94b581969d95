"""A database store that commits "begun", runs the effect without a transaction or connection, and commits the outcome.

Heartbeats decide only whether another call waits or reports `unsure`. They never permit a second run.
"""

from __future__ import annotations

import collections
import contextlib
import json
import threading
import time
import uuid
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any, Protocol, cast

from .database_errors import is_transient
from .outcomes import without_result
from .record_check import parse_record
from .stores import BEGUN, StoredGrant, StoredOutcome, TableMarkers, TicketRecord, TicketRows
from .table_pruning import PrunableTable, TablePruning
from .waiting import Calls, next_pause

HEARTBEAT_SECONDS = 2.0
# A run counts as interrupted after this time without a heartbeat.
SILENCE_MS = 10_000
# How long a call waits until its outcome is stored, and how long the process keeps trying.
OUTCOME_SECONDS = 30.0
LATE_OUTCOME_SECONDS = 3600.0
POLL_SECONDS = 0.25
RETRY_PAUSE_SECONDS = 0.5

_tickets = Calls()
# The ids of this process's runs whose "begun" commit was not acknowledged. The commit may have succeeded, but no effect
# ever runs under such an id, so a later call may take the ticket over.
_unused_runs: collections.deque[str] = collections.deque(maxlen=10_000)


class TimedTable(PrunableTable, Protocol):
    """A ticket table whose database has a clock. Its transactions raise if the table was emptied."""

    def clock(self, transaction: Any, /) -> tuple[int, int]:
        """Returns the database's current time and the time at which it started, in milliseconds."""


class _Run:
    """One call's use of a ticket's rows. The TypeScript client writes the same rows."""

    def __init__(self, table: TimedTable, grant: StoredGrant) -> None:
        self._id = str(uuid.uuid4())
        self._table = table
        self._rows = TicketRows(table, grant, marks_begun=True)
        # This row has the run's id, and the database's time as `at` unless the effect has raised.
        self._heartbeat_key = f"run-{grant.ticket}"
        self._has_ended = threading.Event()
        self._outcome: StoredOutcome | None = None
        self._stored: Future[StoredOutcome | None] = Future()

    def once(self, work: Callable[[None], StoredOutcome]) -> StoredOutcome | None:
        while (record := self.inspect() or self._begin()) == "running":
            time.sleep(next_pause(POLL_SECONDS))
        if record is None:
            return self._run(work)
        return None if isinstance(record, str) else record

    def inspect(self) -> TicketRecord:
        with self._table.transaction() as transaction:
            return self._read(transaction)

    def _read(self, transaction: Any) -> TicketRecord:
        text = self._table.get(transaction, self._rows.key)
        if text != BEGUN:
            return None if text is None else cast(StoredOutcome, parse_record(text))
        now_ms, started_ms = self._table.clock(transaction)
        heartbeat = json.loads(self._table.get(transaction, self._heartbeat_key) or "{}")
        if heartbeat.get("run") in _unused_runs:
            return None
        # A run could not send heartbeats while the database was down.
        return "running" if "at" in heartbeat and now_ms - max(heartbeat["at"], started_ms) < SILENCE_MS else "begun"

    def _begin(self) -> TicketRecord:
        """Commits "begun" and returns None, or returns the record that forbids this run."""
        has_written = False
        try:
            with self._table.transaction() as transaction:
                self._rows.lock(transaction)
                known = self._read(transaction)
                if known is not None:
                    return known
                if refusal := self._rows.refusal(transaction):
                    self._table.put(transaction, self._rows.key, json.dumps(refusal))
                    return refusal
                self._table.put(transaction, self._rows.key, BEGUN)
                self._write_heartbeat(transaction)
                has_written = True
                return None
        except BaseException:
            if has_written:
                _unused_runs.append(self._id)
            raise

    def _run(self, work: Callable[[None], StoredOutcome]) -> StoredOutcome | None:
        writer = threading.Thread(target=self._write_progress, name="concordat-heartbeat", daemon=True)
        writer.start()
        try:
            self._outcome = work(None)
        finally:
            self._has_ended.set()
            writer.join(OUTCOME_SECONDS)
        if not self._stored.done():
            raise TimeoutError(f"the store did not commit within {OUTCOME_SECONDS} s")
        return self._stored.result()

    def _write_progress(self) -> None:
        """Writes heartbeats while the effect runs, and then its end."""
        while not self._has_ended.wait(HEARTBEAT_SECONDS):
            with contextlib.suppress(Exception), self._table.transaction() as transaction:
                self._write_heartbeat(transaction)
        try:
            if self._outcome is None:
                # If this write fails, other calls see the end after SILENCE_MS.
                self._write(self._heartbeat_key, {"run": self._id})
            else:
                self._stored.set_result(self._write_outcome(self._outcome))
        except Exception as raised:
            self._stored.set_exception(raised)

    def _write_heartbeat(self, transaction: Any) -> None:
        now_ms, _ = self._table.clock(transaction)
        self._table.put(transaction, self._heartbeat_key, json.dumps({"run": self._id, "at": now_ms}))

    def _write_outcome(self, stored: StoredOutcome) -> StoredOutcome:
        """Only this run replaces its "begun", so the write needs no lock and can be repeated."""
        deadline = time.monotonic() + LATE_OUTCOME_SECONDS
        while True:
            try:
                self._write(self._rows.key, stored)
                return stored
            except Exception as raised:
                if time.monotonic() > deadline:
                    raise
                if is_transient(raised):
                    time.sleep(RETRY_PAUSE_SECONDS)
                elif "result" in stored:
                    stored = without_result(stored, raised)
                else:
                    raise

    def _write(self, key: str, value: object) -> None:
        with self._table.transaction() as transaction:
            self._table.put(transaction, key, json.dumps(value))


class HeartbeatStore:
    """A ticket store for effects outside its database. It runs each effect at most once."""

    rolls_back = False

    def __init__(self, table: TimedTable) -> None:
        self.id = table.id
        self.markers = TableMarkers(table)
        self.pruning = TablePruning(table)
        self._table = table

    def once(self, grant: StoredGrant, work: Callable[[None], StoredOutcome]) -> StoredOutcome | None:
        with _tickets.turn((self.id, grant.ticket)):
            return _Run(self._table, grant).once(work)

    def inspect(self, grant: StoredGrant) -> TicketRecord:
        return _Run(self._table, grant).inspect()

    def check(self) -> None:
        with self._table.transaction():
            pass
