"""The calls of one client that wait for locks. For each lock, only the first waiter polls the members."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable
from typing import Any, NamedTuple, Protocol

from ..pools import UNLIMITED, Pool
from ..scope import interruptible
from ..steps import Pause, Signal, Steps, Switch
from .answers import Change
from .errors import StateError
from .turns import ROUND_PAUSE_SECONDS

# How often a waiter that does not poll checks whether its lease is lost.
CHECK_SECONDS = 2.0


class Hint(NamedTuple):
    """One member's unsigned response about a lock.

    The client does not trust the response, and uses it only to decide when to request the signed changes of the
    lock.
    """

    fences: dict[int, int]
    is_queued: bool


class Feed(Protocol):
    """The methods of a session that waiters use."""

    def poll(self, of: str, prefix: str, after: int, wait: float, timeout: float) -> tuple[int, list[Change]]: ...

    def poll_turn(self, name: str, lease: int, after: int, wait: float, timeout: float) -> Hint: ...

    def move_on(self) -> None: ...


class Waiter:
    """A lease that joined a lock's queue at `revision`.

    `acquire` repeats its request, which keeps its queue position.
    """

    def __init__(self, lease: int, lost: threading.Event, revision: int, acquire: Callable[[], Any]) -> None:
        self.lease, self.lost, self.revision, self.acquire = lease, lost, revision, acquire
        self.fence: int | None = None
        self.woken = Signal()


class _Queue:
    def __init__(self, name: str) -> None:
        self.name = name
        self.waiters: dict[int, Waiter] = {}
        self.head: Waiter | None = None


class Waiters:
    """Waits for locks with long polls.

    A member responds to a poll early only if the polling lease gets the lock. Releasing a lock therefore causes a
    constant number of requests, regardless of how many clients wait.
    """

    def __init__(self, feed: Feed, pool: Pool) -> None:
        self._pool = pool
        self._feed = feed
        self._lock = threading.Lock()
        self._queues: dict[str, _Queue] = {}

    def fence_of(self, name: str, waiter: Waiter, deadline: float, timeout: float) -> Steps[int | None]:
        """Waits for the fence, signed by f + 1 members. Returns None at the deadline, or if the lease is lost."""
        queue = self._join(name, waiter)
        try:
            while True:
                waiter.woken.clear()
                left = deadline - time.monotonic()
                if waiter.fence is not None or waiter.lost.is_set() or left <= 0:
                    return waiter.fence
                if queue.head is not waiter:
                    yield Pause(min(left, CHECK_SECONDS), waiter.woken)
                    continue
                yield Switch(UNLIMITED)
                with interruptible():
                    self._poll(queue, waiter, left, min(timeout, left))
                yield Switch(self._pool)
        finally:
            self._leave(queue, waiter)

    def _join(self, name: str, waiter: Waiter) -> _Queue:
        with self._lock:
            queue = self._queues.setdefault(name, _Queue(name))
            queue.waiters[waiter.lease] = waiter
            if queue.head is None or waiter.revision < queue.head.revision:
                queue.head = waiter
        return queue

    def _leave(self, queue: _Queue, waiter: Waiter) -> None:
        with self._lock:
            del queue.waiters[waiter.lease]
            if not queue.waiters:
                del self._queues[queue.name]
            elif queue.head is waiter:
                queue.head = min(queue.waiters.values(), key=lambda each: each.revision)
                queue.head.woken.set()

    def _poll(self, queue: _Queue, head: Waiter, wait: float, timeout: float) -> None:
        start = time.monotonic()
        hint = self._feed.poll_turn(queue.name, head.lease, head.revision, wait, timeout)
        with self._lock:
            named = [(queue.waiters.get(lease), fence) for lease, fence in hint.fences.items()]
        fences = [fence for each, fence in named if each and each.fence is None and fence > each.revision]
        if fences:
            self._read(queue, head, min(fences) - 1, timeout)
        if head.fence is None and not hint.is_queued:
            head.fence = head.acquire()["fence"]
        if head.fence is None:
            # Switch members and pause: a Byzantine member could hide the acquisition, or respond without waiting.
            self._feed.move_on()
            time.sleep(max(0, start + min(wait, ROUND_PAUSE_SECONDS) - time.monotonic()))

    def _read(self, queue: _Queue, waiter: Waiter, after: int, timeout: float) -> None:
        """Reads the signed changes after a revision, and wakes the waiters that acquired the lock.

        If those changes are not available, `waiter` repeats its acquire request.
        """
        try:
            _, changes = self._feed.poll("locks", queue.name, after, 0, timeout)
        except StateError as refused:
            # FUTURE_REVISION can occur because `after` may be derived from a fence that one member reported. The error
            # then means that the reported fence was false.
            if refused.code not in ("COMPACTED", "FUTURE_REVISION"):
                raise
            self._acquire_again(waiter)
            return
        acquired = [each for each in changes if (each["kind"], each["key"]) == ("acquired", queue.name)]
        fences = {each["lease"]: each["revision"] for each in acquired}
        with self._lock:
            for each in queue.waiters.values():
                if each.lease in fences:
                    each.fence = fences[each.lease]
                    each.woken.set()

    def _acquire_again(self, waiter: Waiter) -> None:
        try:
            waiter.fence = waiter.acquire()["fence"]
        except StateError as refused:
            if refused.code != "LEASE_ENDED":
                raise
            waiter.lost.set()
        waiter.woken.set()
