"""Tells plain effects from `async def` effects, and runs an effect for an awaited call."""

from __future__ import annotations

import contextlib
import contextvars
import functools
import inspect
from collections.abc import Callable, Iterator
from typing import Any

from ..aio.call import AsyncCall, NotStarted
from .stores import EffectError
from .waiting import Calls

CANCELLED = "the call was cancelled before the effect began"
NOT_FINISHED = "the function must finish its work before it returns"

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
