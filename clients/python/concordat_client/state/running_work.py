"""A client's held locks, the `with` blocks of its leases, and its ticket effects. `close` waits until they end."""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Iterable, Iterator

from ..scope import Caller, current_caller

# How long `close` waits for running work (docs/limits.md).
RUNNING_WAIT_SECONDS = 10.0


class Work:
    """One block or effect. A lock outside a block has no `caller`, because any thread or task may release it."""

    def __init__(self, caller: Caller | None) -> None:
        self.caller = caller
        self.ended = threading.Event()

    def is_blocked_by(self, waiter: Caller) -> bool:
        """Returns whether this work may be unable to continue while `waiter` waits for it."""
        if self.caller is None:
            return False
        thread, task = self.caller
        return thread == waiter.thread and (task is None or waiter.task is None or task is waiter.task)


class RunningWork:
    """The work of one client. It uses no lock, because a signal handler may close the client."""

    def __init__(self) -> None:
        self._running: set[Work] = set()

    def begin(self, caller: Caller | None) -> Work:
        work = Work(caller)
        self._running.add(work)
        return work

    def end(self, work: Work) -> None:
        self._running.discard(work)
        work.ended.set()

    @contextlib.contextmanager
    def tracked(self) -> Iterator[None]:
        work = self.begin(current_caller())
        try:
            yield
        finally:
            self.end(work)

    def now(self) -> set[Work]:
        return self._running.copy()

    def forget(self, works: set[Work]) -> None:
        """Keeps a later `close` from waiting for this work again."""
        self._running -= works


def have_ended(works: Iterable[Work], deadline: float) -> bool:
    """Waits for the work, and returns False if some still runs at the deadline."""
    return all(work.ended.wait(max(0, deadline - time.monotonic())) for work in works)
