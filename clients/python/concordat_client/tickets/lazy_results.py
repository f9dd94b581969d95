"""Finishes the work that an effect has returned. A generator runs only when it is read, which needs the ticket."""

from __future__ import annotations

import inspect
import itertools
from collections.abc import AsyncIterator, Iterator
from concurrent.futures import Future
from typing import Any

from .records import is_record

# The most items that are read from an iterator. An endless one would otherwise exhaust the memory.
ITEMS_MAX = 100_000
NOT_FINISHED = "the function must finish its work before it returns"


class Replay:
    """Yields the items that were read from an effect's iterator, in a `for` or an `async for`."""

    def __init__(self, items: list[object]) -> None:
        if len(items) > ITEMS_MAX:
            raise ValueError(f"the function returned an iterator of more than {ITEMS_MAX} items: return fewer")
        self.items = items
        self._rest = iter(items)

    def __iter__(self) -> Replay:
        return self

    def __next__(self) -> object:
        return next(self._rest)

    def __aiter__(self) -> Replay:
        return self

    async def __anext__(self) -> object:
        for item in self._rest:
            return item
        raise StopAsyncIteration

    def close(self) -> None:
        self._rest = iter([])

    async def aclose(self) -> None:
        self.close()


def items_or(value: object) -> object:
    """Returns the items of an iterator that `completed` has read, and any other value unchanged."""
    return value.items if isinstance(value, Replay) else value


def _is_lazy(value: object, kind: type) -> bool:
    """A file, an HTTP response and a database cursor are iterators too, over the output of work that has run."""
    if not isinstance(value, kind) or isinstance(value, Replay):
        return False
    # A proxy or a mock has these methods only on its instance.
    return not hasattr(value, "read") and not hasattr(value, "fetchone")


def discard(value: object) -> None:
    if inspect.iscoroutine(value) and inspect.getcoroutinestate(value) == inspect.CORO_CREATED:
        value.close()


def _parts_of(result: object) -> Iterator[object]:
    """Yields a result, and all that its lists, dictionaries and records hold."""
    seen = set()
    pending = [result]
    while pending:
        value = pending.pop()
        if isinstance(value, (str, int, float)) or id(value) in seen:
            continue
        seen.add(id(value))
        yield value
        if isinstance(value, Replay):
            pending.extend(value.items)
        elif isinstance(value, (list, tuple, set, frozenset, dict)):
            pending.extend(value.values() if isinstance(value, dict) else value)
        elif is_record(type(value)):
            pending.extend(each for name, each in getattr(value, "__dict__", {}).items() if not name.startswith("_"))


def completed(value: Any) -> Any:
    """Reads an iterator to its end and returns a Replay, or waits for a future. Any other value stays unchanged.

    Raises TypeError if work remains that cannot run here, such as a coroutine, or a generator in a list.
    """
    if isinstance(value, Future):
        value.result()
    elif _is_lazy(value, Iterator):
        value = Replay(list(itertools.islice(value, ITEMS_MAX + 1)))
    unfinished = [value] if inspect.isawaitable(value) or _is_lazy(value, AsyncIterator) else []
    tests = inspect.iscoroutine, inspect.isgenerator, inspect.isasyncgen
    unfinished += [each for each in _parts_of(value) if isinstance(each, map) or any(test(each) for test in tests)]
    for each in unfinished:
        discard(each)
    if unfinished:
        found = f"its result has an object of type {type(unfinished[0]).__name__}"
        raise TypeError(
            f"{NOT_FINISHED}, but {found}: use an `async def` that awaits all of its work, or return a list"
        )
    return value


def needs_task(value: object) -> bool:
    return inspect.isawaitable(value) or _is_lazy(value, AsyncIterator)


async def completed_in_task(value: Any) -> Any:
    """Like `completed`, but awaits the value first, and also reads an asynchronous iterator."""
    if inspect.isawaitable(value):
        value = await value
    if not _is_lazy(value, AsyncIterator):
        return completed(value) if _is_lazy(value, Iterator) else value
    items = []
    async for item in value:
        items.append(item)
        if len(items) > ITEMS_MAX:
            break
    return Replay(items)
