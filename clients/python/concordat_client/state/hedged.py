"""Runs concurrent attempts at one request, and takes the first success."""

from __future__ import annotations

import threading
from collections.abc import Callable
from typing import Generic, TypeVar

T = TypeVar("T")


class Attempts(Generic[T]):
    """Attempts in daemon threads. Each needs its own timeout, because none is cancelled."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._started = 0
        self._results: list[T] = []
        self._failures: list[Exception] = []

    @property
    def has_succeeded(self) -> bool:
        return bool(self._results)

    def start(self, attempt: Callable[[], T]) -> None:
        self._started += 1
        try:
            threading.Thread(target=self._run, args=(attempt,), name="concordat-attempt", daemon=True).start()
        except RuntimeError:
            # The process has reached its limit of threads, or the interpreter has begun to shut down.
            self._run(attempt)

    def wait(self, timeout: float | None = None) -> bool:
        """Waits until one attempt has succeeded or all have failed. Returns False at the timeout."""
        with self._changed:
            return self._changed.wait_for(lambda: self.has_succeeded or len(self._failures) == self._started, timeout)

    def result(self) -> T:
        """Waits for the first result. Raises the last failure if all attempts fail."""
        self.wait()
        if self.has_succeeded:
            return self._results[0]
        raise self._failures[-1]

    def _run(self, attempt: Callable[[], T]) -> None:
        try:
            self._results.append(attempt())
        except Exception as failed:
            self._failures.append(failed)
        with self._changed:
            self._changed.notify()
