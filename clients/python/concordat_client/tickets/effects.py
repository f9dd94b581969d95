"""Tells plain effects from `async def` effects, and runs an effect for an awaited call."""

from __future__ import annotations

import contextlib
import contextvars
import functools
import inspect
from collections.abc import Callable, Iterator
from typing import Any

from ..aio.call import AsyncCall, NotStarted
from .lazy_results import NOT_FINISHED, completed, completed_in_task, discard, needs_task
from .stores import EffectError
from .waiting import Calls

CANCELLED = "the call was cancelled before the effect began"

_blocking_effects = Calls()
# The effect within which the current task runs. The effects that it calls take turns only with each other.
_outer_effect: contextvars.ContextVar[object] = contextvars.ContextVar("concordat_outer_effect", default=None)


def _is(test: Callable[[object], bool], function: object) -> bool:
    while isinstance(function, functools.partial):
        function = function.func
    return test(function) or (callable(function) and test(type(function).__call__))


def is_async(function: object) -> bool:
    """Returns whether the function is an `async def`. Raises TypeError for a generator function."""
    if _is(inspect.isgeneratorfunction, function) or _is(inspect.isasyncgenfunction, function):
        raise TypeError(f"{NOT_FINISHED}, so it cannot be a generator: return a list instead")
    return _is(inspect.iscoroutinefunction, function)


def bridged(call: AsyncCall, effect: Callable[..., object]) -> Callable[..., object]:
    """Returns a blocking form of the effect, for a step of `call`.

    An `async def` runs in the caller's task. A plain function runs in the step's thread, so that it does not block
    the event loop, and an awaitable that it returns is awaited in the caller's task.
    """
    context = contextvars.copy_context()

    def in_task(*args: object, **kwargs: object) -> object:
        try:
            return call.in_task(lambda: completed_in_task(effect(*args, **kwargs)))
        except NotStarted:
            raise EffectError("no_effect", CANCELLED) from None

    def in_thread(*args: object) -> object:
        if call.cancelled.is_set():
            raise EffectError("no_effect", CANCELLED)
        value = context.run(effect, *args)
        try:
            if needs_task(value):
                return call.in_task(lambda: completed_in_task(value))
        except NotStarted:
            discard(value)
            raise
        return context.run(completed, value)

    return in_task if is_async(effect) else in_thread


@contextlib.contextmanager
def effect_turn(store_id: str, timeout: float) -> Iterator[None]:
    """Runs the `async def` effects of a database store one at a time.

    Their queries block the event loop. If one waited for a row lock of a suspended effect, neither could continue.
    """
    with _blocking_effects.turn(_outer_effect.get() or store_id, timeout):
        yield


def nestable(effect: Callable[..., Any]) -> Callable[..., object]:
    """Returns the `async def` effect in a form whose own calls of effects do not wait for its turn to end."""

    async def outer(*args: object) -> object:
        token = _outer_effect.set(object())
        try:
            return await effect(*args)
        finally:
            _outer_effect.reset(token)

    return outer
