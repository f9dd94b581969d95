"""Store access for one `with_ticket` call: waits for concurrent calls, retries transactions, and checks records."""

from __future__ import annotations

import random
import time
from collections.abc import Callable
from typing import Any, Literal, TypeVar

from ..state.errors import StateError
from .answers import Ticket
from .database_errors import is_transient
from .record_check import UnreadableRecordError, is_intact, with_check
from .stores import EndRecord, RunRecord, StoredOutcome, TicketRecord, TicketStore, stored_grant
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
    message = f"the store failed, and ticket {number} stays open: repeat the call (this error's cause has the details)"
    return StateError(503, "STORE_FAILED", message, {"ticket": ticket})


class StoreAccess:
    """One call's access to a store. `timeout` limits transaction retries, and `wait` the wait for a concurrent call."""

    def __init__(self, store: TicketStore, swarm_id: str, number: int, timeout: float, wait: float) -> None:
        self.store = store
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

    def once(
        self, ticket: Ticket, work: Callable[[Any], StoredOutcome], should_retry: ShouldRetry = is_transient
    ) -> EndRecord:
        """Calls the store's `once`, and retries a failed transaction while `should_retry` returns True."""
        grant = stored_grant(self._swarm_id, ticket)

        def tracked() -> StoredOutcome | None:
            with _under_way.entered(self._key):
                return self.store.once(grant, lambda begun: with_check(work(begun), self._swarm_id, ticket))

        def call() -> StoredOutcome | None:
            try:
                with wait_limit(self._wait):
                    stored = tracked()
                    if stored is not None:
                        return stored
                    # A custom store may return None while another call is still running. Wait for such calls in this
                    # process.
                    _under_way.wait_for_current(self._key)
                    return tracked()
            except StillRunning:
                self.has_timed_out = True
                advice = "repeat this call to get its result, and do not settle the ticket"
                message = f"another call is still running ticket {self.number}: {advice}"
                raise StateError(409, "STILL_RUNNING", message, {"ticket": ticket}) from None

        return self._retrying(lambda: self._verified(ticket, call), should_retry, ticket)

    def inspect(self, ticket: Ticket) -> RunRecord:
        """Reads the ticket's record without waiting. Returns None if there is none, or the store cannot do so."""
        inspect: Callable[[object], TicketRecord] = getattr(self.store, "inspect", lambda _: None)
        grant = stored_grant(self._swarm_id, ticket)
        return self._retrying(lambda: self._verified(ticket, lambda: inspect(grant)), is_transient, ticket)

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
