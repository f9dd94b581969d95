"""Waiting for another call that runs the same ticket."""

from __future__ import annotations

import contextlib
import contextvars
import math
import os
import threading
import time
from collections.abc import Hashable, Iterator

from ..scope import is_cancelled

POLL_SECONDS = 0.05

# The deadline for waiting on other calls. It is a context variable because custom stores implement `once` with exactly
# two arguments, so it cannot be passed as a third.
_deadline = contextvars.ContextVar("concordat_wait_deadline", default=math.inf)


class StillRunning(Exception):
    """The wait for another call has reached the limit that `wait_limit` set."""


@contextlib.contextmanager
def wait_limit(seconds: float) -> Iterator[None]:
    """Limits how long stores wait for other calls within this block."""
    token = _deadline.set(time.monotonic() + seconds)
    try:
        yield
    finally:
        _deadline.reset(token)


def next_pause(longest: float = POLL_SECONDS) -> float:
    """Returns the seconds to pause before checking another call again. Raises StillRunning at the limit."""
    left = _deadline.get() - time.monotonic()
    if left <= 0 or is_cancelled():
        raise StillRunning
    return min(left, longest)


class Calls:
    """The calls in progress in this process, by key."""

    def __init__(self) -> None:
        self._reset()
        if hasattr(os, "register_at_fork"):
            # The threads of these calls do not exist in a forked process.
            os.register_at_fork(after_in_child=self._reset)

    def _reset(self) -> None:
        self._changed = threading.Condition()
        self._calls: dict[Hashable, list[object]] = {}

    def __contains__(self, key: Hashable) -> bool:
        return key in self._calls

    def calls(self, key: Hashable) -> list[object]:
        with self._changed:
            return list(self._calls.get(key, ()))

    @contextlib.contextmanager
    def entered(self, key: Hashable, described: object = None) -> Iterator[object]:
        """Registers a call for the duration of the block."""
        call = described or object()
        with self._changed:
            calls = self._calls.setdefault(key, [])
            calls.append(call)
        try:
            yield call
        finally:
            with self._changed:
                calls.remove(call)
                if not calls:
                    self._calls.pop(key, None)
                self._changed.notify_all()

    @contextlib.contextmanager
    def turn(self, key: Hashable, timeout: float | None = None) -> Iterator[None]:
        """Runs the block after all earlier calls of the key. With `timeout`, raises TimeoutError after that time."""
        with self.entered(key) as call:
            with self._changed:
                if timeout is None:
                    while self._calls[key][0] is not call:
                        self._changed.wait(next_pause())
                elif not self._changed.wait_for(lambda: self._calls[key][0] is call, timeout):
                    raise TimeoutError(f"another call has held the store's connection for {timeout} s")
            yield

    def wait_for_current(self, key: Hashable) -> None:
        """Waits until the calls that are currently registered for the key have ended."""
        with self._changed:
            current = set(self._calls.get(key, ()))
            while not current.isdisjoint(self._calls.get(key, ())):
                self._changed.wait(next_pause())
