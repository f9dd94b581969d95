"""Coordinates the protected calls that run in parallel in one node.

The first interrupt ends the node, and the program may then exit. So a call may interrupt only after its siblings have
requested their tickets or finished their effects.
"""

from __future__ import annotations

import collections
import contextlib
import threading
import weakref
from collections.abc import Iterator
from concurrent.futures import Future
from typing import Any, NoReturn

from langgraph.types import interrupt

_lock = threading.Lock()
_by_node: weakref.WeakValueDictionary[int, SiblingCalls] = weakref.WeakValueDictionary()
_counts: weakref.WeakKeyDictionary[object, collections.Counter[str]] = weakref.WeakKeyDictionary()
_ended: weakref.WeakKeyDictionary[object, dict[str, list[str]]] = weakref.WeakKeyDictionary()


def ended_calls(execution: object) -> dict[str, list[str]]:
    """Returns the error codes and messages of a node's calls that ended without an effect, by a digest of the call.

    A replay reports them again, because two calls that each requested a new ticket would pause in turns for ever.
    """
    with _lock:
        return _ended.setdefault(execution, {})


def count_call(execution: object, call: str) -> int:
    """Returns how often a node has made this call before. `execution` is an object that lives while the node runs."""
    with _lock:
        counts = _counts.setdefault(execution, collections.Counter())
        counts[call] += 1
        return counts[call] - 1


class SiblingCalls:
    """The calls of one attempt to run a node. `waiting` describes those that wait for votes."""

    def __init__(self, node: object) -> None:
        # The reference prevents the reuse of the node's `id`.
        self._node = node
        self._active: list[Future[None]] = []
        self.waiting: list[dict[str, Any]] = []

    @staticmethod
    def of(node: object) -> SiblingCalls:
        with _lock:
            return _by_node.setdefault(id(node), SiblingCalls(node))

    @contextlib.contextmanager
    def tracking(self) -> Iterator[None]:
        """Counts a call as active during the block."""
        ended: Future[None] = Future()
        # A running future cannot be cancelled by a task that waits for it.
        ended.set_running_or_notify_cancel()
        self._active.append(ended)
        try:
            yield
        finally:
            ended.set_result(None)

    def active(self) -> Iterator[Future[None]]:
        """Yields the end of each call, including calls that begin during the iteration."""
        yield from self._active

    def interrupt(self) -> NoReturn:
        """Pauses the graph."""
        with _lock:
            # `interrupt` returns each resume value that the node has received, then raises. No such value is a vote.
            while True:
                interrupt({"concordat": list(self.waiting)})
