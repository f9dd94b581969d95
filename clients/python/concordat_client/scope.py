"""Context variables that limit every request made during a call, including indirect ones such as epoch fetches."""

from __future__ import annotations

import contextlib
import math
import threading
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from typing import NamedTuple, TypeVar

T = TypeVar("T")

# The deadline of the current call, in `time.monotonic()` seconds.
DEADLINE: ContextVar[float] = ContextVar("deadline", default=math.inf)
# The events that abort the current request: a watch's client is closed, or an awaited call is cancelled.
CLOSED: ContextVar[tuple[threading.Event, ...]] = ContextVar("closed", default=())
# The interval at which a waiting watch checks whether the client is closed.
CLOSED_POLL_SECONDS = 0.1
# Runs while a request waits for its response, and returns the seconds until it must run again.
ON_WAIT: ContextVar[Callable[[], float] | None] = ContextVar("on_wait", default=None)


class Caller(NamedTuple):
    """The thread that made a call, and the asyncio task if the call is awaited."""

    thread: int
    task: object = None


class Awaited:
    """The state of an awaited call, which moves between threads."""

    # The member that the call uses. A blocking call keeps this in its thread.
    server: str
    caller: Caller

    def __init__(self) -> None:
        self.cancelled = threading.Event()


AWAITED: ContextVar[Awaited | None] = ContextVar("awaited", default=None)


def current_caller() -> Caller:
    call = AWAITED.get()
    return call.caller if call else Caller(threading.get_ident())


class Closed(Exception):
    """Aborts a request when an event of CLOSED is set. This exception never reaches the caller."""


def raise_if_closed() -> None:
    if any(event.is_set() for event in CLOSED.get()):
        raise Closed


@contextlib.contextmanager
def aborted_by(*events: threading.Event) -> Iterator[None]:
    token = CLOSED.set((*CLOSED.get(), *events))
    try:
        yield
    finally:
        CLOSED.reset(token)


@contextlib.contextmanager
def while_waiting(on_wait: Callable[[], float] | None) -> Iterator[None]:
    token = ON_WAIT.set(on_wait)
    try:
        yield
    finally:
        ON_WAIT.reset(token)


def is_cancelled() -> bool:
    call = AWAITED.get()
    return call is not None and call.cancelled.is_set()


def interruptible() -> contextlib.AbstractContextManager[None]:
    """Aborts the block's requests if the awaited call is cancelled. Use it only where no result needs cleanup."""
    call = AWAITED.get()
    return aborted_by(call.cancelled) if call else aborted_by()


@contextlib.contextmanager
def no_later_than(deadline: float) -> Iterator[None]:
    token = DEADLINE.set(min(deadline, DEADLINE.get()))
    try:
        yield
    finally:
        DEADLINE.reset(token)


def until_closed(closed: threading.Event, items: Iterator[T]) -> Iterator[T]:
    """Yields the items of a watch until `closed` is set, which also aborts a request in flight."""
    while not closed.is_set():
        try:
            with aborted_by(closed):
                item = next(items)
        except (StopIteration, Closed):
            return
        yield item
