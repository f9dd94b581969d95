"""Limits that hold for every request below a call, also for those that it makes on the way, such as for epochs."""

from __future__ import annotations

import contextlib
import math
import threading
from collections.abc import Iterator
from contextvars import ContextVar
from typing import TypeVar

T = TypeVar("T")

# By time.monotonic().
DEADLINE: ContextVar[float] = ContextVar("deadline", default=math.inf)
# Of a watch: set when its client is closed.
CLOSED: ContextVar[threading.Event | None] = ContextVar("closed", default=None)
# How often a watch that waits looks at that event.
CLOSED_POLL_SECONDS = 0.1


class Closed(Exception):
    """Ends a request of a watch whose client is closed. It never reaches the caller."""


def raise_if_closed() -> None:
    closed = CLOSED.get()
    if closed and closed.is_set():
        raise Closed


@contextlib.contextmanager
def no_later_than(deadline: float) -> Iterator[None]:
    token = DEADLINE.set(min(deadline, DEADLINE.get()))
    try:
        yield
    finally:
        DEADLINE.reset(token)


def until_closed(closed: threading.Event, items: Iterator[T]) -> Iterator[T]:
    """The items of a watch, until the event is set. A request that is under way then ends too."""
    while not closed.is_set():
        token = CLOSED.set(closed)
        try:
            item = next(items)
        except (StopIteration, Closed):
            return
        finally:
            CLOSED.reset(token)
        yield item
