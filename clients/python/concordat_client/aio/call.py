"""Runs the steps of one call for an asyncio task, and cleans up if the task is cancelled.

Functions import asyncio themselves, because importing it would slow the start of every program that does not use it.
"""

from __future__ import annotations

import contextlib
import contextvars
import inspect
import math
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from typing import Any, NamedTuple, TypeVar, cast

from ..errors import NotSent
from ..pools import CLEANUP, Pool
from ..scope import AWAITED, Awaited, Caller
from ..steps import Notify, Pause, Signal, Steps, Switch

T = TypeVar("T")

# How long a cancelled task waits for its cleanup, such as leaving a lock's queue. The cleanup continues afterwards.
CLEANUP_SECONDS = 5.0


class NotStarted(Exception):
    """The call was cancelled before a function for `in_task` started."""


class Interrupted(Exception):
    """The call was cancelled while a function for `in_task` was running."""


class _Invoke(NamedTuple):
    function: Callable[[], object]
    reply: Future[_End]


class _End(NamedTuple):
    value: object = None
    error: BaseException | None = None

    def result(self) -> object:
        if self.error is not None:
            raise self.error
        return self.value


async def pause(seconds: float, signal: Signal | None) -> None:
    """Waits for `seconds`, or until the signal is set."""
    import asyncio

    loop = asyncio.get_running_loop()
    woken = asyncio.Event()

    def wake() -> None:
        with contextlib.suppress(RuntimeError):  # The loop is closed.
            loop.call_soon_threadsafe(woken.set)

    with contextlib.ExitStack() as stack:
        if seconds < math.inf:
            stack.callback(loop.call_later(seconds, woken.set).cancel)
        if signal:
            signal.listeners.add(wake)
            stack.callback(signal.listeners.discard, wake)
        if not (signal and signal.is_set()):
            await woken.wait()


def calling_task() -> Caller:
    import asyncio

    return Caller(threading.get_ident(), asyncio.current_task())


async def _result_of(function: Callable[[], object]) -> object:
    value = function()
    return await value if inspect.isawaitable(value) else value


class AsyncCall:
    """One awaited call. It creates no task, so its cleanup also completes while the event loop shuts down.

    Between two steps the call is parked. Either a worker thread resumes it or a cancellation closes it, never both.
    """

    def __init__(self, pool: Pool, scope: Awaited | None = None) -> None:
        import asyncio

        self._loop = asyncio.get_running_loop()
        self._inbox: asyncio.Queue[Pause | Notify | _Invoke | _End] = asyncio.Queue()
        self._pool = pool
        self._called_at = time.monotonic()
        scope = scope or Awaited()
        scope.caller = calling_task()
        self.cancelled = scope.cancelled
        self._context = contextvars.copy_context()
        self._context.run(AWAITED.set, scope)
        self._lock = threading.RLock()
        # While the call is parked, the function that cleans up after a cancellation.
        self._parked: Callable[[], object] | None = None
        self._cleaned = Signal()
        self._reply: Future[_End] | None = None

    async def run(
        self,
        steps: Steps[T],
        *,
        undo: Callable[[T], object] = lambda _: None,
        is_required: bool = False,
        cleanup_seconds: float = CLEANUP_SECONDS,
    ) -> T:
        """Returns the result of the steps. If the task is cancelled, `undo` receives a result that it did not get.

        With `is_required`, the first step runs even after a cancellation.
        """
        self._steps = steps
        self._undo: Callable[[Any], object] = undo
        try:
            self._switch(Switch(self._pool, is_required))
            end = await self._serve()
        except BaseException as raised:
            # A thread cannot start while the interpreter exits.
            if not sys.is_finalizing():
                self._cancel()
            if cleanup_seconds and not isinstance(raised, GeneratorExit):
                await pause(cleanup_seconds, self._cleaned)
            raise
        return cast(T, end.result())

    @contextlib.contextmanager
    def queue_limit(self, seconds: float) -> Iterator[None]:
        """Fails a call of one step if it has no thread after `seconds`."""

        def expire() -> None:
            with self._lock:
                if self._parked != self._steps.close:
                    return
                self._parked = None
            message = f"the request was not sent: earlier calls of this client kept it queued for {seconds} s"
            self._inbox.put_nowait(_End(error=NotSent(0, "UNREACHABLE", f"{message}. Check the swarm, and retry")))

        timer = self._loop.call_later(seconds, expire)
        try:
            yield
        finally:
            timer.cancel()

    def in_task(self, function: Callable[[], object]) -> object:
        """From a step, runs and awaits a function in the caller's task. Raises NotStarted or Interrupted."""
        with self._lock:
            if self.cancelled.is_set():
                raise NotStarted
            reply = self._reply = Future()
        self._post(_Invoke(function, reply))
        return reply.result().result()

    async def _serve(self) -> _End:
        while not isinstance(message := await self._inbox.get(), _End):
            if isinstance(message, _Invoke):
                message.reply.set_running_or_notify_cancel()
                try:
                    message.reply.set_result(_End(await _result_of(message.function)))
                except Exception as raised:
                    message.reply.set_result(_End(error=raised))
            else:
                await (pause(*message) if isinstance(message, Pause) else _result_of(message.callback))
                self._pool.submit(self._resume, self._called_at)
        return message

    def _post(self, message: Pause | Notify | _Invoke | _End) -> None:
        try:
            self._loop.call_soon_threadsafe(self._inbox.put_nowait, message)
        except RuntimeError:  # The loop is closed.
            self._cancel()

    def _switch(self, step: Switch) -> None:
        self._pool = step.pool
        if step.is_required or self._park(self._steps.close):
            step.pool.submit(self._advance if step.is_required else self._resume, self._called_at)

    def _resume(self) -> None:
        if self._unpark():
            self._advance()

    def _advance(self) -> None:
        try:
            step = self._context.run(self._steps.__next__)
            if isinstance(step, Switch):
                self._switch(step)
            elif self._park(self._steps.close):
                self._post(step)
        except StopIteration as end:
            value = end.value
            if self._park(lambda: self._undo(value)):
                self._post(_End(value))
        except BaseException as raised:
            # The steps are still open if a thread could not be started for them.
            self._unpark()
            self._clean(self._steps.close)
            self._post(_End(error=raised))

    def _park(self, clean: Callable[[], object]) -> bool:
        """Parks the call and returns True, or cleans up if the call is already cancelled."""
        with self._lock:
            if not self.cancelled.is_set():
                self._parked = clean
                return True
        self._clean(clean)
        return False

    def _unpark(self) -> Callable[[], object] | None:
        with self._lock:
            clean, self._parked = self._parked, None
        return clean

    def _cancel(self) -> None:
        with self._lock:
            self.cancelled.set()
            clean = self._unpark()
            if self._reply and not self._reply.done():
                self._reply.set_exception(Interrupted() if self._reply.running() else NotStarted())
        if clean:
            CLEANUP.submit(lambda: self._clean(clean), self._called_at)

    def _clean(self, clean: Callable[[], object]) -> None:
        try:
            self._context.run(clean)
        finally:
            self._cleaned.set()
