"""Runs coroutines with a deadline, and cancels them at a chosen point."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Awaitable, Callable
from typing import Any, TypeVar

DEADLINE_SECONDS = 120
T = TypeVar("T")


def run(main: Awaitable[T]) -> T:
    return asyncio.run(asyncio.wait_for(main, DEADLINE_SECONDS))


async def eventually(condition: Callable[[], object]) -> None:
    while not condition():
        await asyncio.sleep(0.005)


async def cancel(task: asyncio.Future[Any], then: Callable[[], None] = lambda: None) -> None:
    """Cancels a task, calls `then` when the task has noticed, and checks that the task ends as cancelled."""
    task.cancel()
    await asyncio.sleep(0)
    then()
    await asyncio.wait([task])
    if not task.cancelled():
        raise AssertionError(f"the task was not cancelled: {task.result()}")


def workers() -> int:
    return sum(thread.name == "concordat-worker" for thread in threading.enumerate())


class Gate:
    """Blocks the threads that call it until `opened` is set."""

    def __init__(self) -> None:
        self.reached = threading.Event()
        self.opened = threading.Event()

    def __call__(self) -> None:
        self.reached.set()
        self.opened.wait(DEADLINE_SECONDS)

    async def cancel_at(self, call: Awaitable[Any]) -> None:
        task = asyncio.ensure_future(call)
        await eventually(self.reached.is_set)
        await cancel(task, self.opened.set)
