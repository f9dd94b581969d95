"""Tells plain effects from `async def` effects, and runs an effect for an awaited call."""

from __future__ import annotations

import contextvars
import functools
import inspect
from collections.abc import Callable

from ..aio.call import AsyncCall, NotStarted
from .stores import EffectError

CANCELLED = "the call was cancelled before the effect began"
NOT_FINISHED = "the function must finish its work before it returns"


def _is(test: Callable[[object], bool], function: object) -> bool:
    while isinstance(function, functools.partial):
        function = function.func
    return test(function) or (callable(function) and test(type(function).__call__))


def is_async(function: object) -> bool:
    """Returns whether the function is an `async def`. Raises TypeError for a generator function."""
    if _is(inspect.isgeneratorfunction, function) or _is(inspect.isasyncgenfunction, function):
        raise TypeError(f"{NOT_FINISHED}, so it cannot be a generator: return a list instead")
    return _is(inspect.iscoroutinefunction, function)


def check_finished(value: object) -> None:
    """Raises TypeError if an effect returned work that has not run yet."""
    if inspect.isawaitable(value) or inspect.isgenerator(value) or inspect.isasyncgen(value):
        _discard(value)
        advice = "use an `async def` that awaits all of its work"
        raise TypeError(f"{NOT_FINISHED}, but it returned an object of type {type(value).__name__}: {advice}")


def _discard(value: object) -> None:
    if inspect.iscoroutine(value) and inspect.getcoroutinestate(value) == inspect.CORO_CREATED:
        value.close()


def bridged(call: AsyncCall, effect: Callable[..., object]) -> Callable[..., object]:
    """Returns a blocking form of the effect, for a step of `call`.

    An `async def` runs in the caller's task. A plain function runs in the step's thread, so that it does not block
    the event loop, and an awaitable that it returns is awaited in the caller's task.
    """
    context = contextvars.copy_context()

    def in_task(*args: object, **kwargs: object) -> object:
        try:
            return call.in_task(lambda: effect(*args, **kwargs))
        except NotStarted:
            raise EffectError("no_effect", CANCELLED) from None

    def in_thread(*args: object) -> object:
        if call.cancelled.is_set():
            raise EffectError("no_effect", CANCELLED)
        value = context.run(effect, *args)
        try:
            return call.in_task(lambda: value) if inspect.isawaitable(value) else value
        except NotStarted:
            _discard(value)
            raise

    return in_task if is_async(effect) else in_thread
