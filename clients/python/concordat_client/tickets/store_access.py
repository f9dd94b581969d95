"""Store access for one `with_ticket` call: waits for concurrent calls, retries transactions, and checks records."""

from __future__ import annotations

import contextlib
import json
import random
import re
import time
from collections.abc import Callable, Iterator
from typing import Any, Literal, TypeVar

from ..state.errors import StateError
from .answers import Ticket
from .database_errors import is_transient
from .record_check import UnreadableRecordError, is_intact, with_check
from .stores import (
    EndRecord,
    MarkedGrant,
    Marker,
    RunRecord,
    StoredGrant,
    StoredOutcome,
    StoreMarkers,
    TicketRecord,
    TicketStore,
    stored_grant,
)
from .waiting import Calls, StillRunning, wait_limit

# The upper bound of the random pause before a retry. It starts at the first value and doubles up to the second.
RETRY_PAUSE_FIRST_SECONDS = 0.02
RETRY_PAUSE_MAX_SECONDS = 1.0

T = TypeVar("T")
ShouldRetry = Callable[[Exception], bool]

# The calls of `once` that are in progress, by store and ticket.
_under_way = Calls()


def store_failed(number: int, ticket: Ticket | None) -> StateError:
    """Returns the error for a store that failed without recording the ticket's outcome."""
    state = f", and ticket {number} stays open" if number else ""
    message = f"the store failed{state}: repeat the call (this error's cause has the details)"
    return StateError(503, "STORE_FAILED", message, {"ticket": ticket})


class _Call:
    def __init__(self, marker: Marker | None) -> None:
        self.marker = marker


class _NoRecord(Exception):
    pass


def _text_in(record: TicketRecord) -> str:
    """Returns the text of a marker that a user's own store keeps as a record. It is empty if the store has lost it."""
    found = re.fullmatch(r'"([\w ]+)"', record.get("result") or "") if isinstance(record, dict) else None
    return found[1] if found else ""


class StoreAccess:
    """One call's access to a store. `timeout` limits transaction retries, and `wait` the wait for a concurrent call."""

    def __init__(self, store: TicketStore, swarm_id: str, number: int, timeout: float, wait: float) -> None:
        self.store = store
        markers = getattr(store, "markers", None)
        self.markers = markers if isinstance(markers, StoreMarkers) else None
        self.number = number
        self.timeout = timeout
        # True once `timeout` or `wait` has run out. The resulting error does not show whether the effect ran.
        self.has_timed_out = False
        self._swarm_id = swarm_id
        self._wait = wait
        self._key = (store.id, swarm_id, number)

    def check(self) -> None:
        """Raises if the store is not available."""
        check = getattr(self.store, "check", None)
        # Skip the check if another call is running this ticket, because that call may be using the store's only
        # connection.
        if check is not None and self._key not in _under_way:
            self._retrying(check, is_transient, None)

    def marker_under_way(self) -> Marker | None:
        """Returns the marker with which another call of this process runs the ticket, and would block its read."""
        return next((each.marker for each in _under_way.calls(self._key) if isinstance(each, _Call)), None)

    @contextlib.contextmanager
    def _waiting(self, ticket: Ticket) -> Iterator[None]:
        try:
            with wait_limit(self._wait):
                yield
        except StillRunning:
            self.has_timed_out = True
            advice = "repeat this call to get its result, and do not settle the ticket"
            message = f"another call is still running ticket {self.number}: {advice}"
            raise StateError(409, "STILL_RUNNING", message, {"ticket": ticket}) from None

    def once(
        self,
        ticket: Ticket,
        work: Callable[[Any], StoredOutcome],
        should_retry: ShouldRetry = is_transient,
        marker: Marker | None = None,
    ) -> EndRecord:
        """Calls the store's `once`, and retries a failed transaction while `should_retry` returns True."""
        grant = stored_grant(self._swarm_id, ticket)
        if marker and self.markers:
            grant = MarkedGrant(*grant)
            grant.marker = marker

        def tracked() -> StoredOutcome | None:
            with _under_way.entered(self._key, _Call(marker)):
                return self.store.once(grant, lambda begun: with_check(work(begun), self._swarm_id, ticket))

        def call() -> StoredOutcome | None:
            with self._waiting(ticket):
                stored = tracked()
                if stored is not None:
                    return stored
                # A custom store may return None while another call is still running. Wait for such calls in this
                # process.
                _under_way.wait_for_current(self._key)
                return tracked()

        return self._retrying(lambda: self._verified(ticket, call), should_retry, ticket)

    def inspect(self, ticket: Ticket) -> RunRecord:
        """Reads the ticket's record without waiting. Returns None if there is none, or the store cannot do so."""
        grant = stored_grant(self._swarm_id, ticket)
        return self._retrying(lambda: self._verified(ticket, lambda: self.read(grant)), is_transient, ticket)

    def read(self, grant: StoredGrant) -> TicketRecord:
        """Calls the store's `inspect`, if it has one."""
        inspect: Callable[[object], TicketRecord] = getattr(self.store, "inspect", lambda _: None)
        return inspect(grant)

    def peek(self, ticket: Ticket) -> RunRecord:
        """Reads the record of an earlier ticket, also from a store without `inspect`.

        If that has no record, the failed work leaves none or "begun", and both mean that the outcome is unknown.
        """

        def work(_: object) -> StoredOutcome:
            raise _NoRecord(f"the store has no record of ticket {ticket['id']}")

        try:
            return (
                self.inspect(ticket)
                if hasattr(self.store, "inspect")
                else self.once({**ticket, "exclusive": False}, work)
            )
        except _NoRecord:
            return None

    def read_marker(self, name: str) -> str | None:
        """Returns None if there is no such marker, or a user's own store lacks `inspect`."""

        def read() -> str | None:
            if self.markers:
                return self.markers.read(name)
            return _text_in(self.read(StoredGrant(name))) or None

        return self._retrying(read, is_transient, None)

    def add_marker(self, marker: Marker) -> str:
        """Writes a marker unless its name has one, and returns the text that counts."""

        def add() -> str:
            if self.markers:
                return self.markers.add(marker) or ""
            record = StoredOutcome(outcome="done", cost=0, result=json.dumps(marker.text))
            return _text_in(self.store.once(StoredGrant(marker.name), lambda _: record))

        return self._retrying(add, is_transient, None)

    def _verified(self, ticket: Ticket, read: Callable[[], T]) -> T | Literal["damaged"]:
        try:
            record = read()
        except UnreadableRecordError:
            return "damaged"
        return "damaged" if isinstance(record, dict) and not is_intact(record, self._swarm_id, ticket) else record

    def _retrying(self, call: Callable[[], T], should_retry: ShouldRetry, ticket: Ticket | None) -> T:
        is_database = self.store.rolls_back or hasattr(self.store, "check")
        deadline = None
        pause = RETRY_PAUSE_FIRST_SECONDS
        while True:
            try:
                return call()
            except Exception as raised:
                if self.has_timed_out or not is_database or not should_retry(raised):
                    raise
                if deadline is None:
                    deadline = time.monotonic() + self.timeout
                left = deadline - time.monotonic()
                if left <= 0:
                    self.has_timed_out = True
                    raise store_failed(self.number, ticket) from raised
            # Pause for a random time, so that conflicting transactions do not collide again.
            time.sleep(min(left, random.uniform(0, pause)))
            pause = min(2 * pause, RETRY_PAUSE_MAX_SECONDS)
