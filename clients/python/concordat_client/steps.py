"""Calls that can wait for long are generators, so that the blocking and the asyncio client share their logic.

Such a generator sends blocking requests, but yields whenever it would wait. `run_blocking` runs it in the caller's
thread. `AsyncCall` runs it in worker threads, and holds no thread during a pause.
"""

from __future__ import annotations

import contextlib
import inspect
import threading
from collections.abc import Callable, Generator
from typing import NamedTuple, TypeVar, Union, cast

from .pools import Pool

T = TypeVar("T")


class Signal(threading.Event):
    """An event that also calls its `listeners` when it is set, so that an event loop can wait for it."""

    def __init__(self) -> None:
        super().__init__()
        self.listeners: set[Callable[[], object]] = set()

    def set(self) -> None:
        super().set()
        for listener in self.listeners.copy():
            listener()


class Pause(NamedTuple):
    """Waits for `seconds`, or until the signal is set."""

    seconds: float
    signal: Signal | None = None


class Switch(NamedTuple):
    """Continues an awaited call in a thread of `pool`. A cancelled call continues only if the step `is_required`."""

    pool: Pool
    is_required: bool = False


class Notify(NamedTuple):
    """Calls a user's callback in the caller's thread or task."""

    callback: Callable[[], object]


Step = Union[Pause, Switch, Notify]
Steps = Generator[Step, None, T]


def run_blocking(steps: Steps[T]) -> T:
    """Runs the steps in this thread, and returns their result."""
    with contextlib.closing(steps):
        while True:
            try:
                step = next(steps)
            except StopIteration as end:
                return cast(T, end.value)
            if isinstance(step, Pause):
                (step.signal or Signal()).wait(min(step.seconds, threading.TIMEOUT_MAX))
            elif isinstance(step, Notify) and inspect.iscoroutine(returned := step.callback()):
                returned.close()
                raise TypeError("a blocking call cannot await its callback: pass a plain function, not an `async def`")
