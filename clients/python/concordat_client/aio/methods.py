"""Derives the methods of the asyncio client from those of the blocking client, with their types and docstrings."""

from __future__ import annotations

import functools
import inspect
from collections.abc import AsyncGenerator, Callable, Coroutine, Iterator
from typing import TYPE_CHECKING, Any, TypeVar

from ..pools import UNLIMITED
from ..scope import Awaited, interruptible
from ..state.requests import TIMEOUT_SECONDS
from ..steps import Steps
from .call import AsyncCall

if TYPE_CHECKING:
    from typing_extensions import Concatenate, ParamSpec

    P = ParamSpec("P")

T = TypeVar("T")


def one_step(function: Callable[[], T]) -> Steps[T]:
    yield from ()
    return function()


def awaitable(
    method: Callable[Concatenate[Any, P], T], pool: str = "requests"
) -> Callable[Concatenate[Any, P], Coroutine[Any, Any, T]]:
    """Makes a method awaitable. If it is cancelled, a request that was already sent may still be executed."""
    signature = inspect.signature(method)

    @functools.wraps(method)
    async def call(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> T:
        timeout = signature.bind(self, *args, **kwargs).arguments.get("timeout")
        running = AsyncCall(getattr(self._pools(), pool))
        # The method itself rejects an invalid timeout.
        with running.queue_limit(timeout if isinstance(timeout, (int, float)) and timeout > 0 else TIMEOUT_SECONDS):
            return await running.run(one_step(lambda: method(self._blocking, *args, **kwargs)), cleanup_seconds=0)

    return call


def iterable(
    method: Callable[Concatenate[Any, P], Iterator[T]],
) -> Callable[Concatenate[Any, P], AsyncGenerator[T, None]]:
    """Makes a watch usable with `async for`. It holds one thread while it waits for the next item."""

    @functools.wraps(method)
    async def watch(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> AsyncGenerator[T, None]:
        def opened() -> Iterator[T]:
            yield from method(self._blocking, *args, **kwargs)

        def take() -> T | None:
            with interruptible():
                return next(items, None)

        items = opened()
        scope = Awaited()
        while (item := await AsyncCall(UNLIMITED, scope).run(one_step(take), cleanup_seconds=0)) is not None:
            yield item

    return watch
