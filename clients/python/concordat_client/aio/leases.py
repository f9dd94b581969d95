"""Leases and locks for `async with`. A thread renews them, so a busy event loop does not lose them."""

from __future__ import annotations

from collections.abc import Callable, Coroutine, Generator
from contextlib import AbstractAsyncContextManager
from typing import Any, TypeVar

from ..moment import RESUME_CHECK_SECONDS
from ..pools import Pool
from ..state.leases import Lease, Lost
from ..state.locks import Held
from ..state.requests import TIMEOUT_SECONDS
from .call import AsyncCall, calling_task, pause
from .methods import one_step

T = TypeVar("T", bound=AbstractAsyncContextManager[Any])


class AsyncLost:
    """An event that is set when a lease can no longer be relied on."""

    def __init__(self, lost: Lost) -> None:
        self._lost = lost

    def is_set(self) -> bool:
        return self._lost.is_set()

    async def wait(self) -> None:
        while not self.is_set():
            await pause(min(self._lost.left, RESUME_CHECK_SECONDS), self._lost)


class AsyncLease:
    """A `Lease` of an `AsyncSwarm`. Its event `lost` has `is_set()` and an awaitable `wait()`."""

    def __init__(self, lease: Lease, pool: Pool) -> None:
        self.id = lease.id
        self.ttl = lease.ttl
        self.lost = AsyncLost(lease._lost)
        self._lease = lease
        self._pool = pool

    async def revoke(self, *, timeout: float = TIMEOUT_SECONDS) -> None:
        """Ends the lease, even if this call is cancelled. If the call raises, the lease expires after its ttl."""
        await self._end(lambda: self._lease.revoke(timeout=timeout))

    async def __aenter__(self) -> AsyncLease:
        self._lease.begin_block(calling_task())
        return self

    async def __aexit__(self, *_: object) -> None:
        await self._end(self._lease.abandon)

    async def _end(self, end: Callable[[], None]) -> None:
        await AsyncCall(self._pool).run(one_step(end), is_required=True)


class AsyncHeld:
    """An acquired lock of an `AsyncSwarm`, with the attributes of `Held`."""

    def __init__(self, held: Held, pool: Pool) -> None:
        self._lease = AsyncLease(held._lease, pool)
        self.name = held.name
        self.fence = held.fence
        self.lease = held.lease
        self.lost = self._lease.lost

    async def release(self, *, timeout: float = TIMEOUT_SECONDS) -> None:
        """Releases the lock, even if this call is cancelled. If the call raises, the lock expires with its lease."""
        await self._lease.revoke(timeout=timeout)

    async def __aenter__(self) -> AsyncHeld:
        await self._lease.__aenter__()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self._lease.__aexit__()


class Acquiring(Coroutine[Any, Any, T]):
    """A coroutine that acquires a lease or lock. Await it, or use it in `async with`."""

    def __init__(self, acquiring: Coroutine[Any, Any, T]) -> None:
        self._acquiring = acquiring

    def send(self, value: Any) -> Any:
        return self._acquiring.send(value)

    def throw(self, *error: Any) -> Any:
        return self._acquiring.throw(*error)

    def close(self) -> None:
        self._acquiring.close()

    def __await__(self) -> Generator[Any, None, T]:
        return self._acquiring.__await__()

    async def __aenter__(self) -> T:
        self._acquired = await self._acquiring
        await self._acquired.__aenter__()
        return self._acquired

    async def __aexit__(self, *_: object) -> None:
        await self._acquired.__aexit__(None, None, None)
